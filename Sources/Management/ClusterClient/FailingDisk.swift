internal import JSONText

/// A member that cannot write the CIB, as the local API reports it.
package struct FailingDisk: Sendable, Equatable {
    package var node: String
    package var reason: String

    package init(node: String, reason: String) {
        self.node = node
        self.reason = reason
    }

    /// The `disk_failures` of an answer.
    static func all(in answer: JSON) -> [FailingDisk] {
        (answer["disk_failures"]?.array ?? []).compactMap { entry in
            entry["node"]?.string.map { FailingDisk(node: $0, reason: entry["reason"]?.string ?? "unknown reason") }
        }
    }

    /// What every tool says after a change.
    package var warning: String {
        "the change is in effect, but node \(node) could not write it to disk: \(reason). It may be lost if the nodes restart "
            + "before that disk is working again"
    }
}
