import Agents
import Basics
import CIB
import CIBReading
import Executor
import XMLTree

// Keeps what the next daemon needs apart from the inventory: this node's transient attributes, and the deleted resources.
extension ResourceManagerNode {
    /// Takes over what the previous daemon has left in the journal, if it has crashed or its resources may still be running.
    mutating func inheritMemories() {
        func element(_ memory: JournalNote.Memory) -> XMLElement? {
            settings.memories[memory].flatMap { try? XMLElement(parsing: $0) }
        }
        membership.crash = CrashRecovery(settings)
        let followsCrash = settings.crashReport != nil
        guard followsCrash || !operations.resourcesThatMayRun.isEmpty else {
            for memory in [JournalNote.Memory.attributes, .deletedResources] where settings.memories[memory] != nil {
                emit(.noteInJournal(.remember(memory, "")))
            }
            return
        }
        if let deleted = element(.deletedResources) { configuration.deleted = DeletedResources(deleted) }
        guard
            let inherited = element(.attributes).map({ InheritedAttributes($0, after: followsCrash ? .crash : .exit) })
        else { return }
        attributes.inherit(inherited, of: settings.node)
        membership.joining.inherit(inherited.state(of: NamedNode(id: settings.node, name: settings.nodeName)))
    }

    /// A node that is alone has no member to fence it, and nodes that have all crashed must not fence each other.
    var interruptionPolicy: InterruptionPolicy {
        guard configuration.options.isFencingEnabled, settings.nodes.count > 1 else { return .trust }
        let waits = membership.members.count < 2 || settings.crashReport != nil && membership.haveAllCrashed
        // The DC allows an action `cluster-delay` beyond its timeout.
        return waits ? .wait(round: max(.seconds(1), configuration.options.clusterDelay / 2)) : .fail
    }

    /// Routes the steps of `CrashRecovery` that follow a membership change.
    mutating func recoverFromCrash() {
        perform(membership.crash.membershipSettled(in: cluster))
        let down = CrashRecovery.downNodes(hellos: membership.hellos, in: cluster)
        guard !down.isEmpty else { return }
        report(.info, "continuing without \(down.map(\.name).joined(separator: ", ")), as before the crash")
        for node in down {
            fencing.recallAsDown(node.name)
            membership.nodeWasFenced(node.id)
        }
        tellReplica(.othersAreDown(isOnlyCIB))
        if isSettledDC { change(down.flatMap(NodeStates.departed), for: .verdict) }
        quorum.endInitialWait()
        if quorum.view?.isOnlyWaitingForAll == true { emit(.messaging(.cancelWaitForAll)) }
    }

    /// Writes this node's transient attributes to the journal if they have changed, and the CIB has all of them.
    mutating func rememberAttributes() {
        guard let state = document.nodeState(of: settings.node), state.join == .member,
            state.incarnation ?? lifecycle.incarnation == lifecycle.incarnation,
            !membership.joining.owesReport, let changed = attributes.inheritanceIfChanged(state, of: settings.node)
        else { return }
        emit(.noteInJournal(.remember(.attributes, changed.element.compact())))
    }

    mutating func updateDeletedResources(_ change: (inout DeletedResources) -> Void) {
        var changed = configuration.deleted
        change(&changed)
        guard changed != configuration.deleted else { return }
        configuration.deleted = changed
        emit(.noteInJournal(.remember(.deletedResources, changed.isEmpty ? "" : changed.element.compact())))
    }

    /// Tells the members what this node remembers. It may be the only one that has seen those definitions.
    mutating func shareDeletedResources() {
        if !configuration.deleted.isEmpty { send(.deletedResources(configuration.deleted.element)) }
    }

    /// Forgets the deleted resources that no node is known to run. Call this only while the cluster is idle.
    mutating func forgetStoppedResources() {
        guard !configuration.deleted.isEmpty else { return }
        let recorded = document.recordedNodes.flatMap(\.resources)
        let needed = Set(
            (recorded.compactMap(\.id) + operations.resourcesThatMayRun).map(baseName)
                + recorded.map { DeletedResources.name(of: $0.element) })
        updateDeletedResources { $0.forget { !needed.contains($0) } }
    }
}
