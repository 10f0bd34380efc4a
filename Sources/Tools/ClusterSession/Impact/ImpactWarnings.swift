package import CIB
internal import ClusterTypes
package import CommandLineSupport
package import ConfigurationLanguage
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// What people hear about the consequences of a change before it is made.
package enum ImpactNotice: Equatable {
    /// Nothing: programs make the change, and know what they do.
    case none
    /// What stops, moves or is fenced.
    case told
    /// The same when it concerns others than these resources and what is in them: what is done to them was asked for.
    case toldOfOthers([String])
    /// The same; on a terminal they may still say no, unless it is forced.
    case asked
}

extension Session {
    /// Says what a change of the configuration will do to services that run, when it does something to them.
    package func announce(_ draft: ConfigurationDraft, _ announcement: ImpactNotice) throws(CommandFailure) {
        guard announcement != .none else { return }
        let edited: CIBDocument
        do { edited = try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
        try announce(edited, insteadOf: draft.base, announcement)
    }

    package func announce(
        _ new: CIBDocument, insteadOf old: CIBDocument, _ announcement: ImpactNotice
    ) throws(CommandFailure) {
        // Behind a file nothing runs, and who calls an incumbents' program has not asked.
        guard announcement != .none, foretells, commandLine.isEmpty, try connection().isLive else { return }
        let consequences = try consequences(of: new, insteadOf: old)
        guard !consequences.phrases.isEmpty else { return }
        if case .toldOfOthers(let ids) = announcement {
            var expected = Set(ids)
            for id in ids {
                ConfigurationDraft(old).resource(id)?.forEachDescendant {
                    if let inner = $0.id { expected.insert(inner) }
                }
            }
            if consequences.concerned.isSubset(of: expected) { return }
        }
        let text = "this " + list(consequences.phrases, last: "and")
        guard told.insert(text).inserted else { return }
        guard announcement == .asked else { return console.note(text) }
        console.warning(text)
        guard console.isTerminal, !options.forces else { return }
        guard console.confirms("Continue?") else { throw CommandFailure(.failure, "nothing was changed") }
    }

    /// - Parameter namesStarts: whether what merely comes up is worth a phrase, too.
    package func consequences(
        of new: CIBDocument, insteadOf old: CIBDocument, namesStarts: Bool = false
    ) throws(CommandFailure) -> ChangeImpact {
        var consequences =
            try waitsForFencing(new)
            ? ChangeImpact(
                of: schedulerInput(withoutFencing(new)), insteadOf: schedulerInput(withoutFencing(old)), isHeldUp: true,
                namesStarts: namesStarts)
            : ChangeImpact(of: schedulerInput(new), insteadOf: schedulerInput(old), namesStarts: namesStarts)
        try consequences.add(abandoned: runningOnly(in: old, notIn: new))
        return consequences
    }

    /// The same for attributes that are no part of the configuration, and that nodes have until they leave.
    package func announce(
        _ attributes: [(node: String, name: String, value: String?)], in draft: ConfigurationDraft
    ) throws(CommandFailure) {
        var operations: [CIBOperation] = []
        for (node, name, value) in attributes {
            guard let id = try draft.requireNode(node).id else { continue }
            operations.append(.transientAttribute(name, value, ofNode: id))
        }
        try announce(operations, insteadOf: draft.base, .told)
    }

    /// The same for changes of the document that are made as they are given.
    package func announce(
        _ operations: [CIBOperation], insteadOf old: CIBDocument, _ announcement: ImpactNotice
    ) throws(CommandFailure) {
        guard foretells, commandLine.isEmpty, try connection().isLive else { return }
        var changed = old
        let origin = CIBOrigin(node: "", client: programName, user: "", seconds: 0)
        // What cannot be done does nothing; the cluster itself says why.
        do { try changed.apply(CIBChange(operations, origin: origin)) } catch { return }
        try announce(changed, insteadOf: old, announcement)
    }

    /// Whether the cluster would do nothing at all with a configuration, until a way to fence nodes is there.
    ///
    /// The scheduler is asked, not the configuration: a device that was taken out of it counts as long as it has a history.
    private func waitsForFencing(_ document: CIBDocument) throws(CommandFailure) -> Bool {
        let options = try status(of: document).summary.options
        return options.isFencingEnabled && !options.hasFencing
    }

    /// A document with which the cluster would act without fencing.
    private func withoutFencing(_ document: CIBDocument) throws(CommandFailure) -> CIBDocument {
        var draft = ConfigurationDraft(document)
        _ = draft.resetFencingEnabled()
        let option = XMLElement("nvpair", ["name": "stonith-enabled", "value": "false"])
        try draft.mergeOptions(XMLElement("cluster_property_set", children: [option]), into: .clusterOptions)
        do { return try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
    }

    /// The resources that run and that a new configuration does not have.
    private func runningOnly(in old: CIBDocument, notIn new: CIBDocument) throws(CommandFailure) -> [String] {
        let kept = Set(ConfigurationDraft(new).resourceIDs)
        let lost = ConfigurationDraft(old).resourceIDs.filter { !kept.contains($0) }
        guard !lost.isEmpty else { return [] }
        return try status(of: old).instances.filter { $0.isPartlyActive && lost.contains($0.configuredID) }
            .map(\.name).uniqued
    }
}
