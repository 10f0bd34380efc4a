/// The name of a closed process group (CPG), 0 to 128 bytes long.
///
/// - Source: `struct cpg_name` in cpg_join(3).
package struct GroupName: Hashable, Sendable, CustomStringConvertible {
    package static let lengthLimit = 128
    package let bytes: [UInt8]

    /// Creates a group name. Returns `nil` if it is longer than 128 bytes.
    package init?(_ bytes: [UInt8]) {
        guard bytes.count <= Self.lengthLimit else { return nil }
        self.bytes = bytes
    }

    package init?(_ name: String) { self.init(Array(name.utf8)) }

    /// The group in which the resource managers of a cluster replicate their state.
    package static let resourceManager = GroupName(short: "lockstep.resource-manager")

    /// The group in which the daemons replicate the state of the AIS services.
    package static let ais = GroupName(short: "lockstep.ais")

    private init(short name: String) { bytes = Array(name.utf8) }

    /// The process groups of Pacemaker's controller, CIB manager, attribute manager and fencer. Pacemaker includes the
    /// terminating NUL in each name.
    package static let pacemaker = ["crmd", "cib", "attrd", "stonith-ng"].compactMap { GroupName($0 + "\0") }

    package var description: String { String(decoding: bytes, as: UTF8.self) }
}

/// A member of a process group: a process on a node.
package struct GroupMember: Hashable, Sendable, Comparable, CustomStringConvertible {
    package let node: NodeID
    package let processID: UInt32

    package init(node: NodeID, processID: UInt32) {
        self.node = node
        self.processID = processID
    }

    package static func < (left: GroupMember, right: GroupMember) -> Bool {
        (left.node, left.processID) < (right.node, right.processID)
    }

    package var description: String { "\(node):\(processID)" }
}

/// Why a member left or joined a process group, with the numbers of `cpg_reason_t` in cpg.h.
package enum GroupChangeReason: UInt32, Sendable, CaseIterable {
    case joined = 1
    case left = 2
    case nodeDown = 3
    case nodeUp = 4
    case processDown = 5
}
