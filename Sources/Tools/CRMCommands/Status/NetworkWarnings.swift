package import APIMessages
package import CommandSession
internal import NetworkConditions
package import ToolSupport

/// Returns a warning for each of the most serious faults in the link matrix, and for the relays that are essential.
package func networkWarnings(_ activity: NodeStatus, programName: String) -> [String] {
    let (faults, limit) = (activity.network?.faults ?? [], 5)
    let sentences = faults.prefix(limit).map { fault in
        fault.sentence(members: activity.members)
            + (fault.kind == .smallMTU ? " Give the interfaces and switches the same MTU." : "")
    }
    return (sentences + (faults.count > limit ? ["The network has further faults."] : [])).map {
        "\($0) For details, run: \(programName) cluster network"
    }
        + activity.essentialRelayWarnings.prefix(2).map {
            "\($0) To see the effect of its failure, run: \(programName) check survive"
        }
}

/// Refuses to stop nodes that the other members need in order to reach each other. With `--force`, it only warns.
package func requireNoEssentialRelay(among nodes: [String], _ activity: NodeStatus?, _ session: Session)
    throws(CommandFailure)
{
    guard let activity, let dependence = activity.network?.dependence(of: activity.members, on: nodes) else { return }
    guard !session.options.forces else { return session.console.warning(dependence) }
    throw CommandFailure(
        .unsafe, "\(dependence). A node could be fenced, or the cluster could lose quorum",
        advice:
            "Repair the network first, or use --force. To see the faults, run: \(session.programName) cluster network")
}

extension NodeStatus {
    /// A sentence for each node without which other members could not reach each other.
    var essentialRelayWarnings: [String] {
        guard let network else { return [] }
        return network.faults.flatMap(\.relays).uniqued.compactMap { relay in
            network.dependence(of: members, on: [relay]).map { $0 + "." }
        }
    }
}
