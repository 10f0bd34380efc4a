internal import Basics
internal import Messaging

/// A request from a libvotequorum client.
///
/// - Source: `enum req_votequorum_types` and the `req_lib_votequorum_…` structures of ipc_votequorum.h of corosync
///   3.1.7.
enum VoteQuorumRequest: Equatable {
    /// Requests information about a node; `nil` means the local node.
    case information(NodeID?)
    case change(QuorumChange)
    case startTracking(context: UInt64, flags: UInt32)
    case stopTracking
    case device(QuorumDeviceRequest)

    /// The tracking flags with which a client asks to be sent the current state immediately: `CS_TRACK_CURRENT` or
    /// `CS_TRACK_CHANGES`.
    static let trackCurrentFlags: UInt32 = 1 | 2
    /// The tracking flags with which a client subscribes to future changes: `CS_TRACK_CHANGES` or
    /// `CS_TRACK_CHANGES_ONLY`.
    static let trackChangesFlags: UInt32 = 2 | 4

    init(_ request: LocalRequest) throws {
        var body = request.body()
        switch request.function {
        case 0:
            let node = try body.uint32()
            self = .information(node == 0 ? nil : NodeID(node))
        case 1: self = .change(.expectedVotes(try body.uint32()))
        case 2:
            let votes = try body.uint32()
            self = .change(.votes(NodeID(try body.uint32()), votes))
        case 3:
            let context = try body.uint64()
            self = .startTracking(context: context, flags: try body.uint32())
        case 4: self = .stopTracking
        case 5: self = .device(.register(name: try Self.name(&body)))
        case 6: self = .device(.unregister(name: try Self.name(&body)))
        case 7:
            let name = try Self.name(&body)
            self = .device(.rename(name, to: try Self.name(&body)))
        case 8:
            let name = try Self.name(&body)
            try body.align()
            let castsVote = try body.uint32() != 0
            try body.align()
            let representative = NodeID(try body.uint32())
            try body.align()
            let ring = RingID(representative: representative, sequence: try body.uint64())
            self = .device(.poll(name: name, castsVote: castsVote, ring: ring))
        case 9:
            let name = try Self.name(&body)
            try body.align()
            self = .device(.setWins(name: name, try body.uint32() != 0))
        default: throw ServiceError.invalidParameter
        }
    }

    private static let nameFieldLength = QuorumDevice.nameLimit + 1

    /// Reads a device name. It must be printable, because a device whose name cannot be typed could never be
    /// unregistered.
    private static func name(_ body: inout WireReader) throws -> String {
        let bytes = try body.take(nameFieldLength).prefix { $0 != 0 }
        guard !bytes.isEmpty, let name = String(validating: bytes, as: UTF8.self), bytes.allSatisfy({ $0 >= 32 }) else {
            throw ServiceError.invalidParameter
        }
        return name
    }
}
