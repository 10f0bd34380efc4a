import Basics
import CIB
import XMLTree

/// A permanent node attribute which says that a daemon has left resources running and disarmed its watchdog.
///
/// The members keep that fact in memory (see `Holdings`). If they all restarted, they would take the node's silence for
/// a reset. The CIB is the one place where every later quorate partition is certain to find it.
struct LeftRunningNote: Equatable {
    static let attribute = "lockstep-left-running"
    /// The names serve only for messages, so a few are enough.
    private static let nameLimit = 20

    var incarnation: UInt64
    var ring: UInt64
    var resources: [String]

    init(incarnation: UInt64, ring: UInt64, resources: [String]) {
        self.incarnation = incarnation
        self.ring = ring
        self.resources = Array(resources.prefix(Self.nameLimit))
    }

    /// Reads a value such as `web db run=1798551026000000000 ring=88`. Returns `nil` if there is none.
    init?(of node: NodeID, in document: CIBDocument) {
        let pairs = document.nodeEntry(of: node)?.child("instance_attributes")?.children ?? []
        let words = (pairs.first { $0["name"] == Self.attribute }?["value"] ?? "").split(separator: " ")
        func number(_ name: String) -> UInt64? {
            words.first { $0.hasPrefix(name) }.flatMap { UInt64($0.dropFirst(name.count)) }
        }
        let resources = words.filter { !$0.contains("=") }.map(String.init)
        guard let incarnation = number("run="), let ring = number("ring="), !resources.isEmpty else { return nil }
        self.init(incarnation: incarnation, ring: ring, resources: resources)
    }

    func operation(for node: NamedNode, in document: CIBDocument) -> CIBOperation {
        let value = (resources + ["run=\(incarnation)", "ring=\(ring)"]).joined(separator: " ")
        return NodeAttributeEdits(document: document).ownRecord(Self.attribute, value, of: node)
    }

    static func removal(for node: NamedNode, in document: CIBDocument) -> CIBOperation {
        NodeAttributeEdits(document: document).ownRecord(attribute, nil, of: node)
    }
}
