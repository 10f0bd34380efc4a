internal import APIMessages
import CIB
import ClusterTypes
import Executor
import Fencing
import XMLTree

// What access rules leave of a client's requests. Changes of the CIB are rehearsed here, and checked again by every member at the
// same place of the agreed order.
extension ResourceManagerNode {
    /// The rules that a client must obey; `nil` when it may do everything.
    func rules(for client: ClientIdentity) -> AccessRules? {
        client.subject.flatMap { AccessRules(in: document, for: $0) }
    }

    /// Whose rules a change must obey. Where none are in force, members need not know who made it; but a node that is
    /// joining may yet receive a CIB that has some.
    func subject(of client: ClientIdentity) -> AccessSubject? {
        client.subject.flatMap { document.restrictsAccess || !replica.isSynchronised ? $0 : nil }
    }

    /// Refuses what the rules do not permit. Who may write a node's state may fence the node and stop it; who may read all nodes
    /// and resources in the section `status` hears what happens: the words of any event may name any of them.
    func permit(_ request: ClientRequest, for client: ClientIdentity, by rules: AccessRules) throws(ClientFailure) {
        do { try rules.require(request.leastAccess) } catch { throw ClientFailure(error) }
        let permission: Bool
        switch request {
        case .checkSize(let bytes):
            guard bytes > RequestLimits.smallRequest else { return }
            do { try rules.require(.write) } catch { throw ClientFailure(error) }
            return try RequestLimits.check(
                "the request of a user whom access rules restrict", bytes: bytes, limit: RequestLimits.restrictedRequest
            )
        case .queryCIB, .awaitCIB, .changeCIB, .setSecret, .shareSecrets, .changeFiles, .fencingConfiguration,
            .registerFencing:
            return
        case .setAttribute(let change):
            try RequestLimits.check(request)
            // An attribute that is held beside the document has no place of its own there.
            guard isHeld(change) || isForStranger(change) else {
                // All members remember a removal, even of an attribute that is not there.
                if isRemoval(change), change.part != .refresh { try rehearseRemoval(change, for: client) }
                return
            }
            let states = try states(rules)
            permission = isForStranger(change) ? states.section == .write : states[change.node] == .write
            if permission { try rehearse(change, for: client) }
        case .status, .attributes, .fencingHistory, .cleanup, .refresh:
            _ = try states(rules)
            return
        case .followEvents: permission = try states(rules).hidesNothing
        case .reportFailure(let resource, let node):
            let states = try states(rules)
            permission = states[node] == .write && !states.hiddenResources.contains(resource)
        case .fence(let node, _, _, _, _), .confirmFenced(let node), .checkDevice(_, let node, _):
            permission = try states(rules)[node] == .write
        case .forgetFencing(let node):
            let states = try states(rules)
            permission = node.map { states[$0] } ?? states.section == .write
        case .shutDown: permission = try states(rules)[settings.nodeName] == .write
        }
        if permission { return }
        throw ClientFailure(
            .forbidden,
            "the access rules do not permit user \"\(client.user)\" to do this: it needs "
                + (request == .followEvents
                    ? "kind=\"read\" for all nodes and resources in the section status"
                    : "kind=\"write\" for the node's node_state"))
    }

    private func states(_ rules: AccessRules) throws(ClientFailure) -> NodeStateAccess {
        do { return try rules.accessToStates(in: document) } catch { throw ClientFailure(error) }
    }

    // MARK: - What a client sees

    /// The whole CIB, or the elements of it that an expression selects.
    func elements(at xpath: String?, by rules: AccessRules?) throws(ClientFailure) -> [XMLElement] {
        do throws(CIBFailure) {
            let root = try rules?.visiblePart(of: document.root) ?? document.root
            guard let xpath else { return [root] }
            let budget = rules == nil ? .unlimited : WorkBudget(forRequestOn: root, isRestricted: true)
            let matches = try root.query(xpath: xpath, budget: budget)
            if rules != nil { try CIBLimits.checkAnswer(matches, from: root) }
            return matches
        } catch { throw ClientFailure(error) }
    }

    func status(by rules: AccessRules?) throws(ClientFailure) -> NodeStatus {
        guard let rules else { return status }
        let states = try states(rules)
        var status = status
        let hidden = Set(
            inFlight.entries.map(\.key).filter { states.hiddenResources.contains($0.resource) }.map(\.description))
        status.pendingActions.removeAll { states[$0.node] == .none || hidden.contains($0.operation) }
        status.fencing.removeAll { states[$0.target] == .none }
        status.diskFailures.removeAll { states[$0.node] == .none }
        return status
    }

    func fencingHistory(by rules: AccessRules?) throws(ClientFailure) -> [FencingOutcome] {
        let history = fencer.history.filter { !$0.isForegone }
        guard let rules else { return history }
        let states = try states(rules)
        return history.filter { states[$0.target] > .none }
    }

    func attributeElements(by rules: AccessRules?) throws(ClientFailure) -> [XMLElement] {
        guard let rules else { return attributeElements }
        var root = document.root
        root.withChild("status") { $0.children = attributeElements }
        do { return try rules.visiblePart(of: root).child("status")?.children ?? [] } catch {
            throw ClientFailure(error)
        }
    }

    /// Judges an attribute that is kept beside the document by the rules for the place that it would have there.
    private func rehearse(_ change: NodeAttributeChange, for client: ClientIdentity) throws(ClientFailure) {
        let wanted = change.value ?? ""
        // What changes nothing in the document needs no right there, and may still change what is held: so another value is tried, too.
        for value in [wanted, wanted + "0"] {
            let operations =
                stateOwner(named: change.node).map {
                    NodeAttributeEdits(document: document).transient(change.name, value, of: $0, inSet: change.set)
                } ?? [.transientAttribute(change.name, value, ofNode: change.node)]
            try rehearse(CIBChange(operations, subject: subject(of: client), origin: origin(of: client)))
        }
    }

    /// Removing what is not in the CIB changes nothing there, so it needs the right to set it.
    private func rehearseRemoval(_ change: NodeAttributeChange, for client: ClientIdentity) throws(ClientFailure) {
        guard let owner = stateOwner(named: change.node), let state = document.nodeState(of: owner) else { return }
        var isPresent = false
        state.child("transient_attributes")?.forEachDescendant { if $0["name"] == change.name { isPresent = true } }
        if !isPresent { try rehearse(change, for: client) }
    }

    /// Finds out whether a change would be made, before something follows from it that is no change of the document.
    @discardableResult
    func rehearse(_ change: CIBChange) throws(ClientFailure) -> CIBDocument {
        do { return try document.rehearse(change) } catch { throw ClientFailure(error) }
    }

    /// Keeps a change that would be refused from reaching the other members.
    ///
    /// While this node is joining, or earlier changes are under way, the change may fit the CIB that it will meet but not the present
    /// one. That of an unrestricted client is then left to the members, unless it exceeds a limit.
    ///
    /// - Returns: the CIB with the change applied; `nil` when the change is left to the members.
    @discardableResult
    func rehearseBeforeSending(_ change: CIBChange) throws(ClientFailure) -> CIBDocument? {
        do { return try rehearse(change) } catch {
            let isCurrent = replica.isSynchronised && !requests.hasOpenChanges
            let isRestricted = change.subject != nil && document.restrictsAccess
            if isCurrent || isRestricted || error.cause == .malformed { throw error }
            return nil
        }
    }
}

extension ClientRequest {
    /// What a user needs in at least one access rule before the request is looked at.
    fileprivate var leastAccess: AccessLevel {
        switch self {
        case .status, .followEvents, .checkSize, .fencingHistory, .queryCIB, .fencingConfiguration, .awaitCIB,
            .attributes:
            .read
        case .registerFencing, .changeCIB, .cleanup, .refresh, .reportFailure, .setAttribute, .setSecret, .shareSecrets,
            .changeFiles, .fence, .checkDevice, .forgetFencing, .confirmFenced, .shutDown:
            .write
        }
    }
}
