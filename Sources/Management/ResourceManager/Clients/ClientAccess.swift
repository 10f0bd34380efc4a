internal import APIMessages
internal import AccessControl
import Basics
import CIB
import CIBReading
import XMLTree

/// Applies the `AccessPolicy` to one client's request, without changing anything.
///
/// A CIB change is checked here by a dry run on the local CIB. Every member checks it again when it applies the change.
struct ClientAccess {
    let client: ClientIdentity
    let cluster: ClusterView
    let durability: DurabilityRule
    let policy: AccessPolicy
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
        policy = AccessPolicy(for: client.subject, in: cluster.document)
        subject = client.subject.flatMap { cluster.document.restrictsAccess || !isSynchronized ? $0 : nil }
        isCIBCurrent = isSynchronized && !hasPendingChanges
    }

    /// Whether ACLs apply to the client.
    var isRestricted: Bool { policy.rules != nil }

    /// Whether the client may write any part of the CIB.
    var mayWrite: Bool { policy.grants(.cib(.write)) }

    /// Throws if the policy does not permit the request, or if it exceeds a limit.
    func permit(_ request: ClientRequest, attributes: NodeAttributes) throws(ClientFailure) {
        try policy.require(Permission(for: request, localNode: cluster.settings.nodeName))
        try RequestLimits.check(request)
        guard isRestricted else { return }
        if case .setAttribute(let change) = request { try permitOutsideCIB(change, attributes) }
        if case .checkSize(let bytes) = request, bytes > RequestLimits.smallRequest {
            try policy.require(.cib(.write))
            try RequestLimits.check(
                "a request from a user restricted by ACLs", bytes: bytes, limit: RequestLimits.restrictedRequest)
        }
    }

    /// Checks what a change of an attribute does outside the CIB, where there is no element for the ACLs to match.
    private func permitOutsideCIB(_ change: NodeAttributeChange, _ attributes: NodeAttributes) throws(ClientFailure) {
        if change.isForUnknownNode(in: cluster) {
            try policy.require(.control(of: nil))
        } else if !attributes.isStored(change, in: cluster.document) {
            // All members remember a deletion, even of an attribute that does not exist.
            if change.isRemoval, change.part != .refresh { try dryRunRemoval(change) }
            return
        } else if !attributes.store.changesOnlyValue(change) {
            // An attribute is private or dampened on all nodes or on none.
            try policy.require(.control(of: change.node))
        }
        if change.part != .refresh { try dryRun(change) }
    }

    // MARK: - Reading

    /// Returns the CIB elements that match an XPath expression, leaving out whatever the client's ACLs hide. If `xpath`
    /// is `nil`, returns the whole part of the CIB that the client may read.
    func elements(at xpath: String?) throws(ClientFailure) -> [XMLElement] {
        let root = try policy.visibleCIB()
        guard let xpath else { return [root] }
        do throws(CIBFailure) {
            let budget = !isRestricted ? .unlimited : WorkBudget(forRequestOn: root, isRestricted: true)
            let matches = try root.query(xpath: xpath, budget: budget)
            if isRestricted { try CIBLimits.checkQueryResultSize(matches, from: root) }
            return matches
        } catch { throw ClientFailure(error) }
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
        if !state.attributes.contains(named: change.name) { try dryRun(change) }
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
