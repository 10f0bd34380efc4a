package import Basics

/// A message of Corosync's cfg service, which carries administrative commands to all nodes.
///
/// - Source: `enum cfg_message_req_types` and the `req_exec_cfg_…` structures of cfg.c.
package enum CfgMessage: Equatable, Sendable {
    /// Orders the daemon on the given node to exit immediately.
    case killNode(NodeID, reason: String)
    /// The sender is shutting down at an administrator's request.
    case shutDown
    /// Asks every node to reload corosync.conf. `requester` is the ID of the client that asked for this on the sending
    /// node.
    case reload(requester: UInt64)
    /// The sender has reached a phase of a key change: in phase 1 it has loaded the new key, and in phase 2 it is
    /// sending with it.
    case changeKeys(phase: UInt32)
    /// An obsolete request from Corosync's former redundant ring protocol (RRP). Receivers ignore it.
    case reenableLinks

    /// The maximum length of the reason text in `killNode`, in bytes: Corosync's `CS_MAX_NAME_LENGTH`.
    package static let reasonLimit = 256

    private enum Function {
        static let reenableLinks: UInt16 = 0
        static let killNode: UInt16 = 1
        static let shutDown: UInt16 = 2
        static let reload: UInt16 = 3
        static let changeKeys: UInt16 = 4
    }
}

extension CfgMessage {
    /// Decodes the message body. `reader` must be positioned after the 16-byte header.
    init(function: UInt16, _ reader: inout WireReader) throws(MessageFailure) {
        switch function {
        case Function.reenableLinks: self = .reenableLinks
        case Function.killNode:
            let node = NodeID(try reader.uint32())
            try reader.align()
            self = .killNode(node, reason: String(decoding: try reader.mapName().prefix { $0 != 0 }, as: UTF8.self))
        case Function.shutDown: self = .shutDown
        case Function.reload:
            _ = try reader.uint32()  // The sender's ID, which the ring already provides.
            try reader.align()
            self = .reload(requester: try reader.uint64())
        case Function.changeKeys: self = .changeKeys(phase: try reader.uint32())
        default: throw .unknownFunction(service: ServiceID.administration, function: function)
        }
    }

    /// Encodes the message for the ring, including the `GroupEnvelope` prefix. `source` is this node's ID.
    func encoded(source: NodeID) -> [UInt8] {
        switch self {
        case .reenableLinks:
            var writer = begin(Function.reenableLinks, 32)
            writer.padded(source.rawValue)
            writer.uint64(0)
            return writer.bytes
        case .killNode(let node, let reason):
            var writer = begin(Function.killNode, 288)
            writer.padded(node.rawValue)
            writer.mapName(Array(reason.utf8.prefix(Self.reasonLimit - 1)))
            return writer.bytes
        case .shutDown: return begin(Function.shutDown, 16).bytes
        case .reload(let requester):
            var writer = begin(Function.reload, 32)
            writer.padded(source.rawValue)
            writer.uint64(requester)
            return writer.bytes
        case .changeKeys(let phase):
            var writer = begin(Function.changeKeys, 24)
            writer.padded(phase)
            return writer.bytes
        }
    }

    private func begin(_ function: UInt16, _ size: Int) -> WireWriter {
        var writer = GroupEnvelope.begin(.services, payloadCount: size)
        ServiceHeader(service: ServiceID.administration, function: function).write(size: size, to: &writer)
        return writer
    }
}
