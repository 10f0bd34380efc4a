/// The versions and limits of one member's ``GroupChannel``.
package struct ReplicationSettings: Sendable, Equatable {
    /// The smallest `payloadLimit`, in bytes. Every frame other than a fragment fits in it.
    package static let smallestPayloadLimit = 64

    /// The protocol versions that this build supports.
    package var versions: ClosedRange<ProtocolVersion>
    /// The software release, which other members show in their error messages. Only the first 32 characters are sent.
    package var release = ""
    /// The largest multicast, in bytes: from `smallestPayloadLimit` to `MessageLimits.payload`. The default is well below the
    /// maximum so that other senders get their turn.
    package var payloadLimit = 256 << 10
    /// The largest message, in bytes. This bounds the memory that one sender can claim on other members.
    package var messageLimit = 512 << 20
    /// How long a member may send nothing, while the group is delivering messages, before the others exclude it.
    package var memberTimeout = Duration.seconds(30)

    package init(versions: ClosedRange<ProtocolVersion>) { self.versions = versions }
}
