internal import Basics
internal import CorosyncConf
internal import Messaging

/// Encodes responses and events for libvotequorum clients.
///
/// - Source: `enum res_votequorum_types` and the `res_lib_votequorum_…` structures of ipc_votequorum.h of corosync
///   3.1.7.
enum VoteQuorumResponse {
    private static let deviceNameFieldLength = QuorumDevice.nameLimit + 1
    private static let informationSize = 296
    private static let deviceFlags: [(QuorumDevice.StatusFlags, VoteQuorumFlags)] = [
        (.isRegistered, .deviceRegistered), (.isAlive, .deviceAlive), (.castsVote, .deviceCastsVote),
        (.wins, .deviceMasterWins),
    ]

    static func status(_ error: ServiceError) -> [UInt8] { ResponseHeader.status(0, error) }

    /// Encodes the response to votequorum_getinfo(3) for the node `about`.
    static func information(_ about: NodeID, _ status: QuorumStatus) -> [UInt8] {
        guard let node = status.nodes.first(where: { $0.id == about }) else {
            var writer = ResponseHeader.begin(1, .notExist, bodySize: informationSize)
            writer.zeros(informationSize)
            return writer.bytes
        }
        var flags: VoteQuorumFlags = []
        if status.isTwoNode { flags.insert(.twoNode) }
        if status.view.isQuorate { flags.insert(.quorate) }
        if status.waitsForAll { flags.insert(.waitForAll) }
        if status.isLastManStanding { flags.insert(.lastManStanding) }
        if status.tieBreaker != .none { flags.insert(.autoTieBreaker) }
        if status.allowsDownscale { flags.insert(.allowDownscale) }
        for (word, flag) in deviceFlags where node.device.contains(word) { flags.insert(flag) }
        let further = node.device.contains(.castsVote) ? status.deviceVotes : 0
        var writer = ResponseHeader.begin(1, bodySize: informationSize)
        for number in [
            node.id.rawValue, UInt32(node.state.rawValue), node.votes, node.expectedVotes,
            status.highestExpectedVotes, status.memberVotes &+ further, status.quorum, flags.rawValue,
            status.deviceVotes,
        ] { writer.uint32(number) }
        writer.text(status.deviceName, room: deviceNameFieldLength)
        writer.zeros(ResponseHeader.size + informationSize - writer.count)
        return writer.bytes
    }

    // MARK: Events

    /// Encodes the quorum event, which lists all known nodes and their states. A local quorum device appears as node 0
    /// with no state.
    static func quorum(_ status: QuorumStatus, of localNode: NodeID, _ context: UInt64) -> [UInt8] {
        let hasDevice = status.nodes.contains { $0.id == localNode && $0.device.contains(.isRegistered) }
        let count = status.nodes.count + (hasDevice ? 1 : 0)
        var writer = ResponseHeader.begin(3, bodySize: 24 + 8 * count)
        writer.padded(status.view.isQuorate ? 1 : 0)
        writer.uint64(context)
        writer.padded(UInt32(clamping: count))
        for node in status.nodes {
            writer.uint32(node.id.rawValue)
            writer.uint32(UInt32(node.state.rawValue))
        }
        if hasDevice { writer.zeros(8) }
        return writer.bytes
    }

    static func expectedVotes(_ votes: UInt32, _ context: UInt64) -> [UInt8] {
        var writer = ResponseHeader.begin(4, bodySize: 16)
        writer.uint64(context)
        writer.padded(votes)
        return writer.bytes
    }

    static func nodeList(_ ring: RingID, _ members: [NodeID], _ context: UInt64) -> [UInt8] {
        var writer = ResponseHeader.begin(5, bodySize: 32 + 4 * members.count)
        writer.uint64(context)
        writer.padded(ring.representative.rawValue)
        writer.uint64(ring.sequence)
        writer.padded(UInt32(clamping: members.count))
        for node in members { writer.uint32(node.rawValue) }
        return writer.bytes
    }
}
