import CIB
import ClusterTypes
import Executor
import Fencing
import XMLTree

// What comes up through the seam, and the way of this node's own messages down.
extension ResourceManagerNode {
    mutating func handle(_ event: MessagingEvent) {
        switch event {
        case .groupChanged(let configuration):
            if configuration.group == .resourceManager { groupChanged(configuration) }
        case .quorumChanged(let view):
            ringQuorum = view
            judgeQuorum()
        case .messageDelivered(let message):
            if message.group == .resourceManager { deliver(message) }
        case .packetsUnreadable(let node): unreadable[node] = now
        case .flowControlChanged:
            break  // The sender keeps what is multicast; at this rate of messages nothing needs to wait.
        }
    }

    /// Sends to all members, this node included.
    mutating func send(_ message: ManagerMessage) {
        if let payload = outbox.send(message) { emit(.messaging(.multicast(.resourceManager, payload))) }
    }

    private mutating func groupChanged(_ configuration: GroupConfiguration) {
        let isMember = configuration.members.contains(settings.member)
        if phase == .departing && !isMember {
            exit(.shutDown)
            return
        }
        groupMembers = configuration.members
        reconsiderCount = 0
        heldAttributes.groupChanged()
        loads.groupChanged()
        clocks.groupChanged()
        nodesKnownOff.groupChanged(configuration)
        inFlight.removeUndelivered()
        parted += configuration.left.map(\.member.node)
        let open = outbox.groupChanged(configuration, isMember: isMember)
        for effect in roster.receive(.groupChanged(configuration)) { perform(effect) }
        // The replica's changes go first, as they did the first time.
        perform(replica.receive(.groupChanged(configuration, othersAreOff: othersAreOff)))
        for payload in open { emit(.messaging(.multicast(.resourceManager, payload))) }
        judgeQuorum()
    }

    /// What the ring says of quorum is what counts here, unless this node has still to wait for the others.
    mutating func judgeQuorum() {
        acquaintance.learn(ringQuorum, groupMembers)
        guard var view = ringQuorum else { return }
        if acquaintance.mustWait(in: view, with: groupMembers) {
            view.isQuorate = false
            view.isWaitingForAll = true
            if quorum?.isQuorate != false || quorum?.ring != view.ring { reportWaiting() }
        }
        if view != quorum { quorumChanged(view) }
    }

    private mutating func reportWaiting() {
        let missing = settings.nodes.filter { $0.id != settings.node }.map(\.name)
        report(
            .warning,
            "\(missing.joined(separator: " and ")) went away again before the configurations were compared, and may have later "
                + "changes: nothing is started until they are back. If they are off for good, type: "
                + missing.map { "stonith_admin --confirm=\($0)" }.joined(separator: "; "))
    }

    private mutating func quorumChanged(_ view: QuorumView) {
        let wasQuorate = quorum?.isQuorate ?? false
        quorum = view
        if view.isQuorate { hasHadQuorum = true }
        perform(replica.receive(.quorumChanged(view)))
        tellFencer(.partitionChanged(FencingPartition(view, names: view.members.map { name(of: $0) })))
        guard wasQuorate != view.isQuorate else { return }
        publish(.quorumChanged(isQuorate: view.isQuorate))
        report(view.isQuorate ? .info : .warning, "quorum was \(view.isQuorate ? "acquired" : "lost")")
        guard isSettledController, controller.isActive else { return }
        correctStandingFacts()
        let isSomebodyJoining = view.members.contains { node in !roster.members.contains { $0.node == node } }
        if view.isQuorate && isSomebodyJoining {
            // Whoever brought quorum is no member yet: a schedule now would have it fenced. The next one cancels this timer.
            emit(.arm(.recheck, after: .seconds(1)))
        } else {
            control(.reconsider(reason: "quorum changed", isUrgent: true))
        }
    }

    private mutating func deliver(_ message: GroupMessage) {
        guard let first = message.payload.first else {
            report(.warning, "member \(message.sender) sent an empty message")
            return
        }
        switch MessageRoute(rawValue: first) {
        case .replica:
            perform(replica.receive(.messageDelivered(from: message.sender, Array(message.payload.dropFirst()))))
        case .controller: deliver(message.payload.dropFirst(), from: message.sender)
        case nil: report(.warning, "member \(message.sender) sent a message of the unknown route \(first)")
        }
    }

    private mutating func deliver(_ bytes: ArraySlice<UInt8>, from sender: GroupMember) {
        let message: ManagerMessage
        let tag: UInt64
        do {
            (message, tag) = try ManagerMessage.decode(bytes)
        } catch {
            report(.warning, "a message of member \(sender) cannot be read: \(error)")
            return
        }
        guard outbox.accept(message, tag: tag, isOwn: sender == settings.member) else { return }
        handle(message, from: sender)
    }

    private mutating func handle(_ message: ManagerMessage, from sender: GroupMember) {
        switch message {
        case .hello(let hello):
            learn(hello.name, of: sender.node)
            startStates[sender.node] = hello.startsInStandby
            loads.processors[name(of: sender.node)] = nil
            heldAttributes.announced(hello.attributes, by: sender.node)
            attributeNotes.learn(hello.notes)
            register(hello.registered)
            for effect in roster.receive(.helloDelivered(sender, hello)) { perform(effect) }
        case .execute(let order):
            if isController(sender) { execute(order, from: sender.node) }
        case .reported(let report):
            if isController(sender) || sender.node == report.node { actionReported(report) }
        case .forget(let resource, let node):
            let remote = node == NodeStateID(settings.node) ? nil : node.stateID
            if remote.map({ remotes[$0] != nil }) ?? true {
                tellExecutor(of: remote, .historyForgotten(resource: resource))
            }
            improveProspects(resource)
        case .shutDown(let node):
            if isController(sender) && node == settings.node { depart() }
        case .activity(let announcement):
            guard isController(sender) else { return }
            publishActivity(announcement.activity, from: sender.node)
            self.announcement = announcement
            // It has written down who joined.
            if sender != settings.member { unwritten.joined = [] }
            settings.startsInStandby = nil
            startWait = .over
            recordLateHistory()
        case .reconsider(let reason):
            reconsiderCount += 1
            control(.reconsider(reason: reason, isUrgent: true))
        case .load(let level): loads.levels[name(of: sender.node)] = level
        case .processors(let count): loads.processors[name(of: sender.node)] = Int(count)
        case .clock(let time): clocks.told(time, of: sender.node, at: now)
        case .attribute(let order): take(order, from: sender)
        case .fencingRegistered(let element, let number):
            register([element])
            confirmMessage(number, from: sender)
        case .attributeNoted(let note, let number):
            attributeNotes.take(note)
            confirmMessage(number, from: sender)
        case .secret(let secret, let number):
            let client = sender == settings.member ? requests.closeMessage(number) : nil
            emit(.storeSecret(secret, isCopy: number == 0, for: client))
        case .deviceCheckWanted(let check): tellFencer(.checkRequested(check))
        case .deviceChecked(let check, let complaint): deviceChecked(check, complaint)
        case .changeFiles(let order): obey(order)
        case .changedFiles(let order, let refusal): filesChanged(order, refusal: refusal, at: sender.node)
        case .fencingWanted, .fencingStepRequested, .fencingStepFinished, .fencingFinished, .fencingForgotten:
            takeFencing(message)
        }
    }

    /// All members have a message: where it was sent for a client, that one is told.
    mutating func confirmMessage(_ number: UInt64, from sender: GroupMember) {
        if sender == settings.member, let client = requests.closeMessage(number) { emit(.respond(client, .done)) }
    }

    /// The controller publishes more of its transitions where it runs; the others hear of beginning and end.
    private mutating func publishActivity(_ activity: NodeStatus.Activity, from controller: NodeID) {
        guard controller != settings.node else { return }
        switch (activity, announcement?.activity) {
        case (.transition(let id, _, let actions), _):
            publish(.transitionComputed(id: id, actions: actions, summary: []))
        case (.idle, .transition(let id, _, _)): publish(.transitionFinished(id: id))
        case (.idle, _), (.computing, _): break
        }
    }

    private func isController(_ sender: GroupMember) -> Bool { sender.node == roster.controller }
}
