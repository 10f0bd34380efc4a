import Agents
import Basics
import CIB
import CIBReading
import Fencing
import XMLTree

/// Tells this node's leases what the cluster wants of them, and the cluster what they are doing.
///
/// - Source: docs/explanation/address-leases.md.
struct AddressLeases: Sendable {
    private struct Entry {
        let id: String
        /// The name of the node attribute that has its state.
        let attribute: String
        let candidate: LeaseCandidate
        let parameters: [String: String]
        /// Whether the cluster may move the address, as far as the configuration goes.
        let isMovable: Bool
        /// Whether this node may have the address, as far as the configuration goes.
        let isAllowed: Bool
    }

    /// What a plan is made of, apart from this type's own state. Most results of agents change nothing in it.
    private struct Basis: Equatable {
        /// It counts only while this node stands in, because the histories of the addresses matter then.
        let version: CIBVersion?
        let oldMembers: [NodeID]
        let members: [NodeID]
        let attributes: [RecordedAttributes?]
        let hasJoined: Bool
        /// The services of the addresses that work on this node.
        let serving: Set<String>
        let down: [NodeID]
        let phase: NodeLifecycle.Phase
        let witness: WitnessStanding?
        let isSettled: Bool
        let isIdle: Bool
    }

    /// The first protocol version whose members have leases.
    static let firstVersion: UInt16 = 5
    /// How long the DC must have been idle before a stand-in concludes that the address is to stay with its owner.
    private static let handBackDelay = Duration.seconds(1)

    private var entries: [Entry] = []
    private var servers: Set<String> = []
    private var report = LeaseReport()
    /// It follows from `report`, but every event asks for it.
    private var isStandingIn = false
    private var basis: Basis?
    private var plan = LeasePlan()
    /// Since when the cluster has known of a stand-in here, and has not planned to move the address to it.
    private var unwantedSince: [String: Instant] = [:]
    /// The attributes that have been submitted, which the CIB may not show yet.
    private var submitted: [String: String] = [:]

    /// Whether `update` must be called after every event.
    var isInUse: Bool { !entries.isEmpty || !plan.addresses.isEmpty || !submitted.isEmpty }

    mutating func configurationChanged(in cluster: ClusterView) {
        let (reader, node) = (cluster.reader, cluster.settings.nodeName)
        let candidates = reader.leaseCandidates.filter { $0.obstacle == nil }
        let isInMaintenance = !candidates.isEmpty && reader.isInMaintenance(node: node)
        entries = candidates.map { candidate in
            let primitive = candidate.primitive
            let pairs = reader.parameters(of: primitive, on: reader.usesRules(primitive) ? node : nil)
            return Entry(
                id: primitive.id, attribute: LeaseState.attributePrefix + primitive.id, candidate: candidate,
                parameters: Dictionary(pairs.map { ($0.name, $0.value) }) { $1 },
                isMovable: primitive.isManaged && !isInMaintenance, isAllowed: !primitive.isDisabled)
        }
        (servers, basis) = (Set(entries.flatMap(\.candidate.servers)), nil)
    }

    mutating func reported(_ new: LeaseReport) -> [ComponentEffect] {
        let changesSuccessors = new.hasEnoughVoters != report.hasEnoughVoters
        (report, basis) = (new, nil)
        isStandingIn = new.states.values.contains { if case .standingIn = $0 { true } else { false } }
        let reason = "leases \(new.hasEnoughVoters ? "now have" : "lack") a witness server or a third node"
        return changesSuccessors ? [.controller(.reconsider(reason: reason, isUrgent: false))] : []
    }

    /// Call this when the carrier of a link has changed, or the timer has fired.
    mutating func reconsider() { basis = nil }

    /// - Parameter oldMembers: The members whose release has no leases.
    mutating func update(isIdle: Bool, links: ServiceLinks, oldMembers: [NodeID], in cluster: ClusterView)
        -> [ComponentEffect]
    {
        let (members, document) = (cluster.members.map(\.node), cluster.document)
        let present = Basis(
            version: isStandingIn ? document.version : nil, oldMembers: oldMembers, members: members,
            attributes: members.map { document.nodeState(of: $0)?.attributes },
            hasJoined: document.nodeState(of: cluster.settings.node)?.join == .member,
            serving: report.hasEnoughVoters ? servers.filter { runs($0, in: cluster) } : [],
            down: cluster.settings.nodes.filter { isDown($0, in: cluster) }.map(\.id),
            phase: cluster.phase, witness: cluster.witness, isSettled: cluster.isSettled, isIdle: isIdle)
        guard present != basis else { return [] }
        basis = present
        var effects = updateAttributes(isIdle: isIdle, in: cluster)
        var new = LeasePlan()
        let successors = successors(in: cluster)
        // A node that leaves, or that has lost at the witness, soon counts as down. It must resign before that.
        let isStaying = cluster.phase == .running && cluster.witness != .lost
        for entry in entries {
            let isUnwanted = isIdle && isUnwantedStandIn(entry, in: cluster)
            if isUnwanted, unwantedSince[entry.id] == nil {
                effects.append(.emit(.arm(.leases, after: Self.handBackDelay)))
            }
            unwantedSince[entry.id] = isUnwanted ? unwantedSince[entry.id] ?? cluster.now : nil
            let handsBack = unwantedSince[entry.id].map { cluster.now - $0 >= Self.handBackDelay } ?? false
            var terms = LeaseTerms()
            terms.length = entry.candidate.length
            terms.hasCarrier = links.hasCarrier(entry.id)
            if entry.isMovable, entry.isAllowed, let successor = successors[entry.id], !oldMembers.contains(successor) {
                terms.successor = successor
            }
            terms.isWilling =
                !handsBack && entry.isAllowed && isStaying
                && entry.candidate.servers.allSatisfy(present.serving.contains)
            new.addresses.append(.init(resource: entry.id, parameters: entry.parameters, terms: terms))
        }
        if !entries.isEmpty { new.harmless = Set(oldMembers + present.down) }
        if new != plan { effects.insert(.emit(.planLeases(new)), at: 0) }
        plan = new
        return effects
    }

    // MARK: - Terms

    /// Returns the other member that the DC has named for each address.
    private func successors(in cluster: ClusterView) -> [String: NodeID] {
        guard cluster.phase == .running else { return [:] }
        var found: [String: NodeID] = [:]
        for node in cluster.members.map(\.node).reversed() where node != cluster.settings.node {
            let named = cluster.document.nodeState(of: node)?.attributes(withPrefix: LeaseState.successorPrefix) ?? [:]
            for name in named.keys {
                found[String(decoding: name.utf8.dropFirst(LeaseState.successorPrefix.utf8.count), as: UTF8.self)] =
                    node
            }
        }
        return found
    }

    private func runs(_ server: String, in cluster: ClusterView) -> Bool {
        guard let history = cluster.document.history(of: server, on: cluster.settings.node)?.operations else {
            return false
        }
        return history.isStarted && history.unrecoveredFailure == nil
    }

    /// Returns whether this node stands in although the owner is back with a working link, or there is no owner.
    private func isUnwantedStandIn(_ entry: Entry, in cluster: ClusterView) -> Bool {
        guard case .standingIn = report.states[entry.id], cluster.isSettled,
            cluster.attribute(entry.attribute, of: cluster.settings.node) == report.states[entry.id]?.text
        else { return false }
        return cluster.settings.nodes.allSatisfy { node in
            guard cluster.document.history(of: entry.id, on: node.id)?.operations.mayBeActive == true else {
                return true
            }
            return cluster.isMember(node.id)
                && cluster.attribute(ServiceAddress.deadLinkPrefix + entry.id, of: node.id) == nil
        }
    }

    private func isDown(_ node: NamedNode, in cluster: ClusterView) -> Bool {
        guard node.id != cluster.settings.node, cluster.isSettled, !cluster.isMember(node.id) else { return false }
        let record = cluster.holdings[node.name]
        if record?.proof != nil || cluster.witness?.isPeerDown == true { return true }
        // Such a cluster takes a node that it cannot see for a dead one.
        if !cluster.options.isFencingEnabled, cluster.options.ignoresQuorum { return true }
        // It left before any of the members started.
        return record?.state ?? .unknown == .unknown && cluster.document.nodeState(of: node.id)?.expected == .down
    }

    // MARK: - Attributes

    /// Corrects this node's attributes, which the DC erases when the node joins.
    private mutating func updateAttributes(isIdle: Bool, in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettled, cluster.phase == .running,
            let state = cluster.document.nodeState(of: cluster.settings.node), state.join == .member
        else { return [] }
        var wanted: [String: String] = [:]
        for entry in entries {
            // The status reads only the owner's attribute, and deleting one during a move would delay the other addresses.
            let former = isIdle ? nil : submitted[entry.attribute].flatMap { LeaseState.isStandingIn($0) ? nil : $0 }
            wanted[entry.attribute] = report.states[entry.id]?.text ?? former
        }
        let present = state.attributes(withPrefix: LeaseState.attributePrefix)
        guard wanted != present || wanted != submitted else { return [] }
        let changed = Set(wanted.keys).union(present.keys).union(submitted.keys).filter {
            wanted[$0] != present[$0] || wanted[$0] != submitted[$0]
        }
        let movesAddress = changed.contains {
            LeaseState.isStandingIn(wanted[$0]) != LeaseState.isStandingIn(present[$0])
        }
        submitted = wanted
        let change = ComponentEffect.change(
            changed.sorted().map { .transientAttribute($0, wanted[$0], ofNode: cluster.settings.node.stateID) })
        let reason = "the lease of an address has changed hands on \(cluster.settings.nodeName)"
        return movesAddress ? [change, .send(.reconsider(reason: reason))] : [change]
    }

    /// On the DC, tells the members which of them the scheduler has chosen as successors.
    ///
    /// - Parameter successors: Node names by resource.
    func name(_ successors: [String: String], in cluster: ClusterView) -> [ComponentEffect] {
        guard cluster.isSettledDC else { return [] }
        let successors = report.hasEnoughVoters ? successors : [:]
        return cluster.members.compactMap { member in
            guard let state = cluster.document.nodeState(of: member.node) else { return nil }
            let name = cluster.name(of: member.node)
            let wanted = Set(entries.filter { successors[$0.id] == name }.map { LeaseState.successorPrefix + $0.id })
            let changed = wanted.symmetricDifference(state.attributes(withPrefix: LeaseState.successorPrefix).keys)
            let operations: [CIBOperation] = changed.sorted().map {
                .transientAttribute($0, wanted.contains($0) ? "true" : nil, ofNode: member.node.stateID)
            }
            return .change(operations, for: .controller)
        }
    }
}

extension RecordedNode {
    func attributes(withPrefix prefix: String) -> [String: String] {
        var found: [String: String] = [:]
        for attribute in attributes where attribute.name.hasPrefix(prefix) { found[attribute.name] = attribute.value }
        return found
    }
}

extension ClusterView {
    fileprivate func attribute(_ name: String, of node: NodeID) -> String? {
        document.nodeState(of: node)?.attributes[name]
    }
}
