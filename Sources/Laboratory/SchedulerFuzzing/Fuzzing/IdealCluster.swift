internal import Basics
internal import TransitionGraph
internal import XMLTree

/// A model cluster in which every agent and fence device succeeds. It updates the CIB as real daemons would during a
/// transition.
///
/// `crm_simulate -S` does a similar job but is not accurate enough. It lists controller actions (such as clearing a
/// fail count) without applying them, keeps Pacemaker's names for history entries, and computes digests without agent
/// metadata. This model instead writes history entries with the same code as Lockstep's executor.
struct IdealCluster {
    var cib: XMLElement
    /// The model's clock. It advances one second per transition, because events on two nodes within the same second
    /// cannot be ordered.
    private(set) var time: WallTime
    let agents: RecordedAgents

    init(_ cib: XMLElement, at time: WallTime) {
        self.cib = cib
        self.time = time
        agents = RecordedAgents(of: cib)
    }

    /// Executes the graph's actions in dependency order.
    mutating func carryOut(_ graph: TransitionGraph) {
        time = WallTime(seconds: time.seconds + 1)
        var actions: [TransitionGraph.ActionID: TransitionGraph.Action] = [:]
        for action in graph.actions { actions[action.id] = action }
        var done: Set<TransitionGraph.ActionID> = []
        var waiting = graph.synapses
        while !waiting.isEmpty {
            var blocked: [TransitionGraph.Synapse] = []
            for synapse in waiting {
                guard synapse.inputs.allSatisfy(done.contains) else {
                    blocked.append(synapse)
                    continue
                }
                for action in synapse.actions.compactMap({ actions[$0] }) { perform(action) }
                done.formUnion(synapse.actions)
            }
            if blocked.count == waiting.count { return }
            waiting = blocked
        }
    }

    private mutating func perform(_ action: TransitionGraph.Action) {
        switch (action.kind, action.operation) {
        case (_, "stonith"): fence(action)
        case (.pseudo, _), (_, "meta-data"): break
        case (_, "delete"), (_, "lrm_delete"): forget(action)
        case (_, "cancel"): cancel(action)
        case (_, "clear_failcount"): clearFailures(action)
        case (_, "do_shutdown"): shutDown(action)
        case (.resource, _): record(action)
        case (.cluster, _): break
        }
    }

    // MARK: - Editing the status section

    /// Edits the `node_state` of the action's node, creating it if necessary. The node is looked up by ID first, then
    /// by name.
    mutating func editState(of action: TransitionGraph.Action, _ body: (inout XMLElement) -> Void) {
        guard let name = action.node else { return }
        editState(id: action.nodeUUID ?? name, name: name, body)
    }

    mutating func editState(id: String, name: String, _ body: (inout XMLElement) -> Void) {
        cib.withChild("status") { status in
            let index =
                status.childIndex("node_state", id: id)
                ?? status.children.firstIndex { $0.name == "node_state" && $0["uname"] == name }
            if let index { return body(&status.children[index]) }
            var state = XMLElement("node_state", ["id": id, "uname": name])
            body(&state)
            status.children.append(state)
        }
    }

    /// Edits the histories of the matching resources on the action's node.
    mutating func editHistories(
        of action: TransitionGraph.Action, where isMeant: (String) -> Bool, _ body: (inout XMLElement) -> Void
    ) {
        editState(of: action) { state in
            state.withChild("lrm") { lrm in
                lrm.withChild("lrm_resources") { list in
                    for index in list.children.indices where list.children[index].id.map(isMeant) ?? false {
                        body(&list.children[index])
                    }
                }
            }
        }
    }

    /// Returns the names under which the action's resource can appear in a node's history.
    func names(_ action: TransitionGraph.Action) -> Set<String> {
        Set([action.resource?.id, action.resource?.longID].compactMap { $0 })
    }
}
