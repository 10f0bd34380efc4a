/// Why a configuration change may be lost. Every client words its warning with this type.
///
/// - Source: docs/explanation/cib-durability.md.
package struct ChangeRisk: Sendable, Equatable {
    private let diskFailures: [DiskFailure]

    /// Returns `nil` for a change that is durable.
    package init?(isDurable: Bool, diskFailures: [DiskFailure]) {
        if isDurable, diskFailures.isEmpty { return nil }
        self.diskFailures = diskFailures
    }

    /// The cause, as a clause that can follow the word "because".
    package var reason: String {
        guard !diskFailures.isEmpty else {
            return "some nodes are unreachable and not confirmed down, and their copy of the CIB could later replace "
                + "this one"
        }
        return diskFailures.map { "node \($0.node) cannot write to its disk (\($0.reason))" }.joined(separator: " and ")
    }

    /// The warning about a change that has been applied.
    package var warning: String {
        guard !diskFailures.isEmpty else { return "the change is in effect but may be lost: \(reason)" }
        let failures = diskFailures.map { "node \($0.node) could not write it to disk: \($0.reason)" }
        return "the change is in effect, but \(failures.joined(separator: "; ")). It may be lost if the nodes restart "
            + "before that disk is working again"
    }
}

extension ClientResponse {
    /// Why the change that this response acknowledges may be lost. It is `nil` for all other responses.
    package var risk: ChangeRisk? {
        guard case .changed(_, let isDurable, let diskFailures) = self else { return nil }
        return ChangeRisk(isDurable: isDurable, diskFailures: diskFailures)
    }
}
