import Agents
import ClusterTypes
package import XMLTree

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
                let history = newestFirst(entry).mergeSorted(by: compareHistory)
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

/// Returns the IDs of the resources that may be active on a node, based only on the history in its `node_state`.
/// Fence devices and connections to remote nodes are left out, because they end with the daemon.
package func resourcesThatMayBeActive(in nodeState: XMLElement) -> [String] {
    (nodeState.child("lrm")?.child("lrm_resources")?.children ?? []).compactMap { entry in
        guard entry["class"] != "stonith", entry["provider"] != "pacemaker" || entry["type"] != "remote" else {
            return nil
        }
        return mayEndActive(newestFirst(entry).mergeSorted(by: compareHistory)) ? entry.id : nil
    }
}

/// Returns whether the newest history entry that reveals a resource's state leaves it anything but stopped. `history`
/// must be sorted oldest first.
private func mayEndActive(_ history: [XMLElement]) -> Bool {
    for record in history.reversed() {
        let result = HistoryEntry.recordedResult(record).withoutDegradation
        switch record["operation"] {
        case "stop": return result != .ok
        // A resource that a recurring monitor has found stopped must still be cleaned up by its stop action.
        case "monitor" where record["interval"] ?? "0" == "0":
            if record["op-status"] == "-1" { continue }
            return ![.notRunning, .notInstalled, .invalidParameter].contains(result)
        case "start", "promote", "demote", "migrate_to", "migrate_from": return true
        case "monitor": if result == .ok || result == .runningPromoted { return true }
        default: continue
        }
    }
    return false
}

/// Returns whether a clone instance may still be promoted, based on the newest history entry that reveals its role. A
/// failed promote or demote counts as promoted. `history` must be sorted oldest first.
private func endsPromoted(_ history: [XMLElement]) -> Bool {
    for record in history.reversed() {
        let result = HistoryEntry.recordedResult(record).withoutDegradation
        switch record["operation"] {
        case "promote": return true
        case "demote": return result != .ok
        case "start", "stop": return false
        case "monitor" where record["op-status"] == "0": return result == .runningPromoted || result == .failedPromoted
        default: continue
        }
    }
    return false
}
