internal import CIB
internal import ClusterTypes
internal import XMLTree

/// Watches that a cluster still knows which resources failed where after a node without any memory has joined it.
struct MemoryChecker {
    /// The node that came with an empty disk, and when.
    private(set) var newcomer: (node: NodeID, since: Instant)?
    private var counts: [String: Int] = [:]
    private(set) var violations: [Violation] = []

    /// - Parameter document: what the others know.
    mutating func joins(_ node: NodeID, a document: CIBDocument, at time: Instant) {
        newcomer = (node, time)
        counts = Self.failCounts(in: document, without: node)
    }

    /// Something else happened to the cluster: what it knows may have changed for another reason.
    mutating func giveUp() { newcomer = nil }

    /// The newcomer has been a member for some time, and nothing else has happened.
    mutating func judge(_ document: CIBDocument, of node: NodeID, at time: Instant) {
        guard let newcomer else { return }
        let present = Self.failCounts(in: document, without: newcomer.node)
        for (name, count) in counts.sorted(by: { $0.key < $1.key }) where (present[name] ?? 0) < count {
            violations.append(
                .init(
                    .failuresRemembered, at: time,
                    "node \(node) knows \(present[name] ?? 0) failures as \(name), \(count) were known when "
                        + "\(newcomer.node) came with an empty disk"))
        }
    }

    /// By node and attribute.
    private static func failCounts(in document: CIBDocument, without newcomer: NodeID) -> [String: Int] {
        var counts: [String: Int] = [:]
        for state in document.root.child("status")?.children ?? [] where state.id != newcomer.description {
            let sets = state.child("transient_attributes")?.children ?? []
            for pair in sets.flatMap(\.children) {
                guard let name = pair["name"], name.hasPrefix("fail-count-"), let value = pair["value"] else {
                    continue
                }
                counts["\(state.id ?? "") \(name)"] = Int(Score(parsing: value)?.value ?? 0)
            }
        }
        return counts
    }
}
