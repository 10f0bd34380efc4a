internal import JSONText

/// A member that cannot write the CIB: its disk is full, read-only, broken or frozen.
package struct DiskFailure: Sendable, Equatable {
    package var node: String
    /// A human-readable reason, including the file or directory if it is known.
    package var reason: String

    package init(node: String, reason: String) {
        self.node = node
        self.reason = reason
    }

    /// Encodes the `disk_failures` field of a response. Returns `nil`, which omits the field, if there are no failures.
    static func json(_ failures: [DiskFailure]) -> JSON? {
        if failures.isEmpty { return nil }
        return .array(failures.map { .object(["node": .string($0.node), "reason": .string($0.reason)]) })
    }

    /// Decodes the `disk_failures` field of a response.
    static func all(in response: JSON) -> [DiskFailure] {
        (response["disk_failures"]?.array ?? []).compactMap { entry in
            entry["node"]?.string.map { DiskFailure(node: $0, reason: entry["reason"]?.string ?? "unknown reason") }
        }
    }
}
