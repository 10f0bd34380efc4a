internal import Basics

// The quorum device's votes, which count for the partition that an external arbitrator chooses.
//
// The device's client reports its vote on each node, and the nodes exchange these reports so that all members of a
// partition reach the same decision. The votes count if the device grants them on at least one node and denies them on
// none. A denial takes precedence because the device may have switched to another partition after the node that had its
// vote died, and before this partition noticed. A new ring decides quorum only after every live client has reported.
//
// - Deviation: Corosync counts the device's votes only on the nodes whose own client casts them, so nodes in the same
//   ring can disagree about quorum.
extension VoteQuorum {
    /// The quorum device's configured votes and timeouts. If none is configured, a client can still register a device,
    /// which gets 0 votes and the default timeouts.
    private var deviceRules: QuorumDevice.Rules { rules.device ?? QuorumDevice.Rules(votes: 0) }

    /// Returns the votes that the device contributes to this partition.
    func deviceVotes(among voters: [Voter]) -> UInt32 {
        var isCast = false
        for voter in voters where voter.state == .member {
            if voter.device.denies { return 0 }
            if voter.device.contains(.castsVote) { isCast = true }
        }
        return isCast ? device.votes : 0
    }

    /// Whether the device votes for this partition and `master_wins` makes that sufficient for quorum.
    var deviceWins: Bool {
        deviceVotes(among: voters) > 0 && voters.contains { $0.state == .member && $0.device.contains(.wins) }
    }

    /// Returns the reason why a device request would be rejected, or `nil` if it is allowed.
    ///
    /// - Source: the order of the checks in corosync's votequorum.c.
    package func refusal(of request: QuorumDeviceRequest) -> QuorumDeviceRefusal? {
        let isRegistered = device.statusFlags.contains(.isRegistered)
        func unlessNamed(_ name: String) -> QuorumDeviceRefusal? {
            isRegistered ? (name == device.name ? nil : .otherDevice(device.name)) : .notRegistered
        }
        switch request {
        case .register(let name):
            if !rules.allowsDevice { return .notWithTheseRules }
            return device.name.isEmpty || device.name == name ? nil : .otherDevice(device.name)
        case .unregister(let name), .rename(let name, _): return unlessNamed(name)
        case .poll(let name, _, let ring):
            if !rules.allowsDevice { return .notWithTheseRules }
            if isRegistered, ring != self.ring { return .otherRing }
            return unlessNamed(name)
        case .setWins(let name, _): return rules.allowsDevice ? unlessNamed(name) : .notWithTheseRules
        }
    }

    /// Applies a device request that has passed `refusal(of:)`.
    package mutating func deviceRequested(_ request: QuorumDeviceRequest) -> [Effect] {
        let before = device.statusFlags
        switch request {
        case .register(let name):
            if before.contains(.isRegistered) { return [] }
            device.name = name
            device.statusFlags = .isRegistered
            return [
                .multicast(.deviceRegistration(isOn: true, name: name)), .multicast(deviceInfo), announceDeviceStatus(),
            ]
        case .unregister(let name):
            device.statusFlags = []
            return [
                announceDeviceStatus(), .multicast(.deviceRegistration(isOn: false, name: name)), .cancelDeviceTimeout,
            ]
                + endWaiting()
        case .rename(let name, let next): return [.multicast(.deviceRenaming(name, to: next))]
        case .poll(_, let castsVote, _):
            device.statusFlags.formUnion(.isAlive)
            if castsVote { device.statusFlags.insert(.castsVote) } else { device.statusFlags.remove(.castsVote) }
            let news = device.statusFlags == before ? [] : applyDeviceDenial() + [announceDeviceStatus()]
            return news + [.armDeviceTimeout(after: deviceRules.timeout)] + endWaiting()
        case .setWins(_, let wins):
            if wins { device.statusFlags.insert(.wins) } else { device.statusFlags.remove(.wins) }
            return device.statusFlags == before ? [] : [announceDeviceStatus()]
        }
    }

    /// Handles the device timeout: its client has not polled in time.
    package mutating func deviceTimerFired() -> [Effect] {
        guard device.statusFlags.contains(.isAlive) else { return endWaiting() }
        device.statusFlags.subtract([.isAlive, .castsVote])
        let report = MessagingReport(
            .warning,
            "lost contact with the quorum device \(device.name); its votes count only while it grants them to another node"
        )
        return [.report(report), announceDeviceStatus()] + endWaiting()
    }

    /// Starts waiting for the quorum device to vote on a newly formed ring. Does nothing unless the device is
    /// registered and alive on this node.
    mutating func awaitDevice() -> [Effect] {
        device.isAwaited = device.statusFlags.isSuperset(of: [.isRegistered, .isAlive])
        guard device.isAwaited else { return [] }
        return [.armDeviceTimeout(after: deviceRules.synchronizationTimeout)]
    }

    /// Stops counting the quorum device's votes at once if the device now denies them to this partition.
    ///
    /// Other status changes take effect when this node's announcement comes back through the ring. That would be unsafe
    /// for a denial: the announcement is delivered only while all members are alive, and the device may already be
    /// voting for another partition.
    private mutating func applyDeviceDenial() -> [Effect] {
        guard !isSynchronizing, device.statusFlags.denies,
            let own = voters.firstIndex(where: { $0.node == localNode })
        else { return [] }
        let before = view
        voters[own].device = device.statusFlags
        decide()
        if view != before { effects.append(.changed(view)) }
        return takeEffects()
    }

    /// Returns the quorum device status to record for the local node, when the ring delivers a status that this node
    /// multicast earlier (`statusFlags`).
    ///
    /// The delivered status may be outdated, for example after a ring change. In that case, the current status is
    /// multicast again. If the device currently denies its votes, the result is the current status. Otherwise, it
    /// contains only the flags that are set in both the delivered and the current status.
    mutating func deviceStatusToRecord(own statusFlags: QuorumDevice.StatusFlags) -> QuorumDevice.StatusFlags {
        if statusFlags != device.statusFlags, !isSynchronizing { effects.append(announceDeviceStatus()) }
        return device.statusFlags.denies ? device.statusFlags : statusFlags.intersection(device.statusFlags)
    }

    private mutating func endWaiting() -> [Effect] {
        defer { device.isAwaited = false }
        return device.isAwaited ? [.deviceAnswered] : []
    }

    private func announceDeviceStatus() -> Effect { .multicast(.nodeInfo(localInfo)) }

    var deviceInfo: VoteQuorumMessage {
        .nodeInfo(.init(node: 0, votes: device.votes, expectedVotes: 0, flags: []))
    }

    /// Handles a message in which `sender` states how many votes the quorum device has. If this node is inquorate and
    /// the sender is quorate, the sender's number is adopted. Otherwise, the higher number wins.
    mutating func deviceVotesReceived(_ votes: UInt32, by sender: NodeID) {
        let isBetterInformed = !isQuorate && voters.contains { $0.node == sender && $0.isQuorate }
        device.votes = isBetterInformed ? votes : max(device.votes, votes)
    }

    mutating func deviceRegistrationReceived(isOn: Bool, name: String, by sender: NodeID) {
        if !isOn {
            if !voters.contains(where: { $0.state == .member && $0.device.contains(.isRegistered) }) {
                device.name = ""
            }
        } else if device.name.isEmpty {
            device.name = name
        } else if device.name != name, sender != localNode {
            effects.append(
                .report(
                    .init(
                        .warning,
                        "node \(sender) registered the quorum device '\(name)', but this node has '\(device.name)'"
                    )))
        }
    }
}

extension VoteQuorumMessage.Flags {
    /// Each quorum device status flag, paired with the flag that represents it in a votequorum message.
    private static let words: [(QuorumDevice.StatusFlags, Self)] = [
        (.isRegistered, .deviceIsRegistered), (.isAlive, .deviceIsAlive), (.castsVote, .deviceCastsVote),
        (.wins, .deviceWins),
    ]

    mutating func insert(_ statusFlags: QuorumDevice.StatusFlags) {
        for (part, flag) in Self.words where statusFlags.contains(part) { insert(flag) }
    }

    var deviceStatus: QuorumDevice.StatusFlags {
        Self.words.reduce(into: []) { statusFlags, pair in if contains(pair.1) { statusFlags.insert(pair.0) } }
    }
}
