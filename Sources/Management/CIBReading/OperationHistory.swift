package import Agents
package import XMLTree

/// What the operation history of one node says about a resource, without regard to the configuration.
package struct RecordedResource: Sendable {
    /// The ID in the history, which has an instance number if the resource is part of a unique clone.
    package let id: String
    package let isFenceDevice: Bool
    /// Whether it is the connection to a remote node.
    package let isConnection: Bool
    /// The `lrm_rsc_op` elements, oldest first.
    private let history: [XMLElement]

    /// Returns the resources that may be active on a node, including failed ones.
    package static func active(in nodeState: XMLElement?) -> [RecordedResource] {
        (nodeState?.child("lrm")?.child("lrm_resources")?.children ?? []).compactMap { entry in
            let history = sortedHistory(of: entry)
            guard let id = entry.id, mayEndActive(history) else { return nil }
            return RecordedResource(
                id: id, isFenceDevice: entry["class"] == "stonith",
                isConnection: entry["provider"] == "pacemaker" && entry["type"] == "remote", history: history)
        }
    }

    package var mayBePromoted: Bool { endsPromoted(history) }

    /// Whether it has failed and has not been recovered, or does not seem to run.
    package var hasFailed: Bool { unrecoveredFailure(in: history) != nil || lastAction(in: history)?.hold == .unseen }
}

/// The properties of an `lrm_rsc_op` element.
extension XMLElement {
    package var isPendingOperation: Bool { self["op-status"] == "-1" }
    package var isRecurringOperation: Bool { self["interval"] ?? "0" != "0" }
    /// Whether it is the one entry in which a resource's latest failure is kept.
    package var isLastFailure: Bool { id?.hasSuffix("_last_failure_0") == true }
}

/// Returns the IDs of the resources that may be active on a node, based only on the history in its `node_state`.
/// Fence devices and connections to remote nodes are left out, because they end with the daemon.
package func resourcesThatMayBeActive(in nodeState: XMLElement) -> [String] {
    RecordedResource.active(in: nodeState).filter { !$0.isFenceDevice && !$0.isConnection }.map(\.id)
}

/// Returns the result of an `lrm_rsc_op` exactly as recorded, or `ok` if there is none.
package func recordedResult(_ element: XMLElement) -> ResultCode {
    ResultCode(rawValue: Int32(clamping: TextValue.leadingInteger(element["rc-code"]) ?? 0))
}

/// Returns whether the newest history entry that reveals a resource's state leaves it anything but stopped. `history`
/// must be sorted oldest first.
package func mayEndActive(_ history: [XMLElement]) -> Bool {
    for record in history.reversed() {
        let result = recordedResult(record).withoutDegradation
        switch record["operation"] {
        case "stop": return record.hold?.isHeld ?? (result != .ok)
        // A resource that a recurring monitor has found stopped must still be cleaned up by its stop action.
        case "monitor" where !record.isRecurringOperation:
            if let hold = record.hold { return hold.isHeld }
            if !record.isPendingOperation { return !OperationEvaluation(recorded: record).foundNothing }
        case "start", "promote", "demote", "migrate_to", "migrate_from": return record.hold?.isHeld ?? true
        case "monitor": if result == .ok || result == .runningPromoted { return true }
        default: continue
        }
    }
    return false
}

/// Returns whether a clone instance may still be promoted, based on the newest history entry that reveals its role. A
/// failed promote or demote counts as promoted. `history` must be sorted oldest first.
package func endsPromoted(_ history: [XMLElement]) -> Bool {
    for record in history.reversed() {
        // An agent that could not be launched has changed nothing.
        if record.hold == .promoted, OperationEvaluation(recorded: record).status == .notInstalled { return true }
        let result = recordedResult(record).withoutDegradation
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

/// Returns the newest entry of an action or a probe. `history` must be sorted oldest first.
package func lastAction(in history: [XMLElement]) -> XMLElement? {
    history.last { !$0.isRecurringOperation && $0["operation"] != "notify" }
}

/// Returns the entry of the latest failure if the resource still needs recovery, and otherwise `nil`. `history` must be
/// sorted oldest first.
///
/// The recovery has begun once another action or probe follows, or the monitor that failed succeeds again. A probe
/// that could not run the agent has left nothing to recover.
package func unrecoveredFailure(in history: [XMLElement]) -> XMLElement? {
    var failure: XMLElement?
    for record in history where record["operation"] != "notify" {
        let (result, isRecurring) = (OperationEvaluation(recorded: record), record.isRecurringOperation)
        if result.isFailure, !result.foundNothing {
            failure = record
        } else if !isRecurring || result.status == .done && record["operation_key"] == failure?["operation_key"] {
            failure = nil
        }
    }
    return failure
}

/// Returns whether the result of a probe may replace a history, which must be sorted oldest first.
///
/// It must not hide a running action, half a migration, or a failure that the cluster has yet to respond to. A failed
/// probe says only that the state is in doubt.
package func mayBeVerified(_ history: [XMLElement]) -> Bool {
    let failure = unrecoveredFailure(in: history)
    return (failure == nil || failure?["operation"] == "monitor" && failure?.isRecurringOperation == false)
        && !history.contains { $0.isPendingOperation && !$0.isRecurringOperation }
        && lastAction(in: history)?["operation"] != "migrate_to"
}

/// Compares two history entries chronologically. The result is negative if the first is older.
package func compareHistory(_ a: XMLElement, _ b: XMLElement) -> Int {
    let isSameNode = a["on_node"]?.lowercased() == b["on_node"]?.lowercased()
    if isSameNode, a.id == b.id { return 0 }
    let first = TextValue.leadingInteger(a["call-id"]) ?? -1
    let second = TextValue.leadingInteger(b["call-id"]) ?? -1
    if first == -1, second == -1 { return 0 }
    if isSameNode, first >= 0, first < second { return -1 }
    if isSameNode, second >= 0, first > second { return 1 }
    if first >= 0, second >= 0, !isSameNode || first == second {
        let before = TextValue.leadingInteger(a["last-rc-change"]) ?? -1
        let after = TextValue.leadingInteger(b["last-rc-change"]) ?? -1
        if before >= 0, before < after { return -1 }
        if after >= 0, before > after { return 1 }
        return 0
    }
    guard let x = transition(of: a), let y = transition(of: b) else { return 0 }
    if x.source.lowercased() != y.source.lowercased() || x.number == y.number {
        if second == -1 { return -1 }
        if first == -1 { return 1 }
    } else if (x.number >= 0 && x.number < y.number) || y.number == -1 {
        return -1
    } else if (y.number >= 0 && x.number > y.number) || x.number == -1 {
        return 1
    }
    return 0
}

/// Returns the transition that scheduled a history entry, as the UUID of the controller and the transition number. Both
/// come from `transition-magic`: `0:0;5:2:0:UUID` gives `UUID` and 2.
private func transition(of element: XMLElement) -> (source: String, number: Int64)? {
    guard let magic = element["transition-magic"], let semicolon = magic.firstIndex(of: ";") else { return nil }
    let parts = magic[magic.index(after: semicolon)...].split(
        separator: ":", maxSplits: 3, omittingEmptySubsequences: false)
    guard parts.count == 4, let number = Int64(parts[1]) else { return nil }
    return (String(parts[3]), number)
}

/// Returns the `lrm_rsc_op` children of an `lrm_resource` element, oldest first.
package func sortedHistory(of entry: XMLElement) -> [XMLElement] {
    sortedHistory(entry.children.filter { $0.name == "lrm_rsc_op" })
}

/// Sorts history entries, oldest first. Those that cannot be told apart end up in reverse order, as in Pacemaker.
package func sortedHistory(_ records: [XMLElement]) -> [XMLElement] {
    records.reversed().mergeSorted(by: compareHistory)
}
