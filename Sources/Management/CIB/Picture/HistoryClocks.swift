internal import Basics
internal import XMLTree

/// Converts the times in the scheduler's copy of the CIB to this node's clock.
///
/// A node records its results and failures with its own clock. The scheduler compares those times with the present, and
/// with those of other nodes. Without this, a slow clock would make failures expire at once, and a fast one never.
package struct HistoryClocks {
    /// The attribute of a remote node's `node_state` with the ID of the member that has connected last, and so records
    /// its results. Pacemaker does not have it.
    package static let hostAttribute = "connection_host"

    private let differences: [String: Int64]

    /// - Parameter differences: By how many seconds the other members' clocks are ahead, by node name.
    init(_ differences: [String: Int64]) { self.differences = differences }

    func align(_ snapshot: inout XMLElement) {
        guard !differences.isEmpty else { return }
        snapshot.withChild("status") { status in
            for (index, state) in status.children.enumerated() {
                let host = state[Self.hostAttribute].flatMap { id in status.children.first { $0.id == id } }
                if let difference = (host ?? state)["uname"].flatMap({ differences[$0] }) {
                    Self.shift(&status.children[index], by: -min(max(difference, -1 << 40), 1 << 40))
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
