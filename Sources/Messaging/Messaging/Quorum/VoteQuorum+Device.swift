internal import ClusterTypes

// A quorum device has votes that count for the partition which a third place has chosen.
//
// Its program on each node says so, and the nodes tell each other, so that all members of a partition decide alike: the device votes for
// it when it does on one of them, and on none of them denies it. A denial counts, since the device may have turned to others after the one
// who had its vote died, and before anybody here has noticed that. A new ring decides only when every program that was alive has spoken.
//
// - Deviation: corosync counts the device's votes on those nodes only whose own program casts them; nodes of one ring can then
//   differ about quorum.
extension VoteQuorum {
    /// A program may register a device that is not configured: it has no votes then.
    private var deviceRules: QuorumDevice.Rules { rules.device ?? QuorumDevice.Rules(votes: 0) }

    /// The device's votes for this partition.
    func deviceVotes(among voters: [Voter]) -> UInt32 {
        var isCast = false
        for voter in voters where voter.state == .member {
            if voter.device.denies { return 0 }
            if voter.device.contains(.castsVote) { isCast = true }
        }
        return isCast ? device.votes : 0
    }

    /// The device has chosen this partition, and needs nobody else.
    var deviceWins: Bool {
        deviceVotes(among: voters) > 0 && voters.contains { $0.state == .member && $0.device.contains(.wins) }
    }

    /// Why the device's program cannot have what it asks for; `nil` when it can.
    ///
    /// - Source: the order of the checks in corosync's votequorum.c.
    package func refusal(of request: QuorumDeviceRequest) -> QuorumDeviceRefusal? {
        let isRegistered = device.word.contains(.isRegistered)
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

    /// The device's program asks for something that is not refused.
    package mutating func deviceRequested(_ request: QuorumDeviceRequest) -> [Effect] {
        let before = device.word
        switch request {
        case .register(let name):
            if before.contains(.isRegistered) { return [] }
            device.name = name
            device.word = .isRegistered
            return [.multicast(.deviceRegistration(isOn: true, name: name)), .multicast(deviceInfo), tellOwnWord()]
        case .unregister(let name):
            device.word = []
            return [tellOwnWord(), .multicast(.deviceRegistration(isOn: false, name: name)), .cancelDeviceTimeout]
                + endWaiting()
        case .rename(let name, let next): return [.multicast(.deviceRenaming(name, to: next))]
        case .poll(_, let castsVote, _):
            device.word.formUnion(.isAlive)
            if castsVote { device.word.insert(.castsVote) } else { device.word.remove(.castsVote) }
            let news = device.word == before ? [] : heedDenial() + [tellOwnWord()]
            return news + [.armDeviceTimeout(after: deviceRules.timeout)] + endWaiting()
        case .setWins(_, let wins):
            if wins { device.word.insert(.wins) } else { device.word.remove(.wins) }
            return device.word == before ? [] : [tellOwnWord()]
        }
    }

    /// The device's program has said nothing for the whole timeout.
    package mutating func deviceTimerFired() -> [Effect] {
        guard device.word.contains(.isAlive) else { return endWaiting() }
        device.word.subtract([.isAlive, .castsVote])
        let report = MessagingReport(
            .warning,
            "lost contact with the quorum device \(device.name): its votes count only if another node still has them")
        return [.report(report), tellOwnWord()] + endWaiting()
    }

    /// A new ring: what the device said of the last one holds no longer, once it has spoken again.
    mutating func awaitDevice() -> [Effect] {
        device.isAwaited = device.word.isSuperset(of: [.isRegistered, .isAlive])
        guard device.isAwaited else { return [] }
        return [.armDeviceTimeout(after: deviceRules.synchronisationTimeout)]
    }

    /// Where the device denies its votes they are gone at once: the message that tells the others comes back only while all of the ring
    /// are alive, and the device may turn to others now.
    private mutating func heedDenial() -> [Effect] {
        guard !isSynchronising, device.word.denies,
            let own = voters.firstIndex(where: { $0.node == localNode })
        else { return [] }
        let before = view
        voters[own].device = device.word
        decide()
        if view != before { effects.append(.changed(view)) }
        return takeEffects()
    }

    /// What this node has told comes back, perhaps in a later ring than it was told for: then the others must hear what holds now.
    mutating func heard(own word: QuorumDevice.Word) -> QuorumDevice.Word {
        if word != device.word, !isSynchronising { effects.append(tellOwnWord()) }
        return device.word.denies ? device.word : word.intersection(device.word)
    }

    private mutating func endWaiting() -> [Effect] {
        defer { device.isAwaited = false }
        return device.isAwaited ? [.deviceAnswered] : []
    }

    private func tellOwnWord() -> Effect { .multicast(.nodeInfo(localInfo)) }

    var deviceInfo: VoteQuorumMessage {
        .nodeInfo(.init(node: 0, votes: device.votes, expectedVotes: 0, flags: []))
    }

    /// Another node tells the votes of the device. Who is quorate knows better.
    mutating func deviceVotesTold(_ votes: UInt32, by sender: NodeID) {
        let isBetterInformed = !isQuorate && voters.contains { $0.node == sender && $0.isQuorate }
        device.votes = isBetterInformed ? votes : max(device.votes, votes)
    }

    mutating func deviceRegistrationTold(isOn: Bool, name: String, by sender: NodeID) {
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
    /// The flags that say what a node's device program has said.
    private static let words: [(QuorumDevice.Word, Self)] = [
        (.isRegistered, .deviceIsRegistered), (.isAlive, .deviceIsAlive), (.castsVote, .deviceCastsVote),
        (.wins, .deviceWins),
    ]

    mutating func insert(_ word: QuorumDevice.Word) {
        for (part, flag) in Self.words where word.contains(part) { insert(flag) }
    }

    var deviceWord: QuorumDevice.Word {
        Self.words.reduce(into: []) { word, pair in if contains(pair.1) { word.insert(pair.0) } }
    }
}
