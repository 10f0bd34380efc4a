import AISServices
import Basics
import Replication

/// A message between the AIS replicas of different nodes. Each is valid only in the view in which it was sent.
enum AISMessage: ReplicatedMessage {
    /// Each member's first message in a view.
    case summary(Summary)
    /// The chosen log, sent by its owner if the members' logs differ.
    case transfer(Transfer)
    /// Sent once the logs are equal, and again on every change.
    case standing(Standing)
    case entry(LogEntry)
    /// The sender has all entries up to this index in its log. See ``Confirmations`` for what else this promises.
    case confirmation(UInt64)

    /// The protocol versions that this build can speak; see docs/development/protocol.md.
    static let versions: ClosedRange<ProtocolVersion> = 2...2

    struct Summary: Sendable {
        var incarnation: UInt64
        var log: LogOutline
        /// The larger of the member's stored token reservation and its wall clock in microseconds.
        var tokenFloor: UInt64
        var time: Instant
        /// Whether the member offers to let safe delivery confirm entries. That takes effect if all members do.
        var hasSafeDelivery: Bool
    }

    struct Transfer: Sendable {
        /// The position of the sender's applied state.
        var start: LogPosition
        var entries: [LogEntry]
        /// The sender's applied state; empty if no member needs it.
        var snapshot: [UInt8]
    }

    /// What one member knows about the rest of the cluster.
    struct Standing: Sendable, Equatable {
        var isQuorate: Bool
        /// Whether the member's resource manager has caught up with the current membership. The values below are
        /// meaningful only if it has.
        var isCurrent = false
        var isFencingEnabled = true
        /// Whether the member has clients that were told to give up their locks, and have not disconnected yet.
        var hasRevokedSessions = false
        /// The absent nodes that are not known to be down.
        var unreachable: [NodeID] = []
        /// The member's wall clock in microseconds when it sent this.
        var tokenFloor: UInt64 = 0
    }

    var lifetime: MessageLifetime { if case .summary = self { .state } else { .view } }

    func write(to writer: inout ByteWriter, version: ProtocolVersion) {
        switch self {
        case .summary(let summary):
            writer.write(UInt8(1))
            writer.write(summary.incarnation)
            summary.log.write(to: &writer)
            writer.write(summary.tokenFloor)
            writer.write(summary.time.nanoseconds)
            writer.write(summary.hasSafeDelivery)
        case .transfer(let transfer):
            writer.write(UInt8(2))
            transfer.start.write(to: &writer)
            writer.writeList(transfer.entries) { $1.write(to: &$0) }
            writer.writeBytes(transfer.snapshot)
        case .standing(let standing):
            writer.write(UInt8(3))
            for flag in [
                standing.isQuorate, standing.isCurrent, standing.isFencingEnabled, standing.hasRevokedSessions,
            ] {
                writer.write(flag)
            }
            writer.writeNodes(standing.unreachable)
            writer.write(standing.tokenFloor)
        case .entry(let entry):
            writer.write(UInt8(4))
            entry.write(to: &writer)
        case .confirmation(let index):
            writer.write(UInt8(5))
            writer.write(index)
        }
    }

    init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
        switch try reader.read(UInt8.self) {
        case 1:
            self = .summary(
                try Summary(
                    incarnation: reader.read(), log: LogOutline(from: &reader), tokenFloor: reader.read(),
                    time: Instant(nanoseconds: reader.read()), hasSafeDelivery: reader.readFlag()))
        case 2:
            self = .transfer(
                try Transfer(
                    start: LogPosition(from: &reader), entries: reader.readList(LogEntry.init),
                    snapshot: reader.readBytes()))
        case 3:
            self = .standing(
                try Standing(
                    isQuorate: reader.readFlag(), isCurrent: reader.readFlag(), isFencingEnabled: reader.readFlag(),
                    hasRevokedSessions: reader.readFlag(), unreachable: reader.readList(NodeID.init),
                    tokenFloor: reader.read()))
        case 4: self = .entry(try LogEntry(from: &reader))
        case 5: self = .confirmation(try reader.read())
        case let other: throw reader.failure("unknown AIS message type \(other)")
        }
    }
}
