/// An event in a `MergeModel`, with its description for counterexample traces.
enum MergeEvent: Sendable, CustomStringConvertible {
    /// The given nodes form a Totem ring and agree on one copy of the CIB. Any of them that were off start first.
    ///
    /// `winnerHasChange` is set only if either copy could have won: it then tells whether the winning copy contains the
    /// configuration change under test.
    case met(NodeSet, winnerHasChange: Bool?)
    case changed(NodeSet)
    case documentWritten(Int)
    case numbersWritten(Int)
    case lineageTaken(NodeSet)
    case acknowledged(Int)
    case died(Int)
    /// The node died right after forming a ring with its peer.
    case crashedBeforeComparison(Int)
    /// The node's resource manager has shut down cleanly, but its daemon is still in the ring. A `vanished` event
    /// follows when the daemon exits.
    case stopped(Int)
    case vanished(Int)
    case diskReplaced(Int)
    case fenced(by: Int)
    case fencingLearned(by: Int)
    /// The quorum device grants its vote to this isolated node. A `deserted` event withdraws the vote again.
    case chosen(Int)
    case deserted(Int)

    var description: String {
        switch self {
        case .met(let nodes, let winner):
            let copy = winner.map { $0 ? "; the copy with the change wins" : "; the copy without the change wins" }
            return "\(nodes) form a ring\(copy ?? "")"
        case .changed(let nodes): return "the change is made on \(nodes)"
        case .documentWritten(let node): return "\(NodeSet(node: node)) writes its CIB"
        case .numbersWritten(let node): return "\(NodeSet(node: node)) writes its lineage numbers"
        case .lineageTaken(let nodes): return "\(nodes) have the same number on disk and take it as their lineage"
        case .acknowledged(let node): return "\(NodeSet(node: node)) acknowledges the change as durable"
        case .died(let node): return "\(NodeSet(node: node)) dies"
        case .crashedBeforeComparison(let node):
            return "the nodes form a ring, and \(NodeSet(node: node)) dies before they have compared their copies"
        case .stopped(let node): return "\(NodeSet(node: node)) is stopped"
        case .vanished(let node): return "the daemon on \(NodeSet(node: node)) exits"
        case .diskReplaced(let node): return "\(NodeSet(node: node)), which is off, gets a new disk"
        case .fenced(let node): return "\(NodeSet(node: node)) fences its peer"
        case .chosen(let node): return "the quorum device votes for \(NodeSet(node: node))"
        case .deserted(let node): return "the quorum device withdraws its vote from \(NodeSet(node: node))"
        case .fencingLearned(let node): return "\(NodeSet(node: node)) receives the fencing result"
        }
    }
}
