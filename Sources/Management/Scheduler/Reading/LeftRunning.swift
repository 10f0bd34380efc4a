import Agents
import ClusterTypes
import XMLTree

extension ClusterReader {
    /// Notes what was running on nodes in maintenance when their daemons were stopped: it runs on, and must not be started elsewhere,
    /// nor another be promoted in its place.
    ///
    /// Deviation from Pacemaker, which forgets it as soon as it plans anew.
    mutating func noteWhatWasLeftRunning(_ status: XMLElement) {
        if state.input.options.repeatsIncumbent { return }
        for element in status.children where element.name == "node_state" {
            guard let node = node(of: element), !state.nodes[node].isRemoteKind,
                placement[node].flags.contains(.maintenance),
                placement[node].flags.isDisjoint(with: [.online, .unclean])
            else { continue }
            for entry in element.child("lrm")?.child("lrm_resources")?.children ?? [] {
                let history = newestFirst(entry).mergeSorted(by: compareHistory)
                // The instances of an anonymous clone are recorded without their numbers.
                if endsPromoted(history), let id = entry.id, let instance = findResource(id) ?? findResource(id + ":0")
                {
                    state.leftPromoted[state.resources[instance].top, default: []].insert(node)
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

/// Whether the last record that says something of a role, in a history with the oldest first, leaves the instance promoted, or may do so.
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
