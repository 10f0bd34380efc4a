import ClusterTypes
import XMLTree

/// Converts the times in the scheduler's copy of the CIB to the DC's clock.
///
/// A node records its results and failures with its own clock. The scheduler compares those times with the present, and
/// with those of other nodes. Without this, a slow clock would make failures expire at once, and a fast one never.
struct HistoryClocks {
    /// By how many seconds the other members' clocks are ahead of this node's, if they differ.
    private let differences: [NodeID: Int64]

    init(_ cluster: ClusterView) {
        differences = cluster.clocks.differences(from: cluster.wallTime, at: cluster.now).filter {
            $0.key != cluster.settings.node
        }
    }

    func align(_ snapshot: inout XMLElement) {
        guard !differences.isEmpty else { return }
        snapshot.withChild("status") { status in
            for (index, state) in status.children.enumerated() {
                // The member that hosts a remote node's connection records its results.
                let owner = RemoteNodeState.host(in: state) ?? state.id.flatMap { UInt32($0) }.map { NodeID($0) }
                if let difference = owner.flatMap({ differences[$0] }) {
                    Self.shift(&status.children[index], by: -difference)
                }
            }
        }
    }

    private static func shift(_ element: inout XMLElement, by seconds: Int64) {
        let isFailureTime = FailureAttribute.parse(element["name"] ?? "")?.kind == .lastFailure
        let attribute = isFailureTime ? "value" : "last-rc-change"
        if let time = element[attribute].flatMap({ Int64($0) }), (1..<1 << 40).contains(time) {
            element[attribute] = String(max(time + seconds, 1))
        }
        for index in element.children.indices { shift(&element.children[index], by: seconds) }
    }
}
