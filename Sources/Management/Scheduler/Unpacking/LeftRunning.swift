import Agents
import Basics
import CIBReading
import XMLTree

extension ClusterReader {
    /// Records the resources that were running on nodes in maintenance mode when their daemons stopped. These resources
    /// are still running, so they must not be started elsewhere, and no other instance may be promoted in their place.
    ///
    /// This differs from Pacemaker, which forgets them at the next scheduler run.
    mutating func recordLeftRunning(_ status: XMLElement) {
        if state.input.options.matchesPacemaker { return }
        for element in status.children where element.name == "node_state" {
            guard let node = node(of: element), !state.nodes[node].isRemoteKind,
                placement[node].flags.contains(.maintenance),
                placement[node].flags.isDisjoint(with: [.online, .unclean])
            else { continue }
            for entry in element.child("lrm")?.child("lrm_resources")?.children ?? [] {
                let history = sortedHistory(of: entry)
                // Anonymous clone instances are recorded without instance numbers.
                if endsPromoted(history), let id = entry.id, let instance = findResource(id) ?? findResource(id + ":0")
                {
                    state.leftPromoted[state.resources[instance].root, default: []].insert(node)
                }
                let range = activeRange(history)
                guard range.start > range.stop, ["0", "8"].contains(history[range.start]["rc-code"]), let id = entry.id,
                    let resource = findResource(id), placement[resource].lockNode == nil
                else { continue }
                state.leftRunning.append((resource, node))
            }
        }
    }
}
