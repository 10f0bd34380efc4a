package import Basics

/// The version of the messages that a service's members exchange. It starts at 1 and increases with every change to their format or
/// meaning; see docs/development/protocol.md.
package typealias ProtocolVersion = UInt16

/// A message that a service sends to all its members through a ``GroupChannel``.
package protocol ReplicatedMessage: Sendable {
    var lifetime: MessageLifetime { get }
    /// Whether the message must rather fail than cross the network unencrypted.
    var isPrivate: Bool { get }

    /// Encodes the message in the version that the members agreed on.
    func write(to writer: inout ByteWriter, version: ProtocolVersion)

    /// Decodes what `write(to:version:)` encoded.
    ///
    /// - Throws: `DecodingFailure` for any other bytes.
    init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure)
}

extension ReplicatedMessage {
    package var isPrivate: Bool { false }
}

/// What happens to a message if the membership (the ``GroupView``) changes before the message is delivered.
package enum MessageLifetime: Sendable, Equatable {
    /// The message is dropped on a membership change. Use this for a message that describes the sender's state to the
    /// current members. It is sent ahead of all other waiting messages.
    case state
    /// The message is dropped on a membership change. Use this for a message that is meaningful only in the current
    /// membership (view).
    case view
    /// The message is sent again after a membership change. Such messages keep their original order.
    case untilDelivered
}

/// Why a message was not delivered to any member.
package enum SendFailure: Error, Sendable, Equatable, CustomStringConvertible {
    /// The membership changed, and the message's `lifetime` does not allow sending it again.
    case viewEnded
    /// The encoded message exceeds the size limit. Both values are in bytes.
    case tooLarge(size: Int, limit: Int)
    /// The sender could not decode its own encoding, so no other member could either.
    case unreadable(DecodingFailure)
    /// The message is private, but neither the links nor the channel encrypt it.
    case unencrypted

    package var description: String {
        switch self {
        case .viewEnded: "the cluster membership changed before it was delivered"
        case .tooLarge(let size, let limit): "its size is \(size) bytes, and the limit is \(limit) bytes"
        case .unreadable(let failure): "other nodes would not be able to read it: \(failure.message)"
        case .unencrypted:
            "it would cross the network unencrypted, because the cluster has no key and not all nodes run Lockstep 1.2.0 "
                + "or later. Upgrade them first"
        }
    }
}
