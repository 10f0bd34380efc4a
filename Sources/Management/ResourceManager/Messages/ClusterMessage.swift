internal import APIMessages
internal import Agents
import Basics
import CIB
import Fencing
import Replication

/// Everything that the resource managers of a cluster send to each other.
///
/// Any change to the bytes of a message, or to what a member does with one, needs a new protocol version: see
/// docs/development/protocol.md.
enum ClusterMessage: ReplicatedMessage, Equatable {
    case replica(ReplicaMessage)
    case manager(ManagerMessage)

    /// The protocol versions that this build can speak.
    static let versions: ClosedRange<ProtocolVersion> = 4...5

    var lifetime: MessageLifetime {
        switch self {
        case .replica(let message): message.lifetime
        case .manager(let message): message.lifetime
        }
    }

    /// The CIB is not private in this sense, because no cluster could run without exchanging it.
    var isPrivate: Bool {
        switch self {
        case .manager(.secret(let secret, _)): secret.value != nil
        case .manager(.runTask(let task, _, _)): task.kind.carriesFile
        case .manager(.changeFiles(let order)):
            switch order.change.step {
            case .setKey: true
            case .setWitness(let witness): witness?.key.isEmpty == false
            case .add, .remove, .setAddresses, .setName: false
            }
        default: false
        }
    }

    func write(to writer: inout ByteWriter, version: ProtocolVersion) {
        switch self {
        case .replica(let message):
            writer.write(UInt8(1))
            message.write(to: &writer, version: version)
        case .manager(let message):
            writer.write(UInt8(2))
            message.write(to: &writer, version: version)
        }
    }

    init(from reader: inout ByteReader, version: ProtocolVersion) throws(DecodingFailure) {
        switch try reader.read(UInt8.self) {
        case 1: self = .replica(try ReplicaMessage(from: &reader, version: version))
        case 2: self = .manager(try ManagerMessage(from: &reader, version: version))
        case let kind: throw reader.failure("unknown type of message \(kind)")
        }
    }
}

extension NodeTask.Kind {
    /// Whether the task or its answer has the content of a file, which may be a private key.
    var carriesFile: Bool { self == .readFile || self == .writeFile }
}

extension ManagerMessage {
    /// How long the sender keeps trying to deliver this message.
    ///
    /// Status reports (DC activity, load, clock) and the DC's requests are dropped at the next membership change. They
    /// apply only to the current members, and a new transition replaces the requests. Most other messages are kept
    /// until they are delivered.
    fileprivate var lifetime: MessageLifetime {
        switch self {
        case .hello: .state
        case .activity, .retriesPlanned, .reloadService, .serviceReloaded, .execute, .shutDown, .departing, .load,
            .clock, .paused, .witnessProblem, .enabledAtBoot, .defects, .findings, .fencingEvidence, .runTask,
            .taskFinished, .deletedResources, .facts:
            .view
        case .notification: .view  // Its sender repeats it if the next view can read it.
        case .reported, .forget, .reconsider, .attribute, .attributeNoted, .fencingRegistered, .fencingWanted,
            .fencingStepRequested, .fencingStepFinished, .fencingFinished, .fencingForgotten, .secret, .changeFiles,
            .changedFiles, .deviceCheckRequested, .deviceChecked:
            .untilDelivered
        }
    }

    /// The number that links this message to a client request on the sending node. That client gets its response once
    /// the message has been handled. `nil` if this type of message carries no such number.
    var clientNumber: UInt64? {
        switch self {
        case .attribute(let order): order.number
        case .attributeNoted(_, let number), .fencingRegistered(_, let number), .secret(_, let number): number
        case .deviceCheckRequested(let check): check.number
        default: nil
        }
    }
}
