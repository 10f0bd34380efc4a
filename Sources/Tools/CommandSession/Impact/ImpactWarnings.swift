package import CIB
package import CRMSyntax
package import Scheduler
package import ToolSupport
internal import XMLTree

/// How to report the effects of a change before making it. A change that disables fencing is always reported.
package enum ImpactNotice: Equatable {
    /// Report only the effects on fencing, and only if its settings change. Used for changes made by programs.
    case none
    /// Report the resources that stop or move, and the nodes that are fenced.
    case show
    /// Report the effects only if they reach resources other than the listed ones and their children. The list holds
    /// the IDs of the resources that the user targeted deliberately.
    case reportedIfOthersAffected([String])
    /// Report the effects and, on a terminal, ask for confirmation unless forced.
    case confirm
}

extension ClusterStatus.Options {
    /// Whether fencing is enabled but nothing can fence. The cluster then starts and stops no resources.
    package var lacksFencing: Bool { isFencingEnabled && !hasFencing }
}

extension Session {
    /// Tells the user how a configuration change will affect running resources, if at all. `notice` determines whether
    /// to also ask for confirmation.
    package func reportImpact(_ draft: ConfigurationDraft, _ notice: ImpactNotice) throws(CommandFailure) {
        let edited: CIBDocument
        do { edited = try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
        try reportImpact(edited, insteadOf: draft.base, notice)
    }

    package func reportImpact(
        _ new: CIBDocument, insteadOf old: CIBDocument, _ notice: ImpactNotice
    ) throws(CommandFailure) {
        // A CIB file has no running resources.
        guard reportsImpact, try connection().isLive else { return }
        // The Pacemaker-compatible tools are run by agents and other programs, which must not be asked or slowed down.
        guard notice != .none, commandLine.isEmpty else {
            guard new.mayAffectFencing(since: old) else { return }
            let phrases = try consequences(of: new, insteadOf: old).fencingPhrases
            if !phrases.isEmpty { once("this " + list(phrases, last: "and"), console.warning) }
            return
        }
        let consequences = try consequences(of: new, insteadOf: old)
        guard !consequences.phrases.isEmpty else { return }
        if case .reportedIfOthersAffected(let ids) = notice, consequences.fencingPhrases.isEmpty {
            var expected = Set(ids)
            for id in ids {
                ConfigurationDraft(old).resource(id)?.forEachDescendant {
                    if let inner = $0.id { expected.insert(inner) }
                }
            }
            if consequences.affected.isSubset(of: expected) { return }
        }
        let text = "this " + list(consequences.phrases, last: "and")
        guard printedMessages.insert(text).inserted else { return }
        if let impactReader { return impactReader(consequences) }
        guard notice == .confirm else {
            return consequences.disablesFencing ? console.warning(text) : console.note(text)
        }
        console.warning(text)
        guard console.isTerminal, !options.forces else { return }
        guard console.confirms("Continue?") else { throw CommandFailure(.failure, "nothing was changed") }
    }

    /// Returns the effects on running resources and nodes of replacing the CIB `old` with `new`.
    ///
    /// - Parameter includesStarts: Whether to also report resources that only start.
    package func consequences(
        of new: CIBDocument, insteadOf old: CIBDocument, includesStarts: Bool = false
    ) throws(CommandFailure) -> ChangeImpact {
        var consequences =
            try waitsForFencing(new)
            ? ChangeImpact(
                of: schedulerInput(withoutFencing(new)), insteadOf: schedulerInput(withoutFencing(old)),
                isBlockedByFencing: true,
                includesStarts: includesStarts)
            : ChangeImpact(of: schedulerInput(new), insteadOf: schedulerInput(old), includesStarts: includesStarts)
        try consequences.add(abandoned: runningResourcesRemoved(in: old, notIn: new))
        if new.mayAffectFencing(since: old),
            let loss = try clusterSnapshot(of: new).fencingLost(since: clusterSnapshot(of: old))
        {
            consequences.add(lostFencing: loss)
        }
        return consequences
    }

    /// Tells the user how setting these transient node attributes will affect running resources. A `nil` value deletes
    /// the attribute.
    package func reportImpact(
        _ attributes: [(node: String, name: String, value: String?)], in draft: ConfigurationDraft
    ) throws(CommandFailure) {
        var operations: [CIBOperation] = []
        for (node, name, value) in attributes {
            guard let id = try draft.requireNode(node).id else { continue }
            operations.append(.transientAttribute(name, value, ofNode: id))
        }
        try reportImpact(operations, insteadOf: draft.base, .show)
    }

    /// Tells the user how applying raw CIB operations will affect running resources.
    package func reportImpact(
        _ operations: [CIBOperation], insteadOf old: CIBDocument, _ notice: ImpactNotice
    ) throws(CommandFailure) {
        guard reportsImpact, try connection().isLive else { return }
        var changed = old
        let origin = CIBOrigin(node: "", client: programName, user: "", seconds: 0)
        // If the operations are invalid, the cluster reports the error when they are applied.
        do { try changed.apply(CIBChange(operations, origin: origin)) } catch { return }
        try reportImpact(changed, insteadOf: old, notice)
    }

    /// Returns whether the cluster would take no action because fencing is enabled but there is no fence device.
    ///
    /// It uses the scheduler's view instead of the configuration alone, because the scheduler still counts a deleted
    /// fence device as long as the device has an operation history.
    private func waitsForFencing(_ document: CIBDocument) throws(CommandFailure) -> Bool {
        if document.section(.resources)?.children("primitive").contains(where: { $0["class"] == "stonith" }) == true {
            return false
        }
        return try status(of: document).summary.options.lacksFencing
    }

    /// Returns a copy of the CIB with fencing disabled.
    private func withoutFencing(_ document: CIBDocument) throws(CommandFailure) -> CIBDocument {
        var draft = ConfigurationDraft(document)
        _ = draft.resetFencingEnabled()
        let option = XMLElement("nvpair", ["name": "stonith-enabled", "value": "false"])
        try draft.mergeOptions(XMLElement("cluster_property_set", children: [option]), into: .clusterOptions)
        do { return try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
    }

    /// Returns the running resources that the new configuration no longer contains.
    private func runningResourcesRemoved(in old: CIBDocument, notIn new: CIBDocument) throws(CommandFailure) -> [String]
    {
        let kept = Set(ConfigurationDraft(new).resourceIDs)
        let lost = Set(ConfigurationDraft(old).resourceIDs).subtracting(kept)
        guard !lost.isEmpty else { return [] }
        return try status(of: old).instances.filter { $0.isPartlyActive && lost.contains($0.configuredID) }
            .map(\.name).uniqued
    }
}
