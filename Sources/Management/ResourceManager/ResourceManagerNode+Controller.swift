import Basics
import CIB
import CIBReading
import Executor
import Fencing
import TransitionGraph
import XMLTree

// Routes events to the controller, and its effects to the other components.
extension ResourceManagerNode {
    mutating func control(_ event: Controller.Event) {
        let cluster = cluster
        let hasJoined = membership.joining.isComplete(hasPendingChanges: pendingChanges.blocksController, in: cluster)
        let context = Controller.Context(
            settings: settings, document: document, options: configuration.options,
            dependencies: configuration.dependencies, inFlight: transitions.inFlight,
            backoff: fencing.fencer.backoff, now: now, wallTime: wallTime,
            isSettled: isSettledDC && hasJoined && !quorum.awaitsWitness,
            awaitsChanges: pendingChanges.blocksController, loads: health.loads,
            memberCount: membership.members.count, restraint: restraint,
            fencingTargets: fencing.fencer.targets, isPoweringOn: fencing.fencer.isPoweringOn,
            lateNodes: fencing.awaitedNodes(in: cluster), configuration: configuration.running.plain.configuration)
        var effects: [Controller.Effect] = []
        controller.receive(event, in: context, into: &effects)
        for effect in effects { perform(effect) }
    }

    private var restraint: String? {
        if !pacemaker.nodes.isEmpty { return "a node is running Pacemaker" }
        return quorum.hasLostAtWitness ? "the witness has not chosen this node" : nil
    }

    private mutating func retry(_ resource: String, on nodes: [String]) {
        let cleanup = ResourceCleanup(
            document: document, onlyFailed: true, willReprobe: configuration.options.probesAtStartup)
        let places = nodes.flatMap { (try? cleanup.places(resource: resource, node: $0)) ?? [] }
        report(.info, "trying \(resource) again on \(nodes.joined(separator: ", ")), because it has no other node left")
        change(places.flatMap { cleanup.changes(for: $0) }, for: .controller)
        for place in places { send(.forget(resource: place.resource, node: place.node)) }
        control(.reconsider(reason: "\(resource) is being retried", isUrgent: false))
    }

    /// The scheduler plans the stop of a resource whose agent was replaced with the settings of the new definition.
    private func withTimeoutOfFormerAgent(_ order: ActionRequest) -> ActionRequest {
        guard !configuration.deleted.isEmpty,
            let history = document.history(of: order.request.resource, on: order.place),
            let former = configuration.deleted.operations(of: DeletedResources.name(of: history))?.children.first(
                where: { $0["name"] == order.request.operation }),
            let timeout = former["timeout"].flatMap({ Duration(timeText: $0) })?.milliseconds,
            timeout > order.request.timeout.milliseconds
        else { return order }
        var order = order
        order.request.attributes.removeAll { $0.name == "CRM_meta_timeout" }
        order.request.attributes.append(.init("CRM_meta_timeout", String(timeout)))
        return order
    }

    private mutating func perform(_ effect: Controller.Effect) {
        switch effect {
        case .compute(let id):
            if configuration.hasRules { evaluateRules() }
            var snapshot = configuration.running.snapshot(of: document)
            quorum.annotate(&snapshot, options: configuration.options, followsCrash: membership.crash.report != nil)
            HoldingRules(cluster).annotate(&snapshot)
            pacemaker.restrain(&snapshot)
            HistoryClocks(health.clockDifferences(in: cluster)).align(&snapshot)
            if operations.units.areConfigured || !configuration.deleted.isEmpty { UnitDefaults.request(in: &snapshot) }
            if !configuration.deleted.isEmpty { configuration.deleted.write(to: &snapshot) }
            transitions.maintenance.nodesMayHaveChanged(in: cluster)
            transitions.maintenance.annotate(&snapshot)
            if let wait = transitions.restarts.annotate(&snapshot, at: now) { emit(.arm(.restartBackoff, after: wait)) }
            emit(.computeSchedule(id, snapshot: snapshot, now: wallTime))
        case .execute(let order): perform(transitions.sendAction(withTimeoutOfFormerAgent(order), from: settings.node))
        case .fence(var request, let leftDown):
            if let leftDown, case let concession = fencing.fencer.concession(to: request.target), concession > .zero {
                request.delay = request.delay.map { $0 + concession }
                emit(
                    .report(
                        .warning,
                        "this node could not take over \(leftDown), so it waits \(concession) longer before fencing \(request.target)"
                    ))
            }
            send(fencing.message(requesting: request, in: cluster))
        case .permitShutdown(let name):
            guard let node = cluster.node(named: name) else { return }
            send(.shutDown(node))
        case .clearFailCount(let resource, let name):
            guard let node = cluster.stateOwner(named: name) else { return }
            let edits = ResourceCleanup.clearFailCounts(ofInstancesOf: resource, node: node, in: document)
            guard !edits.isEmpty else { return }
            change(edits, for: .controller)
            // A resource that was banned from the node because of its failures may return.
            control(.reconsider(reason: "the fail count of \(resource.id) was cleared", isUrgent: false))
        case .deleteHistory(let resource, let name):
            guard let node = cluster.stateOwner(named: name) else { return }
            change(HistoryChanges.forget(resource: resource, node: node), for: .controller)
            send(.forget(resource: resource, node: node))
            if configuration.dependencies.knows(resource) { control(.historyDeleted(resource: resource, node: name)) }
        case .retry(let resource, let nodes): retry(resource, on: nodes)
        case .announceRetries(let retries):
            // The status shows only a few of them, and this message is repeated after every scheduler run.
            send(.retriesPlanned(Array(retries.prefix(100))))
        case .markGuestsDown(let names):
            change(names.flatMap { RemoteNodeState($0, in: cluster).fenced() }, for: .controller)
        case .setAttributes(let attributes, let name):
            guard let node = cluster.stateOwner(named: name) else { return }
            change(attributes.map { NodeStates.setAttribute($0.name, to: $0.value, of: node) }, for: .controller)
        case .arm(let timer, let delay): emit(.arm(timer, after: delay))
        case .cancel(let timer): emit(.cancel(timer))
        case .announce(let activity):
            // Once the membership has settled, the controller computes a new transition and announces that.
            guard isSettledDC, membership.joining.hasInvited else { return }
            let shutdowns = activity == .idle ? RemoteNodeState.completedShutdowns(in: cluster) : []
            guard shutdowns.isEmpty else {
                return perform([.change(shutdowns, for: .controller), .abortTransition("a remote node has shut down")])
            }
            send(transitions.message(announcing: activity, version: document.version))
        case .publish(let kind): publish(kind)
        case .report(let level, let text): report(level, text)
        }
    }
}
