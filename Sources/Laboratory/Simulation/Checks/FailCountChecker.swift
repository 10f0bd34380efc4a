internal import Basics
internal import CIB
internal import XMLTree

/// Checks that the cluster keeps its fail counts after a node with an empty disk joins.
struct FailCountChecker {
    /// The node that joined with an empty disk, and the time at which it joined.
    private(set) var newcomer: (node: NodeID, since: Instant)?
    private var counts: [String: Int] = [:]
    private(set) var violations: [Violation] = []

    /// Records the current fail counts when a node with an empty disk joins.
    ///
    /// - Parameters:
    ///   - document: the CIB of the existing members.
    ///   - down: the nodes whose daemons are gone. They lose their fail counts as soon as the members notice that.
    mutating func joins(_ node: NodeID, a document: CIBDocument, down: [NodeID], at time: Instant) {
        newcomer = (node, time)
        counts = Self.failCounts(in: document, without: [node] + down)
    }

    /// Abandons the check, because another event may have changed the fail counts legitimately.
    mutating func giveUp() { newcomer = nil }

    /// Checks a node's fail counts. Call this after the new node has been a member for a while with no other events.
    mutating func check(_ document: CIBDocument, of node: NodeID, at time: Instant) {
        guard let newcomer else { return }
        let present = Self.failCounts(in: document, without: [newcomer.node])
        for (name, count) in counts.sorted(by: { $0.key < $1.key }) where (present[name] ?? 0) < count {
            violations.append(
                .init(
                    .failuresRemembered, at: time,
                    "node \(node) has \(name) = \(present[name] ?? 0), but it was \(count) when "
                        + "\(newcomer.node) joined with an empty disk"))
        }
    }

    /// Returns the fail counts, keyed by node and attribute name.
    private static func failCounts(in document: CIBDocument, without nodes: [NodeID]) -> [String: Int] {
        var counts: [String: Int] = [:]
        for state in document.root.child("status")?.children ?? [] where !nodes.map(\.description).contains(state.id) {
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
