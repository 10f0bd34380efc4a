internal import Basics
import Replication

/// Whether the services can be used on this node.
enum Availability: Sendable, Equatable {
    case available
    /// The members are comparing their logs or waiting for the resource manager, which takes moments.
    case changing
    case noQuorum
    /// The listed nodes could be running in another partition.
    case awaitingFencing([NodeID])
}

/// Decides whether the members of one view may provide the services. All members feed it the same messages in the same
/// order, so they all make the same decision at the same place in the log.
///
/// The view needs quorum. In addition, one of the following must rule out a second partition:
///
/// - Every absent node is known to be down.
/// - The view has a majority of the previous configuration. In a pair, one node is never a majority.
///
/// If neither holds and fencing is disabled, the view provides the services but grants no locks.
struct ViewAgreement: Sendable {
    private let view: GroupView
    private let participants: [Participant]
    /// The lowest fencing token of this view; 0 if the tokens simply continue.
    private var tokenFloor: UInt64
    private let time: Instant
    private var epoch: Epoch
    private var hasMajority: Bool
    private var standings: [GroupMember: AISMessage.Standing] = [:]
    /// The last configuration that was agreed on in this view.
    private(set) var configuration: Configuration?
    private(set) var availability = Availability.changing

    /// Starts the agreement once all members have the log that `chosen` describes.
    init(view: GroupView, summaries: [(member: GroupMember, report: AISMessage.Summary)], chosen: LogOutline) {
        self.view = view
        participants = summaries.map { Participant(node: $0.member.node, incarnation: $0.report.incarnation) }
        hasMajority = chosen.hasMajority(among: participants)
        epoch = Epoch(ring: max(view.ring.sequence, chosen.epoch.ring), number: chosen.epoch.number)
        time = summaries.map(\.report.time).max() ?? .origin
        // A member that has restarted or has been away may know of tokens that the chosen log does not have. Otherwise
        // tokens simply continue, so that a failover does not wait for a disk write.
        let isContinuous = chosen.applied > 0 && summaries.allSatisfy { $0.report.log.epoch == chosen.epoch }
        tokenFloor = isContinuous ? 0 : (summaries.map(\.report.tokenFloor).max() ?? 0) &+ 1
    }

    /// Records a member's standing. Returns the configuration entry to append to the log, if there is a new one.
    mutating func record(_ standing: AISMessage.Standing, from member: GroupMember) -> LogEntry? {
        standings[member] = standing
        // Until an absent node has been fenced, it may issue tokens that are above the clocks in the summaries.
        if tokenFloor > 0, configuration?.mayGrant != true { tokenFloor = max(tokenFloor, standing.tokenFloor &+ 1) }
        let all = Array(standings.values)
        let unreachable = Set(all.flatMap(\.unreachable)).sorted()
        if !all.allSatisfy(\.isQuorate) {
            availability = .noQuorum
        } else if all.count < view.members.count || !all.allSatisfy(\.isCurrent) {
            // A majority that has already agreed need not stop while a resource manager catches up.
            availability = configuration?.mayGrant == true ? .available : .changing
        } else if !hasMajority, !unreachable.isEmpty, all.contains(where: \.isFencingEnabled) {
            availability = .awaitingFencing(unreachable)
        } else {
            availability = .available
            // Revoked sessions may hold locks that another history granted, which this log knows nothing about.
            hasMajority = hasMajority || (unreachable.isEmpty && !all.contains(where: \.hasRevokedSessions))
            return configure(unreachable: unreachable)
        }
        return nil
    }

    private mutating func configure(unreachable: [NodeID]) -> LogEntry? {
        invariant(
            standings.count >= view.members.count && standings.values.allSatisfy(\.isQuorate),
            "the services are configured although not every member has reported quorum")
        invariant(hasMajority || configuration?.mayGrant != true, "a view lost the right to grant locks")
        if configuration?.unreachable == unreachable, configuration?.mayGrant == hasMajority { return nil }
        epoch.number &+= 1
        let next = Configuration(
            epoch: epoch, members: participants, unreachable: unreachable, mayGrant: hasMajority,
            lowestToken: tokenFloor)
        configuration = next
        return LogEntry(id: view.id.rawValue &+ epoch.number, time: time, wallTime: 0, content: .configuration(next))
    }
}
