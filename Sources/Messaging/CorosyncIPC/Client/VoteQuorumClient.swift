package import CorosyncServices
internal import Messaging

/// A client for detailed vote and quorum information, equivalent to libvotequorum.
///
/// - Source: votequorum_overview(3); ipc_votequorum.h of corosync 3.1.7.
package final class VoteQuorumClient {
    /// A node's votes and its partition's quorum state, like libvotequorum's `struct votequorum_info`.
    package struct Information: Sendable, Equatable {
        package var node: UInt32
        package var state: UInt32
        package var votes: UInt32
        package var expectedVotes: UInt32
        package var highestExpected: UInt32
        package var totalVotes: UInt32
        package var quorum: UInt32
        package var flags: VoteQuorumFlags
        package var deviceVotes: UInt32
        package var deviceName: String
    }

    private let connection: any ServiceChannel
    package var descriptor: Int32 { connection.descriptor }

    package init(over channel: any ServiceChannel) { connection = channel }

    package convenience init(at place: ServiceSocketLocation = .machine) throws(ServiceError) {
        self.init(over: try ServiceConnection(.voteQuorum, at: place))
    }

    /// Returns the vote and quorum information for a node.
    ///
    /// - Throws: `notExist` if the daemon has never seen that node.
    package func information(of node: UInt32) throws(ServiceError) -> Information {
        try connection.askOrThrow(ServiceRequest(0) { $0.padded(node) }).read { reader in
            var numbers: [UInt32] = []
            for _ in 0..<9 { numbers.append(try reader.uint32()) }
            let name = try reader.take(255).prefix { $0 != 0 }
            return Information(
                node: numbers[0], state: numbers[1], votes: numbers[2], expectedVotes: numbers[3],
                highestExpected: numbers[4], totalVotes: numbers[5], quorum: numbers[6],
                flags: VoteQuorumFlags(rawValue: numbers[7]), deviceVotes: numbers[8],
                deviceName: String(decoding: name, as: UTF8.self))
        }
    }

    package func setExpectedVotes(_ votes: UInt32) throws(ServiceError) {
        _ = try connection.askOrThrow(ServiceRequest(1) { $0.padded(votes) })
    }

    package func setVotes(_ votes: UInt32, of node: UInt32) throws(ServiceError) {
        _ = try connection.askOrThrow(
            ServiceRequest(2) {
                $0.uint32(votes)
                $0.uint32(node)
            })
    }

    package func unregisterDevice(_ name: String) throws(ServiceError) {
        let bytes = Array(name.utf8.prefix(254))
        _ = try connection.askOrThrow(
            ServiceRequest(6) {
                $0.append(bytes)
                $0.zeros(256 - bytes.count)
            })
    }

    /// Asks the daemon to send the current membership and quorum state as events. If `follows` is true, the daemon also
    /// sends events for every later change.
    package func startTracking(follows: Bool) throws(ServiceError) {
        _ = try connection.askOrThrow(
            ServiceRequest(3) {
                $0.uint64(0)
                $0.padded(follows ? 2 : 1)
            })
    }

    /// Reads one event. If it announces a new membership, returns the ID of the ring's representative (the node part of
    /// the ring ID). Returns `nil` for any other event or on timeout.
    package func nextRepresentative(milliseconds: Int32) throws(ServiceError) -> UInt32? {
        guard let event = try connection.nextEvent(milliseconds: milliseconds), event.function == 5 else { return nil }
        return try event.read { reader in
            _ = try reader.uint64()
            return try reader.uint32()
        }
    }
}
