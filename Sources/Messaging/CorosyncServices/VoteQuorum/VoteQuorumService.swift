package import Basics
package import Messaging

/// The votequorum service: detailed vote and quorum information for libvotequorum clients.
///
/// - Source: votequorum_overview(3) and its pages; corosync's votequorum.c for responses; ipc_votequorum.h of corosync
///   3.1.7.
/// - Deviation: a quorum device is registered immediately, whereas Corosync responds only once its own multicast has
///   been delivered.
package struct VoteQuorumService: LocalService {
    private struct Tracker: Sendable {
        var client: ClientID
        /// The client's context value, which is returned with every event.
        var context: UInt64
    }

    private let localNode: NodeID
    /// The clients that are tracking changes, in order of subscription.
    private var trackers: [Tracker] = []
    /// The ring, quorum state and expected votes that were last reported to the clients that track changes.
    private var decided: (ring: RingID, isQuorate: Bool, expectedVotes: UInt32)?

    package init(localNode: NodeID) { self.localNode = localNode }

    package mutating func connected(
        _ client: LocalClient, node: borrowing MessagingNode, into effects: inout [ServiceEffect]
    ) {}

    package mutating func disconnected(_ client: LocalClient, into effects: inout [ServiceEffect]) {
        trackers.removeAll { $0.client == client.id }
    }

    package mutating func requested(
        _ request: LocalRequest, by client: LocalClient, node: borrowing MessagingNode,
        into effects: inout [ServiceEffect]
    ) {
        let answer: [UInt8]
        do { answer = try self.answer(VoteQuorumRequest(request), client.id, node, &effects) } catch {
            answer = ResponseHeader.failure(.invalidParameter)
        }
        effects.append(.respond(answer, to: client.id))
    }

    private mutating func answer(
        _ request: VoteQuorumRequest, _ client: ClientID, _ node: borrowing MessagingNode,
        _ effects: inout [ServiceEffect]
    ) -> [UInt8] {
        switch request {
        case .information(let about):
            return VoteQuorumResponse.information(about ?? localNode, node.quorumStatus)
        case .change(let change):
            if let refusal = node.refusal(of: change) {
                effects.append(.report(.init(.notice, "rejected a client's request to change votes: \(refusal)")))
                return VoteQuorumResponse.status(Self.error(refusal))
            }
            effects.append(.messaging(.quorumChangeRequested(change)))
            return VoteQuorumResponse.status(.ok)
        case .startTracking(let context, let flags):
            if flags & VoteQuorumRequest.trackCurrentFlags != 0 {
                sendCurrentQuorumState(Tracker(client: client, context: context), node, &effects)
            }
            if trackers.contains(where: { $0.client == client }) { return VoteQuorumResponse.status(.exist) }
            if flags & VoteQuorumRequest.trackChangesFlags != 0 {
                trackers.append(Tracker(client: client, context: context))
            }
            return VoteQuorumResponse.status(.ok)
        case .stopTracking:
            let wasTracking = trackers.contains { $0.client == client }
            trackers.removeAll { $0.client == client }
            return VoteQuorumResponse.status(wasTracking ? .ok : .notExist)
        case .device(let request):
            if let refusal = node.refusal(of: request) {
                if let text = Self.text(refusal) { effects.append(.report(.init(.warning, text))) }
                return VoteQuorumResponse.status(Self.error(refusal, of: request))
            }
            effects.append(.messaging(.quorumDeviceRequested(request)))
            return VoteQuorumResponse.status(.ok)
        }
    }

    private static func error(_ refusal: QuorumDeviceRefusal, of request: QuorumDeviceRequest) -> ServiceError {
        switch (refusal, request) {
        case (.notWithTheseRules, _): .access
        case (.notRegistered, _): .notExist
        case (.otherDevice, .register): .exist
        case (.otherDevice, _): .invalidParameter
        case (.otherRing, _): .messageError
        }
    }

    /// Returns the log message for a rejected quorum device request, or `nil` if the rejection needs no attention from
    /// an administrator.
    private static func text(_ refusal: QuorumDeviceRefusal) -> String? {
        switch refusal {
        case .notWithTheseRules:
            "rejected the quorum device: it cannot be used with two_node, last_man_standing, auto_tie_breaker or "
                + "allow_downscale. Change section 'quorum' in corosync.conf and restart lockstepd"
        case .otherDevice(let name): "rejected the quorum device: this cluster already has a different one, '\(name)'"
        case .notRegistered, .otherRing: nil
        }
    }

    private static func error(_ refusal: QuorumRefusal) -> ServiceError {
        switch refusal {
        case .noProvider: .notSupported
        case .unknownNode: .nameNotFound
        case .expectedVotesOutOfRange, .votesOutOfRange: .invalidParameter
        }
    }

    private func sendCurrentQuorumState(
        _ tracker: Tracker, _ node: borrowing MessagingNode, _ effects: inout [ServiceEffect]
    ) {
        let status = node.quorumStatus
        let (ring, members) = (status.view.ring, status.view.members)
        effects.append(.sendEvent(VoteQuorumResponse.nodeList(ring, members, tracker.context), to: tracker.client))
        effects.append(
            .sendEvent(VoteQuorumResponse.quorum(status, of: localNode, tracker.context), to: tracker.client))
    }

    package mutating func received(
        _ notice: ServiceNotice, node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect]
    ) {
        switch notice {
        case .votingBegan(let ring, let members):
            for tracker in trackers {
                let event = VoteQuorumResponse.nodeList(ring, members, tracker.context)
                effects.append(.sendEvent(event, to: tracker.client))
            }
        case .quorumChanged:
            let status = node.quorumStatus
            let expected = UInt32(clamping: status.view.expectedVotes)
            let known = decided
            decided = (status.view.ring, status.view.isQuorate, expected)
            let isNews = known?.ring != status.view.ring || known?.isQuorate != status.view.isQuorate
            let isOtherNumber = known.map { $0.expectedVotes != expected } ?? false
            for tracker in trackers {
                if isOtherNumber {
                    let event = VoteQuorumResponse.expectedVotes(expected, tracker.context)
                    effects.append(.sendEvent(event, to: tracker.client))
                }
                if isNews {
                    let event = VoteQuorumResponse.quorum(status, of: localNode, tracker.context)
                    effects.append(.sendEvent(event, to: tracker.client))
                }
            }
        case .synchronized, .flowControlChanged, .groupEvent, .groupMessages, .groupFragment, .bufferRead,
            .administration,
            .configurationVersion,
            .statisticsGathered, .timerFired:
            break
        }
    }
}
