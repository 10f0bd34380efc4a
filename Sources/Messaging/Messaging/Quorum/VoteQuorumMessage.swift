package import Basics

/// A message of Corosync's votequorum service.
///
/// - Source: `struct req_exec_quorum_nodeinfo`, `…_reconfigure`, `…_qdevice_reg` and `…_qdevice_reconfigure` of
///   votequorum.c: the header, followed by packed numbers and NUL-terminated names of 255 bytes.
package enum VoteQuorumMessage: Equatable, Sendable {
    case nodeInfo(NodeInfo)
    case reconfigure(parameter: UInt8, node: NodeID, value: UInt32)
    /// A quorum device was registered or unregistered on the sender. The registration is repeated in each new ring.
    case deviceRegistration(isOn: Bool, name: String)
    case deviceRenaming(String, to: String)

    package struct NodeInfo: Equatable, Sendable {
        /// The ID of the node that these votes belong to; 0 stands for the quorum device.
        var node: UInt32
        var votes: UInt32
        var expectedVotes: UInt32
        var flags: Flags
    }

    struct Flags: OptionSet, Equatable, Sendable {
        let rawValue: UInt32
        static let quorate = Flags(rawValue: 1)
        static let leaving = Flags(rawValue: 2)
        static let waitsForAll = Flags(rawValue: 4)
        static let isFirst = Flags(rawValue: 8)
        static let deviceIsRegistered = Flags(rawValue: 16)
        static let deviceIsAlive = Flags(rawValue: 32)
        static let deviceCastsVote = Flags(rawValue: 64)
        static let deviceWins = Flags(rawValue: 128)
    }

    enum Parameter {
        static let expectedVotes: UInt8 = 1
        static let nodeVotes: UInt8 = 2
        static let cancelWaitForAll: UInt8 = 3
    }

    /// The highest number of votes or expected votes that is accepted in a message.
    static let voteLimit: UInt32 = 1_000_000
}

extension VoteQuorumMessage {
    init(function: UInt16, _ reader: inout WireReader) throws(MessageFailure) {
        switch function {
        case 0:
            let node = try reader.uint32()
            let votes = try reader.uint32()
            let expected = try reader.uint32()
            guard votes <= Self.voteLimit, expected <= Self.voteLimit else {
                throw .limitExceeded(
                    field: "votes", value: UInt64(max(votes, expected)), limit: UInt64(Self.voteLimit))
            }
            self = .nodeInfo(
                NodeInfo(
                    node: node, votes: votes, expectedVotes: expected, flags: Flags(rawValue: try reader.uint32())))
        case 1:
            let node = try reader.uint32()
            let value = try reader.uint32()
            let parameter = try reader.take(4).first ?? 0
            guard value <= Self.voteLimit || WitnessVote.handles(parameter) else {
                throw .limitExceeded(field: "votes", value: UInt64(value), limit: UInt64(Self.voteLimit))
            }
            self = .reconfigure(parameter: parameter, node: NodeID(node), value: value)
        case 2:
            let operation = try reader.uint32()
            self = .deviceRegistration(isOn: operation == 1, name: try reader.text(255))
        case 3:
            let name = try reader.text(255)
            self = .deviceRenaming(name, to: try reader.text(255))
        default: throw .unknownFunction(service: ServiceID.voteQuorum, function: function)
        }
    }

    func encoded() -> [UInt8] {
        let size = 32
        var writer = GroupEnvelope.begin(.services, payloadCount: size)
        switch self {
        case .nodeInfo(let info):
            ServiceHeader(service: ServiceID.voteQuorum, function: 0).write(size: size, to: &writer)
            writer.uint32(info.node)
            writer.uint32(info.votes)
            writer.uint32(info.expectedVotes)
            writer.uint32(info.flags.rawValue)
        case .reconfigure(let parameter, let node, let value):
            ServiceHeader(service: ServiceID.voteQuorum, function: 1).write(size: 28, to: &writer)
            writer.uint32(node.rawValue)
            writer.uint32(value)
            writer.append([parameter, 0, 0, 0])
        case .deviceRegistration(let isOn, let name):
            ServiceHeader(service: ServiceID.voteQuorum, function: 2).write(size: 275, to: &writer)
            writer.uint32(isOn ? 1 : 0)
            writer.text(name, room: 255)
        case .deviceRenaming(let name, let next):
            ServiceHeader(service: ServiceID.voteQuorum, function: 3).write(size: 526, to: &writer)
            writer.text(name, room: 255)
            writer.text(next, room: 255)
        }
        return writer.bytes
    }
}
