internal import APIMessages
import CIB
import ClusterTypes
import Executor
import Fencing
import Replication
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
            guard message.group == .resourceManager else { return }
            perform(channel.receive(message.payload, from: message.sender, at: now))
        case .pacemakerNodesChanged(let nodes): changePacemakerPresence { $0.runs(on: nodes) }
        case .packetsUnreadable(let node): unreadable[node] = now
        case .flowControlChanged:
            break  // The sender keeps what is multicast; at this rate of messages nothing needs to wait.
        }
    }

    /// Sends to all members, this node included.
    mutating func send(_ message: ManagerMessage) { perform(channel.send(.manager(message))) }

    private mutating func groupChanged(_ configuration: GroupConfiguration) {
        if phase == .departing, !configuration.members.contains(settings.member) { return exit(.shutDown) }
        perform(channel.groupChanged(configuration, at: now))
    }

    mutating func perform(_ effects: [GroupChannel<ClusterMessage>.Effect]) {
        for effect in effects {
            switch effect {
            case .multicast(let payload): emit(.messaging(.multicast(.resourceManager, payload)))
            case .armHeartbeat(let delay): emit(.arm(.heartbeat, after: delay))
            case .viewChanged(let view): viewChanged(view)
            case .delivered(.manager(let message), let sender): handle(message, from: sender)
            case .delivered(.replica(let message), let sender):
                perform(replica.receive(.messageDelivered(from: sender, message)))
            case .undelivered(let message, let failure): undelivered(message, failure)
            case .unreadable(let sender, let failure):
                report(.error, "cannot read a message from node \(name(of: sender.node)): \(failure)")
                perform(replica.receive(.messageMissed))
            case .excluded(let exclusion): excluded(exclusion)
            }
        }
    }

    private mutating func viewChanged(_ view: GroupView?) {
        reconsiderCount = 0
        heldAttributes.groupChanged()
        loads.groupChanged()
        clocks.groupChanged()
        inFlight.removeUndelivered()
        if let view {
            nodesKnownOff.viewChanged(view)
            parted += view.left.map(\.member.node)
        }
        for effect in roster.receive(.viewChanged(view)) { perform(effect) }
        perform(replica.receive(.viewChanged(view, othersAreOff: othersAreOff)))
        judgeQuorum()
    }

    private mutating func undelivered(_ message: ClusterMessage, _ failure: SendFailure) {
        if failure != .viewEnded, message.lifetime == .state {
            // The other members would wait for it, and this node's heartbeats would keep them waiting.
            return exit(.failed("cannot send this node's state to the other nodes: \(failure)"))
        }
        switch message {
        case .replica(let message): perform(replica.receive(.undelivered(message, failure)))
        case .manager where failure == .viewEnded: break
        case .manager(let message):
            let text = "cannot send a request to the other nodes: \(failure)"
            guard let client = message.clientNumber.flatMap({ requests.closeMessage($0) }) else {
                return report(.error, text)
            }
            emit(.respond(client, .refused(ClientFailure(.invalid, text))))
        }
    }

    private mutating func excluded(_ exclusion: Exclusion) {
        let text = explanation(of: exclusion)
        guard exclusion.member == settings.member else { return report(.error, text) }
        switch exclusion.cause {
        case .silent, .unreadable: exit(.failed(text))
        case .incompatible, .cannotRead: exit(.incompatible(text))
        }
    }

    func explanation(of exclusion: Exclusion) -> String {
        exclusion.explanation(node: name(of: exclusion.member.node), timeout: settings.replication.memberTimeout)
    }

    /// From the first time that this node is part of a working cluster, a newcomer that does not fit cannot displace it.
    mutating func noteServing() {
        if isSettled, quorum?.isQuorate == true, quorum?.ring == channel.view?.ring { channel.beginServing(at: now) }
    }

    mutating func changePacemakerPresence(_ change: (inout PacemakerPresence) -> Void) {
        let former = pacemaker
        change(&pacemaker)
        if pacemaker.hasStopped(since: former) { emit(.arm(.pacemakerGrace, after: PacemakerPresence.grace)) }
        guard pacemaker.nodes != former.nodes else { return }
        let names = pacemaker.nodes.map { name(of: $0) }
        if names.isEmpty {
            report(.info, "Pacemaker is no longer running on any node: fencing and resource starts resume")
        }
        for node in pacemaker.nodes where !former.nodes.contains(node) {
            report(
                .error,
                "\(name(of: node)) is running Pacemaker: no node is fenced and no resource is started until it stops")
        }
        tellFencer(.pacemakerNodesChanged(names))
        control(.reconsider(reason: "the nodes that run Pacemaker changed", isUrgent: true))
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
        noteServing()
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

    private mutating func handle(_ message: ManagerMessage, from sender: GroupMember) {
        switch message {
        case .hello(let hello):
            learn(hello.name, of: sender.node)
            startStates[sender.node] = hello.startsInStandby
            loads.processors[name(of: sender.node)] = Int(hello.processors)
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
    private mutating func publishActivity(_ activity: ControllerActivity, from controller: NodeID) {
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
