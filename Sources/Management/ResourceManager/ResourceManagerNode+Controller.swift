import CIB
import ClusterTypes
import Executor
import Fencing
import TransitionGraph
import XMLTree

// The controller: what it must know, and what it wants done.
extension ResourceManagerNode {
    mutating func control(_ event: Controller.Event) {
        let surroundings = Controller.Surroundings(
            settings: settings, document: document, options: options, dependencies: dependencies, inFlight: inFlight,
            pace: fencer.pace, now: now, wallTime: wallTime, isSettled: isSettledController,
            awaitsChanges: requests.awaitsControllerChanges, loads: loads,
            memberCount: roster.members.count, isBesidePacemaker: !pacemaker.nodes.isEmpty,
            fencingTargets: fencer.targets)
        var effects: [Controller.Effect] = []
        controller.receive(event, in: surroundings, into: &effects)
        for effect in effects { perform(effect) }
    }

    private mutating func perform(_ effect: Controller.Effect) {
        switch effect {
        case .compute(let id):
            judgeRulesAgain()
            var snapshot = configuration.snapshot(of: document)
            // A change of ours that a cut held up may write an older truth into the document.
            snapshot["have-quorum"] = quorum?.isQuorate == true ? "1" : "0"
            // Only who has lost quorum is fenced for that, not who has just come and never had it.
            if hasHadQuorum, quorum?.isQuorate == false { snapshot["no-quorum-panic"] = "1" }
            pacemaker.restrain(&snapshot)
            emit(.computeSchedule(id, snapshot: snapshot, now: wallTime))
        case .execute(let order):
            inFlight.add(order, from: settings.node, isDelivered: false)
            send(.execute(order))
        case .fence(let request): wantFencing(request)
        case .letGo(let name): letGo(name)
        case .clearFailCount(let resource, let name):
            guard let node = stateOwner(named: name) else { return }
            let recorded = document.histories(of: node)?.children.compactMap(\.id) ?? []
            let names = Set([resource.id] + recorded.filter { resource.isRecorded(as: $0[...]) }).sorted()
            let edits = names.flatMap { ForgettingHistory.clearFailCounts(of: $0, node: node, in: document) }
            guard !edits.isEmpty else { return }
            change(edits, for: .controller)
            // What was kept off the node for its failures may come back.
            control(.reconsider(reason: "failures of \(resource.id) were forgotten", isUrgent: false))
        case .deleteHistory(let resource, let name):
            guard let node = stateOwner(named: name) else { return }
            change(HistoryChanges.forget(resource: resource, node: node), for: .controller)
            send(.forget(resource: resource, node: node))
            if dependencies.knows(resource) { control(.historyDeleted(resource: resource, node: name)) }
        case .guestsEnded(let names):
            change(names.flatMap { NodeStates.remoteFenced($0) }, for: .controller)
        case .setAttributes(let attributes, let name):
            guard let node = stateOwner(named: name) else { return }
            change(attributes.map { NodeStates.setAttribute($0.name, to: $0.value, of: node) }, for: .controller)
        case .arm(let timer, let delay): emit(.arm(timer, after: delay))
        case .cancel(let timer): emit(.cancel(timer))
        case .announce(let activity):
            // Once the members know each other, the controller reconsiders and says so.
            guard isSettledController else { return }
            send(
                .activity(
                    ActivityAnnouncement(
                        activity: activity, version: document.version, considered: reconsiderCount)))
        case .publish(let kind): publish(kind)
        case .report(let level, let text): report(level, text)
        }
    }

    private mutating func letGo(_ name: String) {
        guard let node = node(named: name) else { return }
        change(NodeStates.expectedDown(.init(id: node, name: name)), for: .controller)
        send(.shutDown(node))
    }
}
