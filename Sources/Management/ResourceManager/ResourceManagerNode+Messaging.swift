internal import APIMessages
internal import Agents
import Basics
import CIB
import CIBReading
internal import Executor
import Fencing
import Replication

// Routes events from the messaging layer, and messages to and from the other members.
extension ResourceManagerNode {
    mutating func handle(_ event: MessagingEvent) {
        switch event {
        case .groupChanged(let group): if group.group == .resourceManager { admit(event) }
        case .messageDelivered(let message): if message.group == .resourceManager { admit(event) }
        case .quorumChanged(let view):
            // What was deferred belongs to earlier rings.
            endRestartWait(in: view)
            quorum.ringChanged(view)
            updateQuorum()
        case .pacemakerNodesChanged(let nodes): perform(pacemaker.runs(on: nodes, in: cluster))
        case .packetsUnreadable(let node): health.packetsWereUnreadable(from: node, at: now)
        case .failureDetection(let event): perform(detection.handle(event, in: cluster))
        case .flowControlChanged:
            break  // The sender queues multicasts, and the message rate is too low to need back pressure.
        }
    }

    /// Handles an event of the resource managers' group, unless `RestartWait` defers it.
    private mutating func admit(_ event: MessagingEvent) {
        let wasWaiting = membership.restarts.isWaiting
        guard membership.restarts.defers(event, members: channel.view?.members ?? []) else { return deliver(event) }
        endRestartWait(in: quorum.view)
        guard membership.restarts.isWaiting, !wasWaiting else { return }
        // A member that is not waiting must not take this one for hung.
        emit(.arm(.restartWait, after: min(settings.restartWait, settings.replication.memberTimeout / 2)))
    }

    /// - Parameter ring: As for `RestartWait.release`.
    mutating func endRestartWait(in ring: QuorumView?) {
        for event in membership.restarts.release(in: ring) where lifecycle.phase != .ended { deliver(event) }
    }

    private mutating func deliver(_ event: MessagingEvent) {
        if case .messageDelivered(let message) = event {
            quorum.messageDelivered()
            perform(channel.receive(message.payload, from: message.sender, at: now))
        } else if case .groupChanged(let group) = event {
            if lifecycle.phase == .departing, !group.members.contains(settings.member) { return exit(.shutDown) }
            alerts.outages.groupChanged()
            perform(channel.groupChanged(group, at: now))
        }
    }

    /// Sends a message to all members, including this node.
    mutating func send(_ message: ManagerMessage) { perform(channel.send(.manager(message))) }

    mutating func perform(_ effects: [GroupChannel<ClusterMessage>.Effect]) {
        for effect in effects {
            switch effect {
            case .multicast(let payload): emit(.messaging(.multicast(.resourceManager, payload)))
            case .armHeartbeat(let delay): emit(.arm(.heartbeat, after: delay))
            case .viewChanged(let view): viewChanged(view)
            case .delivered(.manager(let message), let sender): handle(message, from: sender)
            case .delivered(.replica(let message), let sender): tellReplica(.messageDelivered(from: sender, message))
            case .undelivered(let message, let failure): undelivered(message, failure)
            case .unreadable(let sender, let failure):
                report(.error, "cannot read a message from node \(cluster.name(of: sender.node)): \(failure)")
                tellReplica(.messageMissed)
            case .excluded(let exclusion): perform([exclusion.effect(in: cluster)])
            }
        }
    }

    private mutating func undelivered(_ message: ClusterMessage, _ failure: SendFailure) {
        if let reason = message.exitReason(after: failure) { return exit(reason) }
        switch message {
        case .replica(let message): tellReplica(.undelivered(message, failure))
        case .manager where failure == .viewEnded: break
        case .manager(.changeFiles): perform(clusterFiles.abandon(because: "cannot send the change: \(failure)"))
        case .manager(.runTask(_, _, let number)):
            perform(tasks.answered(number, isSuccess: false, text: "cannot send the request: \(failure)"))
        case .manager(let message): perform([requests.undelivered(message, failure)])
        }
    }

    private mutating func handle(_ message: ManagerMessage, from sender: GroupMember) {
        let isFromDC = sender.node == membership.controller
        switch message {
        case .hello(let hello): helloDelivered(hello, from: sender)
        case .execute(var order):
            guard isFromDC else { return }
            order.request.migration = migration(begunBy: order.request)
            if order.node == settings.node {
                // The others have been told that this node runs nothing more. They abandon the action when it has left.
                if lifecycle.phase == .departing { return }
                lifecycle.shutdown.actionBegan()
                perform(tasks.actionBegan(in: cluster))
            }
            remotes.noteParameters(of: order)
            observeOutages(before: order)
            if cluster.isMember(order.node) { expectArrival(of: order.request) }
            perform(transitions.actionDelivered(order, from: sender.node, in: cluster))
        case .reported(let report):
            let isInjected = report.key.operation == InjectedFailure.operation
            guard isFromDC || sender.node == report.node || isInjected else { return }
            alerts.outages.actionEnded(report, in: cluster)
            transitions.maintenance.actionReported(report)
            tellNotifications(.reported(report))
            perform(transitions.actionReported(report, in: cluster))
            if !report.judgement.isFailure, ["start", "monitor"].contains(report.key.operation) {
                perform(fencing.resourceMayHaveRecovered(report.key.resource))
            }
        case .forget(let resource, let node):
            perform(transitions.historyForgotten(of: resource, on: cluster.name(of: node), at: now))
            remotes.historyForgotten(of: resource, on: node)
            let remote = node == NodeStateID(settings.node) ? nil : node.stateID
            if remote.map({ remotes.contains($0) }) ?? true {
                let isDeleted = !configuration.dependencies.knows(resource)
                tellExecutor(of: remote, .historyForgotten(resource: resource, isDeleted: isDeleted))
                if isDeleted {
                    let inventory = remote.map(remotes.inventory) ?? operations.inventory
                    perform(
                        ResourceCleanup.replacement(at: .init(resource: resource, node: node), inventory, in: document))
                }
            }
            perform(fencing.resourceMayHaveRecovered(resource))
        case .shutDown(let node):
            if isFromDC, node == settings.node { shutdownPermitted() }
        case .departing(let notice): departureAnnounced(notice, by: sender.node)
        case .activity(let announcement):
            guard isFromDC else { return }
            perform(transitions.announced(announcement, isOwn: sender.node == settings.node))
            // The DC announces its activity only after it has recorded the nodes that joined.
            membership.endStartWait()
            membership.joining.controllerIsActive(in: cluster)
            membership.crash.controllerIsActive(in: cluster)
            alerts.outages.controllerAnnounced(announcement.activity, in: cluster)
            if announcement.activity == .idle {
                change(alerts.outages.lastRanCorrections(in: cluster, finding: findingDetails))
            }
            configuration.clearStartState()
            reportIfInvited()
            perform(operations.links.updateAttributes(in: cluster))
            updateResourceCount()
            if activity == .idle {
                transitions.maintenance.clusterIsIdle()
                let (view, running) = (cluster, operations.resourcesThatMayRun)
                perform(configuration.deleted.clusterIsIdle(mayRunHere: running, in: view))
                share(ownFacts)
            }
        case .deletedResources(let element):
            let dependencies = configuration.dependencies
            perform(configuration.deleted.delivered(element, dependencies))
        case .facts(let element): if isFromDC { transitions.facts.delivered(element) }
        case .retriesPlanned(let retries): if isFromDC { transitions.retriesPlanned(retries, at: now) }
        case .reloadService(let reload): perform(reload.delivered(in: cluster))
        case .serviceReloaded(let key, let failure):
            guard let number = ServiceReload.clientNumber(in: key, cluster) else { return }
            perform(requests.complete(number, failure: failure))
        case .reconsider(let reason): perform(transitions.transitionRequested(reason: reason))
        case .load(let level): health.setLoad(level, of: cluster.name(of: sender.node))
        case .clock(let time): perform(health.clockReported(time, by: sender.node, in: cluster))
        case .defects(let defects): health.setDefects(defects, of: sender.node)
        case .findings(let source, let list):
            health.findings.delivered(list, source: source, from: sender.node, in: cluster)
        case .runTask(let task, let node, let number):
            if node == settings.node { perform(tasks.delivered(task, number: number, from: sender.node, in: cluster)) }
        case .taskFinished(let origin, let number, let isSuccess, let text):
            if origin == settings.node { perform(tasks.answered(number, isSuccess: isSuccess, text: text)) }
        case .enabledAtBoot(let isEnabled): health.setEnabledAtBoot(isEnabled, on: sender.node)
        case .paused(let pause): detection.record(pause, at: now)
        case .witnessProblem(let problem): detection.setWitnessProblem(problem, of: sender.node)
        case .notification(let step): tellNotifications(.delivered(step, from: sender))
        case .attribute(let order): updateAttribute(order, from: sender)
        case .attributeNoted(let note, let number):
            attributes.add(note)
            confirm(number, from: sender)
        case .fencingRegistered(let element, let number):
            if fencing.register([element]) { evaluateRules() }
            confirm(number, from: sender)
        case .secret(let secret, let number):
            let client = sender == settings.member ? requests.removeClient(awaiting: number) : nil
            configuration.secrets.learn([secret], areCopies: number == 0)
            emit(.storeSecret(secret, isCopy: number == 0, for: client))
            if number != 0 { tellNotifications(.secretChanged(alert: secret.resource)) }
        case .deviceCheckRequested(let check): tellFencer(.checkRequested(check))
        case .deviceChecked(let check, let complaint):
            guard check.origin == settings.nodeName else { return }
            perform(requests.complete(check.number, failure: complaint))
        case .changeFiles(let order): perform(clusterFiles.delivered(order, in: cluster))
        case .changedFiles(let order, let refusal):
            perform(clusterFiles.answered(order, refusal: refusal, by: cluster.named(sender.node)))
        case .fencingWanted(let request, isConfirmation: true) where cluster.node(named: request.target) != nil:
            if let view = quorum.view, view.witness != nil { emit(.messaging(.witness(.peerConfirmedDown(view.ring)))) }
            perform(fencing.receive(message, in: cluster))
        case .fencingWanted, .fencingStepRequested, .fencingStepFinished, .fencingFinished, .fencingForgotten,
            .fencingEvidence:
            perform(fencing.receive(message, in: cluster))
        }
    }

    /// Returns the identity of the migration that a request begins, if it begins one.
    func migration(begunBy request: OperationRequest) -> String? {
        request.operation == "migrate_to" ? request.transitionKey : nil
    }

    /// Makes this node, or a remote node that it is connected to, hold a resource that a request migrates there.
    mutating func expectArrival(of request: OperationRequest) {
        var request = request
        request.migration = migration(begunBy: request)
        guard request.migration != nil, let target = request["CRM_meta_migrate_target"],
            target == settings.nodeName || remotes.isConnected(to: target)
        else { return }
        tellExecutor(of: target == settings.nodeName ? nil : target, .migrationBegan(request))
    }

    mutating func updateAttribute(_ order: AttributeUpdate, from sender: GroupMember) {
        guard isSettled else { return attributes.deferUpdate(order, from: sender) }
        perform(attributes.update(order, in: cluster))
        rememberAttributes()
        tellNotifications(.attributeSet(order.change))
        confirm(order.number, from: sender)
    }

    /// Sends a success response to the client request with this number, now that its cluster message has been
    /// delivered. Does nothing if the message came from another node.
    private mutating func confirm(_ number: UInt64, from sender: GroupMember) {
        if sender == settings.member { perform(requests.complete(number)) }
    }
}
