internal import APIMessages
import Agents
import CIB
import ClusterTypes
import Fencing
import XMLTree

/// Checks one client's request against the ACLs, without changing anything.
///
/// A CIB change is checked here by a dry run on the local CIB. Every member checks it again when it applies the change.
struct ClientAccess {
    let client: ClientIdentity
    let cluster: ClusterView
    let durability: DurabilityRule
    /// The client's ACLs, or `nil` if it is unrestricted.
    let rules: ACLPermissions?
    /// The user name and groups to attach to this client's CIB changes, so that every member can check the changes
    /// against the ACLs. `nil` if no check is needed.
    ///
    /// While this node is joining, the user is attached even if the local CIB has no ACLs, because the cluster's CIB
    /// may have some.
    private let subject: ACLSubject?
    /// Whether a dry run on the local CIB is reliable. That is the case if this node is synchronized with the cluster
    /// and has no CIB changes of its own pending.
    private let isCIBCurrent: Bool

    init(
        client: ClientIdentity, cluster: ClusterView, isSynchronized: Bool, hasPendingChanges: Bool,
        durability: DurabilityRule
    ) {
        self.durability = durability
        self.client = client
        self.cluster = cluster
        rules = client.subject.flatMap { ACLPermissions(in: cluster.document, for: $0) }
        subject = client.subject.flatMap { cluster.document.restrictsAccess || !isSynchronized ? $0 : nil }
        isCIBCurrent = isSynchronized && !hasPendingChanges
    }

    /// Throws if the client's ACLs do not permit the request.
    ///
    /// Fencing or stopping a node requires write access to its `node_state`. Subscribing to cluster events requires
    /// read access to all nodes and resources in the status section, because an event can mention any of them.
    func permit(_ request: ClientRequest, attributes: NodeAttributes) throws(ClientFailure) {
        guard let rules else { return }
        do { try rules.require(request.leastAccess) } catch { throw ClientFailure(error) }
        let permission: Bool
        switch request {
        case .checkSize(let bytes):
            guard bytes > RequestLimits.smallRequest else { return }
            do { try rules.require(.write) } catch { throw ClientFailure(error) }
            return try RequestLimits.check(
                "a request from a user restricted by ACLs", bytes: bytes, limit: RequestLimits.restrictedRequest)
        case .queryCIB, .awaitCIB, .changeCIB, .setSecret, .shareSecrets, .changeFiles, .fencingConfiguration,
            .registerFencing, .runTask:
            return
        case .setAttribute(let change):
            try RequestLimits.check(request)
            let isForUnknownNode = change.isForUnknownNode(in: cluster)
            // An attribute that is kept outside the CIB has no element there for the ACLs to match.
            guard attributes.isStored(change, in: cluster.document) || isForUnknownNode else {
                // All members remember a deletion, even of an attribute that does not exist.
                if change.isRemoval, change.part != .refresh { try dryRunRemoval(change) }
                return
            }
            let states = try states(rules)
            permission = isForUnknownNode ? states.section == .write : states[change.node] == .write
            if permission { try dryRun(change) }
        case .status, .network, .attributes, .fencingHistory, .cleanup, .refresh:
            _ = try states(rules)
            return
        case .followEvents: permission = try states(rules).hidesNothing
        case .reportFailure(let resource, let node), .reloadService(let resource, let node):
            let states = try states(rules)
            permission = states[node] == .write && !states.hiddenResources.contains(resource)
        case .fence(let node, _, _, _, _), .confirmFenced(let node), .checkDevice(_, let node, _):
            permission = try states(rules)[node] == .write
        case .forgetFencing(let node):
            let states = try states(rules)
            permission = node.map { states[$0] } ?? states.section == .write
        case .shutDown, .shutDownLast: permission = try states(rules)[cluster.settings.nodeName] == .write
        }
        if permission { return }
        throw ClientFailure(
            .forbidden,
            "the access rules do not permit user \"\(client.user)\" to do this: it needs "
                + (request == .followEvents
                    ? "kind=\"read\" for all nodes and resources in the status section"
                    : "kind=\"write\" for the node's node_state"))
    }

    /// Throws unless the client runs as root or hacluster.
    ///
    /// - Parameter action: Completes the error message "only root and hacluster may …", for example "manage secrets".
    func requirePrivilege(to action: String) throws(ClientFailure) {
        guard client.subject != nil else { return }
        throw ClientFailure(.forbidden, "only root and hacluster may \(action), not user \"\(client.user)\"")
    }

    /// Throws unless the client may run a task on a node. Reading a log requires read access to the node, and to the
    /// configuration and history of the resources.
    func permit(_ task: NodeTask, on node: String) throws(ClientFailure) {
        if task.kind == .notify { return try requirePrivilege(to: "test notifications") }
        guard [.log, .readiness, .inspect, .unit].contains(task.kind) else {
            return try requirePrivilege(to: "read or write the files of a node")
        }
        guard let rules else { return }
        guard task.kind == .log else {
            throw ClientFailure(
                .forbidden, "user \"\(client.user)\" is restricted by ACLs, and may not examine or prepare nodes")
        }
        let states = try states(rules)
        var readable: Set<String> = []
        try visibleCIB().child("configuration")?.child("resources")?.forEachDescendant {
            // Of an element that is hidden but has visible children, only the ID is left.
            if $0.name == "primitive", $0["type"] ?? $0["template"] != nil, let id = $0.id { readable.insert(id) }
        }
        readable.subtract(states.hiddenResources.map(baseName))
        guard states[node] == .none || !task.arguments.allSatisfy(readable.contains) else { return }
        throw ClientFailure(
            .forbidden, "the access rules do not permit user \"\(client.user)\" to read this log on \(node)")
    }

    // MARK: - Reading

    /// Returns the client's access to each node's state, or `nil` if it is unrestricted.
    func nodeStates() throws(ClientFailure) -> NodeStateAccess? {
        guard let rules else { return nil }
        return try states(rules)
    }

    private func states(_ rules: ACLPermissions) throws(ClientFailure) -> NodeStateAccess {
        do { return try rules.accessToStates(in: cluster.document) } catch { throw ClientFailure(error) }
    }

    /// Returns the part of the CIB that the client may read.
    func visibleCIB() throws(ClientFailure) -> XMLElement {
        let root = cluster.document.root
        do throws(CIBFailure) { return try rules?.visiblePart(of: root) ?? root } catch { throw ClientFailure(error) }
    }

    /// Returns the CIB elements that match an XPath expression, leaving out whatever the client's ACLs hide. If `xpath`
    /// is `nil`, returns the whole part of the CIB that the client may read.
    func elements(at xpath: String?) throws(ClientFailure) -> [XMLElement] {
        let root = try visibleCIB()
        guard let xpath else { return [root] }
        do throws(CIBFailure) {
            let budget = rules == nil ? .unlimited : WorkBudget(forRequestOn: root, isRestricted: true)
            let matches = try root.query(xpath: xpath, budget: budget)
            if rules != nil { try CIBLimits.checkQueryResultSize(matches, from: root) }
            return matches
        } catch { throw ClientFailure(error) }
    }

    func visible(_ history: [FencingOutcome]) throws(ClientFailure) -> [FencingOutcome] {
        guard let states = try nodeStates() else { return history }
        return history.filter { states[$0.target] > .none }
    }

    func visible(nodeStates: [XMLElement]) throws(ClientFailure) -> [XMLElement] {
        guard let rules else { return nodeStates }
        var root = cluster.document.root
        root.withChild("status") { $0.children = nodeStates }
        do { return try rules.visiblePart(of: root).child("status")?.children ?? [] } catch {
            throw ClientFailure(error)
        }
    }

    // MARK: - Writing

    /// Wraps CIB operations in a `CIBChange` that names this client as its origin and is subject to the client's ACLs.
    func change(_ operations: [CIBOperation], expecting version: CIBVersion? = nil, isFromClient: Bool = false)
        -> CIBChange
    {
        let program = String(decoding: client.client.utf8.prefix(RequestLimits.clientName), as: UTF8.self)
        let origin = CIBOrigin(
            node: cluster.settings.nodeName, client: program.isEmpty ? "client" : program, user: client.user,
            seconds: cluster.wallTime.seconds)
        return CIBChange(
            operations, expectedVersion: version, isFromClient: isFromClient, subject: subject, origin: origin)
    }

    /// Checks whether the client may set an attribute that is stored outside the CIB, such as a private one. ACLs can
    /// match only CIB elements, so the check simulates writing the attribute to the CIB.
    private func dryRun(_ attribute: NodeAttributeChange) throws(ClientFailure) {
        let wanted = attribute.value ?? ""
        // Writing an unchanged value needs no permission but may still change the store, so a second value is tried.
        for value in [wanted, wanted + "0"] {
            let edits = NodeAttributeEdits(document: cluster.document)
            let operations =
                cluster.stateOwner(named: attribute.node).map {
                    edits.transient(attribute.name, value, of: $0, inSet: attribute.set)
                } ?? [.transientAttribute(attribute.name, value, ofNode: attribute.node)]
            try dryRun(change(operations))
        }
    }

    /// Checks that the client may delete a transient attribute. Deleting an attribute that is not in the CIB touches no
    /// element, so the ACLs would never forbid it. In that case, the client needs permission to set the attribute
    /// instead.
    private func dryRunRemoval(_ change: NodeAttributeChange) throws(ClientFailure) {
        guard let owner = cluster.stateOwner(named: change.node), let state = cluster.document.nodeState(of: owner)
        else { return }
        var isPresent = false
        state.child("transient_attributes")?.forEachDescendant { if $0["name"] == change.name { isPresent = true } }
        if !isPresent { try dryRun(change) }
    }

    /// Applies a change to a copy of the local CIB and returns the copy. Throws if the change would be rejected. Call
    /// this before doing anything for a request that has side effects outside the CIB.
    @discardableResult
    func dryRun(_ change: CIBChange) throws(ClientFailure) -> CIBDocument {
        do { return try cluster.document.rehearse(change) } catch { throw ClientFailure(error) }
    }

    /// Tries a change on the local CIB, and throws if it is invalid, so that it is not sent to the other members.
    ///
    /// While this node is joining or has changes pending, the local CIB may differ from the one that the change will be
    /// applied to. An unrestricted client's change is then sent even if the dry run fails, unless it is malformed or
    /// exceeds a limit.
    ///
    /// - Returns: The CIB with the change applied, or `nil` if the dry run failed and the change is to be sent anyway.
    @discardableResult
    func dryRunBeforeSending(_ change: CIBChange) throws(ClientFailure) -> CIBDocument? {
        do { return try dryRun(change) } catch {
            let isRestricted = change.subject != nil && cluster.document.restrictsAccess
            if isCIBCurrent || isRestricted || error.cause == .malformed { throw error }
            return nil
        }
    }
}

extension ClientRequest {
    /// The minimum access level (read or write) for this type of request. A user who has that level nowhere in the CIB
    /// is rejected without further checks.
    fileprivate var leastAccess: AccessLevel {
        switch self {
        case .status, .network, .followEvents, .checkSize, .fencingHistory, .queryCIB, .fencingConfiguration, .awaitCIB,
            .attributes, .runTask:
            .read
        case .registerFencing, .changeCIB, .cleanup, .refresh, .reportFailure, .reloadService, .setAttribute,
            .setSecret, .shareSecrets,
            .changeFiles, .fence, .checkDevice, .forgetFencing, .confirmFenced, .shutDown, .shutDownLast:
            .write
        }
    }
}
