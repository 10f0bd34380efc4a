internal import Basics
internal import CIBReading
package import CommandSession
internal import NodeTasks
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Says of each running address that is meant to have a lease whether it would fail over by that, or after fencing.
/// Addresses of which the same is true share a line.
package func leaseLines(_ present: ClusterSnapshot) -> [String] {
    let (reader, status) = (present.catalog.reader, StatusSection(inCIB: present.input.cib))
    let online = present.status.nodes.filter(\.isOnline).map(\.name)
    let facts = reader.leaseCandidates.compactMap { candidate -> (address: String, fact: String)? in
        let id = candidate.primitive.id
        func attribute(_ prefix: String, on node: String) -> String? {
            status.node(named: node)?.attributes[prefix + id]
        }
        let address = reader.parameters(of: candidate.primitive).first { $0.name == "ip" }?.value ?? id
        let owner = present.status.places(of: id).first?.node
        if let standIn = online.first(where: { LeaseState.isStandingIn(attribute(LeaseState.attributePrefix, on: $0)) })
        {
            return (address, "\(standIn) has taken over the lease" + (owner.map { " from \($0)" } ?? ""))
        }
        guard let owner, online.contains(owner) else { return nil }
        guard candidate.primitive.isManaged, !reader.isInMaintenance(node: owner) else {
            return (address, "none, because it is not managed")
        }
        let successor = online.first { $0 != owner && attribute(LeaseState.successorPrefix, on: $0) != nil }
        let state =
            candidate.obstacle ?? attribute(LeaseState.attributePrefix, on: owner) ?? "\(owner) has reported no lease"
        return switch LeaseState(text: state) {
        case .ready, .standingIn:
            (address, "to \(successor ?? "another node") by a lease of \(candidate.length.timeText), without fencing")
        case .silent: (address, "\(owner) does not answer, because it has lost its lease")
        case .unprotected(let reason): (address, "after fencing, because \(reason)")
        }
    }
    return facts.map(\.fact).uniqued.map { fact in
        let addresses = facts.filter { $0.fact == fact }.map(\.address)
        let named = addresses.count > 3 ? addresses.prefix(2) + ["\(addresses.count - 2) more addresses"] : addresses
        return "Failover of \(list(named, last: "and")): \(fact)"
    }
}
