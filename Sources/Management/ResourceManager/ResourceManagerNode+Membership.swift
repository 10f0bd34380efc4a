internal import APIMessages
import CIB
import ClusterTypes
import Executor
import Fencing
import XMLTree

// Who is in the cluster, and what the designated controller writes about it.
extension ResourceManagerNode {
    mutating func perform(_ effect: Roster.Effect) {
        switch effect {
        case .say(var hello):
            hello.name = settings.nodeName
            hello.processors = UInt16(clamping: settings.processors)
            hello.startsInStandby = settings.startsInStandby
            hello.attributes = heldAttributes.entries(of: settings.node)
            hello.notes = attributeNotes.all
            hello.registered = registeredFencing.elements
            let present = Set(groupMembers.map { name(of: $0.node) })
            hello.fencing = unsettledFencing.tell(fencer.operations, absent: fencer.absent(except: present))
            let meetsOthers = groupMembers.contains { other in !roster.members.contains { $0.node == other.node } }
            // Who tells what it knows makes up for a leader that knows nothing.
            if meetsOthers || !unwritten.joined.isEmpty {
                hello.history = ownHistory.tell(from: document, node: settings.node)
            }
            send(.hello(hello))
        case .established(let establishment):
            heldAttributes.established()
            unsettledFencing.learn(roster.fencingAccounts)
            unsettled.add(establishment)
            unwritten.add(establishment)
            for node in establishment.lost {
                let isInterrupted = inFlight.entries.contains { $0.node == node }
                if isInterrupted, !establishment.joined.contains(node) { unwritten.interrupted.append(node) }
                inFlight.removeAll(on: node)
            }
            forgetReturned(establishment)
            if let arrival = newcomer?.node, establishment.joined.contains(arrival) { newcomer = nil }
            announcement = nil
            // Who was away may have missed a change, or have the latest.
            if !establishment.joined.isEmpty { emit(.readSecrets) }
            for node in establishment.lost { advanceFileChange { $0.lost(node) } }
            settleMembership()
        }
    }

    /// A member that left the group and came back before the others knew each other was never lost, but orders may have gone
    /// past it: nothing is in flight there any more, and it is probed anew.
    private mutating func forgetReturned(_ establishment: Roster.Establishment) {
        let changed = establishment.lost + establishment.joined + [settings.node]
        for member in roster.members where parted.contains(member.node) && !changed.contains(member.node) {
            inFlight.removeAll(on: member.node)
            if !unwritten.joined.contains(member.node) { unwritten.joined.append(member.node) }
        }
        parted = []
    }

    /// Whether nobody beside the members can act for the cluster.
    var othersAreOff: Bool { nodesKnownOff.areAll(of: settings.nodes, except: groupMembers) }

    /// Whether the members know each other and hold the same document.
    var isSettled: Bool { roster.isEstablished && replica.isSynchronised }

    /// Whether this node is designated controller of such members.
    var isSettledController: Bool { isSettled && roster.controller == settings.node }

    /// Acts on a new membership once the members know each other and their documents are equal.
    mutating func settleMembership() {
        guard isSettled else { return }
        noteServing()
        roster.chooseController(among: replica.holders)
        guard let controller = roster.controller else { return }
        let changes = unsettled
        unsettled = UnsettledMembership()
        let names = roster.members.map { name(of: $0.node) }
        unsettled.formerController = controller
        unsettled.formerMembers = names
        defer { attributeNotes.settle(members: roster.members.map { .init(id: $0.node, name: name(of: $0.node)) }) }
        publishMembership(changes, names: names, controller: controller)
        settleFencing(controller: controller)
        if phase == .leaving { markShutdown() }
        settleAttributes()
        guard controller == settings.node else {
            // The controller may go before it has written down who joined, and a node that is back would keep the history of
            // its last life.
            unwritten = UnsettledMembership(
                joined: unwritten.joined, interrupted: unwritten.interrupted, formerController: controller)
            control(.deactivated)
            if startWait == .armed {
                emit(.cancel(.startWait))
                startWait = .pending
            }
            return
        }
        act()
    }

    /// Begins to act as designated controller, unless nodes that may be starting are still waited for.
    ///
    /// While it waits it writes nothing either: a node that restarted alone would make its copy of the document newer
    /// than that of the cluster it is about to join.
    mutating func act() {
        guard isSettledController, phase != .departing else { return }
        let isComplete = settings.nodes.allSatisfy { node in roster.members.contains { $0.node == node.id } }
        switch startWait {
        case .over: break
        case .pending where isComplete, .armed where isComplete:
            startWait = .over
            emit(.cancel(.startWait))
        case .pending:
            startWait = .armed
            emit(.arm(.startWait, after: options.startWait ?? settings.startWait))
            return
        case .armed: return
        }
        let changes = unwritten
        // The verdict on those who were interrupted may have to be written again.
        unwritten = UnsettledMembership(interrupted: changes.interrupted, formerController: settings.node)
        // A schedule waits for what is written of the members, and so sees the names that come before it.
        change(document.corrections(of: settings.nodes))
        writeMembers(changes)
        writeAbsent()
        recordAttributes(renewed: changes.documentWasReplaced ? roster.members.map(\.node) : changes.joined)
        correctStandingFacts()
        if controller.isActive {
            control(.reconsider(reason: "the membership changed", isUrgent: true))
        } else {
            control(.activated(transitionUUID: transitionUUID))
        }
    }

    private mutating func publishMembership(_ changes: UnsettledMembership, names: [String], controller: NodeID) {
        for node in changes.lost {
            let isClean = document.nodeState(of: node)?["expected"] == "down"
            publish(isClean ? .nodeLeft(node: name(of: node)) : .nodeLost(node: name(of: node)))
            report(isClean ? .info : .warning, "node \(name(of: node)) \(isClean ? "left the cluster" : "was lost")")
            alert(of: .membership(configured(node), isMember: false))
        }
        for node in changes.joined {
            publish(.nodeJoined(node: name(of: node)))
            // Who has just come has nothing to tell of those that were there before.
            if !changes.formerMembers.isEmpty { alert(of: .membership(configured(node), isMember: true)) }
        }
        if names != changes.formerMembers { publish(.membershipChanged(members: names)) }
        if changes.formerController != controller {
            publish(.controllerChanged(node: name(of: controller)))
            report(.info, "\(name(of: controller)) is the designated controller")
        }
    }

    private mutating func writeMembers(_ changes: UnsettledMembership) {
        let isNew = changes.formerController != settings.node
        var operations: [CIBOperation] = []
        for member in roster.members {
            // A controller that died may not have written who joined before.
            let isUnknown = isNew && document.nodeState(of: member.node)?["crmd"] != "online"
            guard changes.joined.contains(member.node) || changes.documentWasReplaced || isUnknown else { continue }
            let reserved = options.locksAtShutdown ? document.reservedResources(of: member.node) : []
            let told = roster.history(of: member.node)
            operations += NodeStates.member(
                configured(member.node), told: told, reserved: reserved, origin: "member_joined")
            if let isStandby = startStates.removeValue(forKey: member.node) {
                let change = NodeAttributeChange(
                    node: name(of: member.node), name: "standby", value: isStandby ? "on" : "off", lifetime: .forever)
                operations.append(
                    NodeAttributeEdits(document: document).permanent(change, id: member.node.description))
            }
        }
        change(operations, for: .controller)
    }

    private mutating func writeAbsent() {
        let ended = nodesEndedUnwritten
        var operations = shutdownRetractions + ended.flatMap { NodeStates.fenced(configured($0)) }
        for (id, state) in absentMembers where !ended.contains(id) {
            let node = configured(id)
            // What was let go, and yet had something to do, may have left it half done.
            let isClean = state["expected"] == "down" && !unwritten.interrupted.contains(id)
            let edits = isClean ? NodeStates.departed(node) : NodeStates.lost(node)
            operations += edits
        }
        change(operations, for: .verdict)
    }

    /// The word that a node has joined may be held up until it has gone again, and the absent were judged.
    mutating func judgeLateMembers() {
        guard controller.isActive, isSettledController, !requests.awaitsControllerChanges, !absentMembers.isEmpty else {
            return
        }
        writeAbsent()
        control(.reconsider(reason: "the membership changed", isUrgent: true))
    }

    /// The nodes that are members by the document only, with their `node_state`.
    private var absentMembers: [(id: NodeID, state: XMLElement)] {
        document.status.children("node_state").compactMap { state in
            guard state["in_ccm"] == "true", state["remote_node"] != "true", let id = state.id.flatMap({ UInt32($0) }),
                !roster.members.contains(where: { $0.node.rawValue == id })
            else { return nil }
            return (NodeID(id), state)
        }
    }

    /// Takes back the wish to shut down of nodes that went before any controller wrote that they were there. With that mark the
    /// scheduler would take them for stopped cleanly and not fence them, although nobody has looked at what runs there.
    private var shutdownRetractions: [CIBOperation] {
        settings.nodes.filter { node in
            !roster.members.contains { $0.node == node.id }
                && document.nodeState(of: node.id)?["in_ccm"] != "true"
                && document.transientAttribute("shutdown", of: node.id) != nil
        }.map { NodeStates.removeAttribute("shutdown", of: $0.id) }
    }

    /// Nodes that were fenced, which the document does not say yet: the controller was lost, or was the one.
    private var nodesEndedUnwritten: [NodeID] {
        fencer.endedNodes.compactMap { node(named: $0) }.sorted().filter { node in
            let state = document.nodeState(of: node)
            return state?["expected"] != "down" || state?["in_ccm"] == "true" || state?.child("lrm") != nil
        }
    }

    /// Takes over a node list that was read again: new nodes are in the document at once, before they come.
    mutating func take(_ nodes: [NamedNode]) {
        let former = settings.nodes
        settings.nodes = nodes
        recallNames()
        guard settings.nodes != former else { return }
        let removed = former.filter { node in !nodes.contains { $0.id == node.id } }
        perform(replica.receive(.othersAreOff(othersAreOff)))
        report(.info, "the node list has changed: \(settings.nodes.map(\.name).joined(separator: ", "))")
        for node in removed
        where document.section(.nodes)?.children.contains(where: { $0.id == node.id.description }) == true {
            report(
                .info,
                "node \(node.name) is no longer configured; crm node delete \(node.name) makes the cluster forget it")
        }
        // Who begins to act as designated controller later does this then.
        if controller.isActive, isSettledController { change(document.corrections(of: settings.nodes)) }
    }

    mutating func correctStandingFacts() {
        let facts = StandingFacts(settings: settings, isQuorate: quorum?.isQuorate ?? false)
        change(facts.rootCorrections(of: document), for: .controller)
        // A schedule need not wait for these; their arrival asks for one.
        change(facts.propertyCorrections(of: document))
    }

    /// Names this controller's transitions: different at every start of a daemon, in the form of a UUID.
    private var transitionUUID: String {
        var generator = SeededGenerator(seed: incarnation ^ UInt64(settings.node.rawValue) << 32)
        let digits = [generator.next(), generator.next()].map { number in
            let text = String(number, radix: 16)
            return String(repeating: "0", count: 16 - text.count) + text
        }.joined()
        var parts: [Substring] = []
        var rest = Substring(digits)
        for length in [8, 4, 4, 4, 12] {
            parts.append(rest.prefix(length))
            rest = rest.dropFirst(length)
        }
        return parts.joined(separator: "-")
    }

    func name(of node: NodeID) -> String {
        if node == settings.node { return settings.nodeName }
        return settings.name(of: node) ?? document.section(.nodes)?.children.first { $0.id == node.description }?[
            "uname"]
            ?? node.description
    }

    private func configured(_ node: NodeID) -> NamedNode {
        NamedNode(id: node, name: name(of: node))
    }

    /// The node of a name, as corosync.conf or the document knows it.
    func node(named name: String) -> NodeID? {
        if NodeName(name).matches(settings.nodeName) { return settings.node }
        if let node = settings.node(named: name) { return node }
        let entry = document.section(.nodes)?.children.first { NodeName(name).matches($0["uname"]) }
        return entry?.id.flatMap { UInt32($0) }.map { NodeID($0) }
    }
}
