internal import APIMessages
internal import AccessControl
import Agents
import Basics
import CIB
import CIBReading
import Fencing
import XMLTree

/// Serves the requests of this node's clients, and tracks those that are still waiting for an answer.
struct ClientRequests: Sendable {
    /// A client that is waiting for the CIB to change from `version`.
    struct Watch: Sendable {
        var id: RequestID
        var client: ClientIdentity
        var version: CIBVersion
    }

    private var watches: [Watch] = []
    /// The client requests that are waiting for a cluster message, keyed by the number in that message. Each client
    /// gets its response once the message has been delivered to the members.
    private var messages: [UInt64: RequestID] = [:]
    private var lastMessage: UInt64 = 0
    private var fencings: [(id: FencingRequest.ID, client: RequestID)] = []
    private var lastFencing: UInt64 = 0
    private var lastLoggedRefusal: Instant?
    /// The pending changes that must be answered with an error unless they are durable.
    private var strictChanges: Set<RequestID> = []
    /// The requests of unprivileged clients, whose responses must be filtered.
    private var unanswered: [RequestID: (request: ClientRequest, subject: ACLSubject)] = [:]

    // MARK: - New requests

    mutating func serve(
        _ request: ClientRequest, id: RequestID, access: ClientAccess, attributes: NodeAttributes,
        fencing: ClusterFencing
    ) -> [ComponentEffect] {
        if access.isRestricted, !access.client.hasGroups { return [.respond(id, .groupsRequired)] }
        let request = request.spellingNodeNames(as: access.cluster.configuredName)
        do {
            try access.permit(request, attributes: attributes)
            if let subject = access.client.subject { unanswered[id] = (request, subject) }
            return try execute(request, id: id, access: access, attributes: attributes, fencing: fencing)
        } catch {
            // A user who may write nothing must leave no trace.
            let lines = access.mayWrite ? logRefusal(of: request, error, in: access.cluster) : []
            return lines + [.respond(id, .refused(error))]
        }
    }

    /// Pacemaker's `attrd_updater` does not wait for a response, so only the log can tell. At most one line a minute keeps
    /// a user from flooding it.
    private mutating func logRefusal(of request: ClientRequest, _ failure: ClientFailure, in cluster: ClusterView)
        -> [ComponentEffect]
    {
        guard case .setAttribute(let change) = request, failure.code == .forbidden,
            lastLoggedRefusal.map({ cluster.now - $0 >= .seconds(60) }) ?? true
        else { return [] }
        lastLoggedRefusal = cluster.now
        return [
            .log(.warning, printable("the attribute \(change.name.prefix(80)) was not changed: \(failure.message)"))
        ]
    }

    private mutating func execute(
        _ request: ClientRequest, id: RequestID, access: ClientAccess, attributes: NodeAttributes,
        fencing: ClusterFencing
    ) throws(ClientFailure) -> [ComponentEffect] {
        let cluster = access.cluster
        let done = ComponentEffect.respond(id, .done)
        switch request {
        case .status: return [.respondWithStatus(id)]
        case .network: return [.respondWithNetwork(id)]
        case .followEvents, .checkSize: return [done]
        case .queryCIB(let xpath): return [.respond(id, .elements(try access.elements(at: xpath)))]
        case .awaitCIB(let version):
            let current = cluster.document.version
            if version != current { return [.respond(id, .document(try access.policy.visibleCIB(), current))] }
            watches.append(Watch(id: id, client: access.client, version: version))
            return []
        case .changeCIB(let operations, let version):
            try cluster.requireRunning()
            var change = access.change(operations, expecting: version, isFromClient: true)
            let changed = try access.dryRunBeforeSending(change)
            if let changed {
                // This node's next daemon would refuse such a CIB.
                do { try ConfigurationFormat.requireReadable(changed.configuration, of: "the new configuration") } catch
                {
                    throw ClientFailure(.invalid, error.description)
                }
                if changed.configuration != cluster.document.configuration,
                    let problem = changed.oversizedSetting(since: cluster.document)
                {
                    throw ClientFailure(.invalid, problem.message)
                }
                try WatchdogFencingTimeout.check(changed, in: cluster)
                change.operations += try HoldingRules(cluster).check(changed)
            }
            try admit(changed, id: id, access: access)
            return [.changeForClient(change, id, request)]
        case .cleanup(let resource, let node):
            return try cleanUp(resource, on: node, onlyFailed: true, request, id: id, access: access)
        case .refresh(let resource, let node):
            return try cleanUp(resource, on: node, onlyFailed: false, request, id: id, access: access)
        case .reportFailure(let resource, let node):
            try cluster.requireMembership()
            return try InjectedFailure.effects(for: resource, on: node, in: cluster) + [done]
        case .reloadService(let resource, let name):
            try cluster.requireMembership()
            let node = try cluster.requireMember(name)
            let key = ServiceReload.key(of: awaitMessage(for: id), in: cluster)
            return [.send(.reloadService(ServiceReload(resource: resource, node: node, key: key)))]
        case .runTask(let task, let name):
            try cluster.requireMembership()
            return [.runTask(task, try cluster.requireMember(name), id)]
        case .attributes:
            let root = try access.policy.visibleCIB(nodeStates: attributes.elements(in: cluster.document))
            return [.respond(id, .elements(root.child("status")?.children ?? []))]
        case .setAttribute(let change): return try setAttribute(change, id: id, access: access, attributes: attributes)
        case .setSecret(let resource, let parameter, let value):
            try cluster.requireMembership()
            let secret = Secret(resource: resource, parameter: parameter, value: value, changed: cluster.wallTime)
            guard secret.isWellFormed else {
                throw ClientFailure(.invalid, "cannot store \(secret): resource and parameter must be valid file names")
            }
            if let problem = value.flatMap(Secret.problem(withValue:)) {
                throw ClientFailure(.invalid, "\(secret) \(problem)")
            }
            return [.send(.secret(secret, number: awaitMessage(for: id)))]
        case .shareSecrets:
            try cluster.requireMembership()
            return [.emit(.readSecrets), done]
        case .changeFiles(let change):
            try cluster.requireMembership()
            return [.changeFiles(change, id)]
        case .fencingConfiguration, .fenceDevices:
            var root = try access.policy.visibleCIB()
            if !access.isRestricted { root.withChild("configuration") { $0 = fencing.registered.added(to: $0) } }
            guard request == .fenceDevices else { return [.respond(id, .elements([root]))] }
            let reader = ConfigurationReader(root.child("configuration") ?? root)
            return [.respond(id, .elements(reader.primitives { $0["class"] == "stonith" }.map(\.element)))]
        case .registerFencing(let element):
            try cluster.requireMembership()
            guard RegisteredFencing.accepts(element) else {
                throw ClientFailure(
                    .invalid, "expected a fence device with an id, or a fencing level with a target and index 1 to 9")
            }
            guard fencing.registered.hasRoom(for: element) else {
                throw ClientFailure(
                    .invalid, "registered fence devices and levels would exceed \(RegisteredFencing.limits)")
            }
            return [.send(.fencingRegistered(element, number: awaitMessage(for: id)))]
        case .fence(let node, let action, let isFencingTest, let timeout, let delay):
            try cluster.requireMembership()
            // A device may be able to fence a host that is not a cluster node, but no ACL can grant that.
            if access.policy.rules != nil || fencing.fencer.devices(thatCanFence: node).isEmpty {
                try cluster.requireNode(node)
            }
            let request = awaitFencing(
                of: node, action, purpose: isFencingTest ? .trial : .order, timeout: timeout, delay: delay, id, access)
            return [.orderFencing(request)]
        case .confirmFenced(let node):
            try cluster.requireMembership()
            try cluster.requireNode(node)
            guard !cluster.isMember(named: node) else {
                throw ClientFailure(.invalid, "node \"\(node)\" is a member of the cluster, so it is not down")
            }
            let request = awaitFencing(of: node, .off, purpose: .order, timeout: nil, delay: nil, id, access)
            return [.send(fencing.message(requesting: request, isConfirmation: true, in: cluster))]
        case .checkDevice(let device, let target, let member):
            try cluster.requireMembership()
            try cluster.requireNode(target)
            guard cluster.isMember(named: member) else {
                throw ClientFailure(.notFound, "node \"\(member)\" is not a member of the cluster")
            }
            let check = DeviceCheck(
                device: device, target: target, executor: member, origin: cluster.settings.nodeName,
                number: awaitMessage(for: id))
            return [.send(.deviceCheckRequested(check))]
        case .fencingHistory:
            // An operation that turned out to be unnecessary is neither a success nor a failure.
            let outcomes = fencing.fencer.history.filter { !$0.wasAlreadyDown && $0.result != .spared }
            return [.respond(id, .fencingHistory(outcomes))]
        case .forgetFencing(let node):
            try cluster.requireMembership()
            return [.send(.fencingForgotten(target: node)), done]
        case .shutDown, .shutDownLast: return [done, .beginShutdown(leavesLast: request == .shutDownLast)]
        }
    }

    private mutating func setAttribute(
        _ change: NodeAttributeChange, id: RequestID, access: ClientAccess, attributes: NodeAttributes
    ) throws(ClientFailure) -> [ComponentEffect] {
        let cluster = access.cluster
        let isStored = attributes.isStored(change, in: cluster.document)
        if change.part == .refresh {
            guard isStored else { return [.respond(id, .done)] }
            try cluster.requireRunning()
            let order = AttributeUpdate(node: cluster.settings.node, change: change, number: awaitMessage(for: id))
            return [.send(.attribute(order))]
        }
        if change.isForUnknownNode(in: cluster) {
            try cluster.requireRunning()
            let note = AttributeNotes.Note(node: change.node, name: change.name, value: change.value)
            guard attributes.notes.hasRoom(for: note) else {
                throw ClientFailure(.invalid, "attributes of unknown nodes would exceed \(AttributeNotes.limits)")
            }
            return [.send(.attributeNoted(note, number: awaitMessage(for: id)))]
        }
        let owner = try cluster.requireNode(change.node)
        let edits = NodeAttributeEdits(document: cluster.document)
        var order = AttributeUpdate(node: cluster.node(named: change.node), change: change, number: 0)
        if isStored, let node = order.owner(in: cluster.document) {
            try edits.check(change, node: node)
            try attributes.store.checkRoom(for: change, node: node)
            try cluster.requireRunning()
            order.number = awaitMessage(for: id)
            return [.send(.attribute(order))]
        }
        let update = access.change(
            try edits.operations(for: change, node: owner) + edits.noteOfDeletion(change, node: owner))
        try cluster.requireRunning()
        // Skip the dry run for an unrestricted user's transient attributes: agents set them frequently, and the checks
        // above are sufficient.
        if change.lifetime == .forever {
            try admit(try access.dryRunBeforeSending(update), id: id, access: access)
        } else if update.subject != nil {
            try access.dryRunBeforeSending(update)
        }
        let submit = ComponentEffect.changeForClient(update, id, .setAttribute(change))
        guard change.isRemoval else { return [submit] }
        return [.send(.attributeNoted(.init(node: owner.stateID, name: change.name, value: nil), number: 0)), submit]
    }

    /// Applies the `DurabilityRule`. It must be the last check before a change is submitted.
    private mutating func admit(_ changed: CIBDocument?, id: RequestID, access: ClientAccess) throws(ClientFailure) {
        if try access.durability.admit(changed, insteadOf: access.cluster.document, from: access.client) {
            strictChanges.insert(id)
        }
    }

    private func cleanUp(
        _ resource: String?, on node: String?, onlyFailed: Bool, _ request: ClientRequest, id: RequestID,
        access: ClientAccess
    ) throws(ClientFailure) -> [ComponentEffect] {
        try access.cluster.requireMembership()
        let cleanup = ResourceCleanup(
            document: access.cluster.document, onlyFailed: onlyFailed,
            willReprobe: access.cluster.options.probesAtStartup)
        let rules = HoldingRules(access.cluster)
        var refusal: NodeStatus.UnreleasedWork?
        let places = try cleanup.places(resource: resource, node: node).filter { place in
            guard rules.isLeftRunning(place.resource, on: place.node) else { return true }
            if let node { refusal = rules.unreleasedWork(of: node) }
            return false
        }
        if let refusal {
            throw ClientFailure(
                .unavailable, "cannot clear the history: \(refusal.problem). \(refusal.remedy(programName: "crm"))")
        }
        guard !places.isEmpty else { return [.respond(id, .done)] }
        let change = access.change(places.flatMap { cleanup.changes(for: $0) })
        // The executors must not drop their state if the ACLs then keep the history in the CIB.
        if change.subject != nil { try access.dryRun(change) }
        return [.changeForClient(change, id, request)]
            + places.map { .send(.forget(resource: $0.resource, node: $0.node)) }
    }

    // MARK: - Waiting requests

    /// Returns what the client may see of a response, by the ACLs that are in effect now.
    mutating func filter(_ response: ClientResponse, to id: RequestID, in document: CIBDocument) -> ClientResponse {
        guard let (request, subject) = unanswered.removeValue(forKey: id) else { return response }
        return AccessPolicy(for: subject, in: document).filter(response, to: request)
    }

    var hasWatches: Bool { !watches.isEmpty }

    /// Removes and returns the clients that were waiting for a CIB change and can now be answered.
    ///
    /// - Parameter version: The current CIB version. Clients that have already seen this version keep waiting.
    mutating func removeWatches(ifNot version: CIBVersion) -> [Watch] {
        let due = watches.filter { $0.version != version }
        if !due.isEmpty { watches.removeAll { $0.version != version } }
        return due
    }

    /// Makes a client request wait until a cluster message has been delivered. Returns the number to put in that
    /// message, which identifies the request when the message arrives.
    private mutating func awaitMessage(for client: RequestID) -> UInt64 {
        lastMessage += 1
        messages[lastMessage] = client
        return lastMessage
    }

    mutating func removeClient(awaiting number: UInt64) -> RequestID? { messages.removeValue(forKey: number) }

    /// Sends the response to the client request that was waiting for the cluster message with this number. Does nothing
    /// if no request is waiting.
    ///
    /// - Parameter failure: The error text for the client, or `nil` for success.
    mutating func complete(_ number: UInt64, failure: String? = nil) -> [ComponentEffect] {
        guard let client = removeClient(awaiting: number) else { return [] }
        return [.respond(client, failure.map { .refused(ClientFailure(.failed, $0)) } ?? .done)]
    }

    /// Creates a fencing request, and records that `client` is to be answered with its result.
    private mutating func awaitFencing(
        of target: String, _ action: FencingAction, purpose: FencingRequest.Purpose, timeout: Duration?,
        delay: Duration?, _ client: RequestID, _ access: ClientAccess
    ) -> FencingRequest {
        let cluster = access.cluster
        lastFencing += 1
        let id = FencingRequest.ID("\(cluster.settings.nodeName).\(cluster.incarnation).\(lastFencing)")
        fencings.append((id, client))
        return FencingRequest(
            id: id, target: target, purpose: purpose, action: action,
            timeout: timeout ?? cluster.options.fencingTimeout,
            delay: delay, origin: cluster.settings.nodeName, client: access.client.user)
    }

    mutating func fencingConcluded(_ outcome: FencingOutcome) -> [ComponentEffect] {
        let clients = fencings.filter { outcome.requests.contains($0.id) }.map(\.client)
        fencings.removeAll { outcome.requests.contains($0.id) }
        let failure = ClientFailure(
            outcome.result == .noDevice || outcome.lackedDevice ? .notFound : .failed,
            "fencing of \(outcome.target) failed: \(outcome.result)")
        return clients.map { .respond($0, outcome.result == .succeeded ? .done : .refused(failure)) }
    }

    /// Returns the effects that send a client the outcome of its CIB change. If the change affected only the status
    /// section, they also request a new transition.
    mutating func answer(
        _ id: RequestID, _ request: ClientRequest, _ outcome: CIBOutcome, diskFailures: [DiskFailure]
    ) -> [ComponentEffect] {
        let isStrict = strictChanges.remove(id) != nil
        switch outcome {
        case .refused(let failure): return [.respond(id, .refused(ClientFailure(failure)))]
        case .done(let summary, let isDurable):
            let isStatusOnly = summary.changedStatus && !summary.changedConfiguration
            let failures = isStatusOnly ? [] : diskFailures
            let changed = ClientResponse.changed(summary.version, isDurable: isDurable, diskFailures: failures)
            if isStrict, !isStatusOnly, let risk = changed.risk {
                return [.respond(id, .refused(ClientFailure(.notDurable, risk.warning)))]
            }
            let response: ClientResponse =
                switch request {
                case .changeCIB: changed
                case .setAttribute(let change) where change.lifetime == .forever: changed
                default: .done
                }
            // The controller notices configuration changes by itself.
            guard isStatusOnly else { return [.respond(id, response)] }
            return [.send(.reconsider(reason: "a client changed the status section")), .respond(id, response)]
        }
    }
}

extension ClusterView {
    /// Throws if this node's resource manager has not started yet, or is in the last step of a shutdown (leaving its
    /// CPG group). A node that is still joining passes this check: it accepts changes and applies them once it has
    /// joined.
    fileprivate func requireRunning() throws(ClientFailure) {
        guard phase == .running || phase == .leaving else {
            throw ClientFailure(.unavailable, "this node has not started yet, or is leaving the cluster")
        }
    }

    fileprivate func requireMembership() throws(ClientFailure) {
        try requireRunning()
        guard !groupMembers.isEmpty else {
            throw ClientFailure(.unavailable, "this node is not in the cluster yet, or is leaving it; try again later")
        }
    }

    /// Returns the member with this name, provided that the membership is not changing.
    fileprivate func requireMember(_ name: String) throws(ClientFailure) -> NodeID {
        guard let node = node(named: name), isMember(node) else {
            throw ClientFailure(.notFound, "node \"\(name)\" is not a member of the cluster")
        }
        guard isSettled else { throw ClientFailure(.unavailable, "the cluster's membership is changing; try again") }
        return node
    }

    @discardableResult
    fileprivate func requireNode(_ name: String) throws(ClientFailure) -> NodeStateID {
        if let owner = stateOwner(named: name) { return owner }
        throw ClientFailure(.notFound, "there is no node \"\(name)\" in the cluster")
    }
}
