internal import APIMessages
import Agents
import CIB
import ClusterTypes
import Executor
import Fencing
import XMLTree

// Fencing: the fencers of all members follow it, one of them coordinates, and all learn the outcome at the same moment.
extension ResourceManagerNode {
    mutating func perform(_ effects: [Fencer.Effect]) {
        for effect in effects {
            switch effect {
            case .run(let id, let invocation): emit(.runAgent(.fencer(id), invocation))
            case .terminate(let id): emit(.terminateAgent(.fencer(id)))
            case .arm(let timer, let delay): emit(.arm(.fencer(timer), after: delay))
            case .cancel(let timer): emit(.cancel(.fencer(timer)))
            case .requestStep(let step, let executor): send(.fencingStepRequested(step, executor: executor))
            case .reportStep(let id, let result): send(.fencingStepFinished(id, result))
            case .announce(let outcome): send(.fencingFinished(outcome))
            case .concluded(let outcome): fencingConcluded(outcome)
            case .reportCheck(let check, let complaint): send(.deviceChecked(check, complaint: complaint))
            case .deviceOperationFinished(let id, let outcome):
                perform(executor.receive(.deviceOperationFinished(id, outcome), at: now, wallTime: wallTime))
            }
        }
    }

    mutating func operateDevice(_ id: AgentRunID, _ request: OperationRequest) {
        let operation = DeviceOperation(
            device: request.resource, operation: request.operation,
            isProbe: request.operation == "monitor" && request.interval == .zero, timeout: request.timeout)
        tellFencer(.deviceOperationRequested(id, operation))
    }

    /// A device has answered the member that asked it.
    mutating func deviceChecked(_ check: DeviceCheck, _ complaint: String?) {
        guard check.origin == settings.nodeName, let client = requests.closeMessage(check.number) else { return }
        emit(.respond(client, complaint.map { .refused(ClientFailure(.failed, $0)) } ?? .done))
    }

    mutating func tellFencer(_ event: Fencer.Event) {
        perform(fencer.receive(event, at: now, wallTime: wallTime))
        if isLetGo, !fencer.isFencingHere { depart() }
    }

    /// Somebody has registered fence devices or levels beside the configuration, or wants them forgotten.
    mutating func register(_ elements: [XMLElement]) {
        let known = registeredFencing
        for element in elements { registeredFencing.take(element) }
        if registeredFencing != known { judgeRules() }
    }

    /// What the configuration, and who has registered something beside it, say of fencing.
    var fencingConfiguration: XMLElement { registeredFencing.added(to: configuration.plain.configuration) }

    /// Asks all members for a fencing; it concerns the life in which the target is now, or was last.
    mutating func wantFencing(_ request: FencingRequest, isConfirmation: Bool = false) {
        var request = request
        if node(named: request.target) != nil { request.life = fencer.life(of: request.target) }
        send(.fencingWanted(request, isConfirmation: isConfirmation))
    }

    /// The messages of fencing, at every member; they wait while the members do not know each other yet.
    mutating func takeFencing(_ message: ManagerMessage) {
        if isSettled { handleFencing(message) } else { unsettledFencing.hold(message) }
    }

    /// The members have changed: the fencers learn it before anything else, then what was held back.
    mutating func settleFencing(controller: NodeID) {
        let (known, messages) = unsettledFencing.settle()
        if let known { tellFencer(.operationsTold(known)) }
        let members = roster.members.map { FencingMember(name(of: $0.node), life: $0.incarnation) }
        tellFencer(.membersChanged(members, controller: name(of: controller), isQuorate: quorum?.isQuorate ?? false))
        for message in messages { handleFencing(message) }
    }

    private mutating func handleFencing(_ message: ManagerMessage) {
        switch message {
        case .fencingWanted(let request, let isConfirmation):
            if !fencer.isFencing(request.target) {
                publish(
                    .fencingRequested(
                        target: request.target, action: request.action.rawValue,
                        reason: reason(for: request, isConfirmation: isConfirmation)))
            }
            judgeRulesAgain()
            tellFencer(.devicesStarted(startedDevices))
            tellFencer(isConfirmation ? .confirmedManually(request) : .fencingRequested(request))
        case .fencingStepRequested(let step, let executor):
            publish(
                .fencingStarted(
                    target: step.target, action: step.action.rawValue, device: step.device, by: executor))
            if step.device == FencingConfiguration.watchdog, step.target == settings.nodeName,
                step.life.incarnation == incarnation
            {
                // The others wait for it.
                exit(.fenced(by: executor, resetsMachine: true))
                return
            }
            tellFencer(.stepRequested(step, executor: executor))
        case .fencingStepFinished(let id, let result): tellFencer(.stepFinished(id, result))
        case .fencingFinished(let outcome): tellFencer(.outcomeAnnounced(outcome))
        case .fencingForgotten(let target): fencer.forgetHistory(of: target)
        case .hello, .execute, .reported, .forget, .shutDown, .activity, .reconsider, .load, .clock,
            .attribute,
            .attributeNoted, .fencingRegistered, .secret, .changeFiles, .changedFiles, .deviceCheckWanted,
            .deviceChecked:
            break  // Handled elsewhere.
        }
    }

    private func reason(for request: FencingRequest, isConfirmation: Bool) -> String {
        switch request.purpose {
        case .safety: "scheduled"
        case .order, .trial: isConfirmation ? "confirmed by \(request.client)" : "asked by \(request.client)"
        }
    }

    private mutating func fencingConcluded(_ outcome: FencingOutcome) {
        publishOutcome(outcome)
        if endsThisLife(outcome) {
            exit(.fenced(by: outcome.executor ?? outcome.origin, resetsMachine: options.panicsWhenFenced))
            return
        }
        if !outcome.isForegone, outcome.result != .spared { alert(of: .fencing(outcome)) }
        let ended = fencer.endedNodes.contains(outcome.target) ? node(named: outcome.target) : nil
        if let ended {
            nodesKnownOff.fenced(ended)
            perform(replica.receive(.othersAreOff(othersAreOff)))
            if othersAreOff {
                acquaintance.make()
                judgeQuorum()
            }
        }
        for client in requests.closeFencings(outcome.requests) { emit(.respond(client, response(to: outcome))) }
        // Who is not controller yet writes it down when it begins to act.
        guard controller.isActive else { return }
        if let ended {
            change(NodeStates.fenced(.init(id: ended, name: outcome.target)), for: .verdict)
            inFlight.removeAll(on: ended)
        }
        // The machine may be back before its device has answered.
        if outcome.isProof, let node = node(named: outcome.target) { rememberProof(of: outcome.target, node) }
        if outcome.result == .succeeded, outcome.action != .on, node(named: outcome.target) == nil {
            change(NodeStates.remoteFenced(outcome.target), for: .controller)
        }
        control(.fencingFinished(outcome))
    }

    /// Whoever has asked for the trial may be the node that is off now.
    private mutating func rememberProof(of target: String, _ node: NodeID) {
        let fencing = FencingConfiguration(configuration: fencingConfiguration)
        let proof = FencingProof(time: wallTime.seconds, devices: fencing.devicesDigest(of: target))
        let attribute = NodeAttributeChange(
            node: target, name: FencingProof.attribute, value: proof.text, lifetime: .forever)
        change([NodeAttributeEdits(document: document).permanent(attribute, id: node.description)])
    }

    /// Whether this node was fenced and yet runs: its device cuts it off from storage or network. The news of an earlier life's end is
    /// none for this one.
    private func endsThisLife(_ outcome: FencingOutcome) -> Bool {
        outcome.target == settings.nodeName && outcome.result == .succeeded && outcome.action != .on
            && outcome.life.incarnation == incarnation
    }

    /// A fence device works, or somebody has looked after it: what could not be fenced need not wait long any more.
    mutating func improveProspects(_ resource: String) {
        guard !fencer.pace.failures.isEmpty, fencer.isDevice(resource) else { return }
        tellFencer(.prospectsImproved)
        control(.reconsider(reason: "the fence device \(resource) may work again", isUrgent: false))
    }

    /// By device, the names of the nodes whose history says that it is started there.
    private var startedDevices: [String: [String]] {
        var result: [String: [String]] = [:]
        for state in document.status.children("node_state") where state["in_ccm"] == "true" {
            for resource in state.child("lrm")?.child("lrm_resources")?.children ?? []
            where resource["class"] == "stonith" {
                guard let id = resource.id, let name = state["uname"],
                    let last = resource.children.first(where: { $0.id == "\(id)_last_0" }),
                    last["rc-code"] == "0", last["operation"] != "stop"
                else { continue }
                result[id, default: []].append(name)
            }
        }
        return result
    }

    private mutating func publishOutcome(_ outcome: FencingOutcome) {
        let action = outcome.action.rawValue
        if outcome.isForegone { return }
        if outcome.result == .succeeded {
            publish(.fencingSucceeded(target: outcome.target, action: action, by: outcome.executor ?? outcome.client))
            report(
                outcome.action == .on ? .info : .warning,
                "\(outcome.target) was \(outcome.action == .on ? "unfenced" : "fenced") by \(outcome.executor ?? outcome.client)"
            )
        } else {
            publish(.fencingFailed(target: outcome.target, action: action, reason: outcome.result.description))
            guard outcome.result != .spared else {
                report(.info, "\(outcome.target) is not fenced: \(outcome.result)")
                return
            }
            let wait = fencer.pace.wait(
                for: outcome.target, outcome.action, limit: options.fencingMaxAttempts, at: now)
            report(
                .error,
                "fencing of \(outcome.target) failed: \(outcome.result)"
                    + (outcome.isSingleOrder ? "" : "; the next attempt waits \(wait)"))
        }
    }

    private func response(to outcome: FencingOutcome) -> ClientResponse {
        if outcome.result == .succeeded { return .done }
        return .refused(
            ClientFailure(
                outcome.result == .noDevice || outcome.lackedDevice ? .notFound : .failed,
                "fencing of \(outcome.target) failed: \(outcome.result)"))
    }
}
