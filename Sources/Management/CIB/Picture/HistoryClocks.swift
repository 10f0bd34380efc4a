internal import Basics
internal import CIBReading
internal import XMLTree

/// Converts the times in the scheduler's copy of the CIB to this node's clock.
///
/// A node records its results and failures with its own clock. The scheduler compares those times with the present, and
/// with those of other nodes. Without this, a slow clock would make failures expire at once, and a fast one never.
struct HistoryClocks {
    private let differences: [String: Int64]

    /// - Parameter differences: By how many seconds the other members' clocks are ahead, by node name.
    init(_ differences: [String: Int64]) { self.differences = differences }

    func align(_ cib: inout XMLElement) {
        guard !differences.isEmpty else { return }
        cib.editStatus { status in
            let original = status
            status.editNodes { node in
                // The member that has connected to a remote node last records its results.
                let host = node.connectionHost.flatMap { original.node(id: $0.description) }
                guard let difference = (host ?? node).name.flatMap({ differences[$0] }) else { return }
                Self.shift(&node, by: -min(max(difference, -1 << 40), 1 << 40))
            }
        }
    }

    private static func shift(_ node: inout RecordedNode, by seconds: Int64) {
        func shifted(_ time: Int64?) -> Int64? {
            time.flatMap { (1..<1 << 40).contains($0) ? max($0 + seconds, 1) : nil }
        }
        node.attributes.replaceValues { attribute in
            guard FailureAttribute.parse(attribute.name)?.kind == .lastFailure else { return attribute.value }
            return shifted(attribute.value.flatMap { Int64($0) }).map { String($0) } ?? attribute.value
        }
        node.editResources { resource in
            resource.entries = resource.entries.map { entry in
                var entry = entry
                if let time = shifted(entry.changed) { entry.changed = time }
                return entry
            }
        }
    }
}
