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

    /// The warning that every tool prints after a change.
    package var warning: String {
        "the change is in effect, but node \(node) could not write it to disk: \(reason). It may be lost if the nodes restart "
            + "before that disk is working again"
    }

    /// Returns the value of `disk_failures`, or `nil` to leave that member out.
    static func json(_ failures: [DiskFailure]) -> JSON? {
        if failures.isEmpty { return nil }
        return .array(failures.map { .object(["node": .string($0.node), "reason": .string($0.reason)]) })
    }

    /// Reads the `disk_failures` member of a response.
    static func all(in response: JSON) -> [DiskFailure] {
        (response["disk_failures"]?.array ?? []).compactMap { entry in
            entry["node"]?.string.map { DiskFailure(node: $0, reason: entry["reason"]?.string ?? "unknown reason") }
        }
    }
}
