internal import Agents
internal import Basics
package import CIB
internal import CRMSyntax
package import ToolSupport
internal import XMLTree

/// The change that makes a cluster match a configuration file, with its effects and the reasons to refuse it.
package struct FileChange {
    /// Something dangerous that the change does, and that a user must therefore allow.
    package struct Risk {
        /// Follows the word "this".
        package var phrase: String
        /// Whether `--allow-deletion` is enough to allow it. Otherwise, it takes `--force`.
        package var isDeletion = false
        package var advice: String?
    }

    package private(set) var problems: [FileProblem]
    /// The CIB before and after the change. They are the same if the file has errors.
    package let old: CIBDocument
    package private(set) var new: CIBDocument
    /// What the file omits and the cluster keeps anyway, apart from operational state.
    package private(set) var kept: [String] = []
    /// The predicted effects, or `nil` if nothing changes.
    package private(set) var impact: ChangeImpact?
    package private(set) var risks: [Risk] = []

    package var isChange: Bool { new.configuration != old.configuration }

    /// - Throws: If the CIB cannot be read. Errors in the file are in `problems`.
    package init(_ bytes: [UInt8], _ session: Session) throws(CommandFailure) {
        guard !session.editor.hasPendingChanges else {
            throw .usage("there are uncommitted changes", advice: "Run \"commit\" or \"refresh\" first.")
        }
        old = try session.connection().document()
        new = old
        let content: TextOrXML
        do { content = try TextOrXML(bytes) } catch {
            problems = [FileProblem(error)]
            return
        }
        guard case .text(let text) = content else {
            let advice = "To convert a saved CIB, run: \(session.programName) --file CIB configure export"
            problems = [.error("expected statements in crm syntax, but found XML", line: 1, advice: advice)]
            return
        }
        let file = ConfigurationFile(text, for: old, session)
        let merge = FileMerge(file.draft, isOfFirstFormat: file.heading?.isOfFirstFormat == true)
        let isLive = try session.connection().isLive
        problems =
            (file.problems + merge.ignored + file.agentProblems(of: merge.draft, isNode: isLive, session))
            .inFileOrder
        guard !problems.contains(where: \.isError) else { return }
        kept = merge.kept
        guard merge.draft.isChanged else { return }
        do { new = try CIBDocument(merge.draft.edited) } catch { throw CommandFailure(error) }
        // The parts that the cluster keeps may contradict the file.
        let known = Set((old.verify() + CIBProblem.fencingProblems(in: new.configuration)).map(\.message))
        let conflicts = new.verify().filter { $0.severity == .error && !known.contains($0.message) }
        guard conflicts.isEmpty else {
            problems += conflicts.map { .error($0.message, line: 0) }
            new = old
            return
        }
        let impact = try session.impact.consequences(of: new, insteadOf: old, includesStarts: true)
        self.impact = impact
        risks = Self.risks(of: merge, impact)
        guard isLive else { return }
        risks += MissingSecret.all(in: new.configuration, insteadOf: old.configuration, session).map {
            Risk(phrase: $0.phrase, advice: $0.advice)
        }
    }

    /// Makes the change in one step. What others have changed since the CIB was read is kept.
    ///
    /// - Parameter committed: Called as soon as the change is made, before any `--wait`.
    /// - Throws: `.outdated` if another change contradicts this one.
    package func commit(_ session: Session, committed: () -> Void) throws(CommandFailure) {
        var draft = ConfigurationDraft(old)
        draft.configuration = new.configuration
        let (waits, destination) = (session.options.waits, session.impactDestination)
        (session.options.waits, session.impactDestination) = (false, .nowhere)
        defer { (session.options.waits, session.impactDestination) = (waits, destination) }
        for problem in problems { _ = session.console.isNew(problem.message) }
        if isChange {
            var replay = draft
            replay.replaysSavedState = true
            try session.editor.commit(replay, checks: false)
        } else {
            try session.connection().acknowledgeRepeatedChange()
        }
        session.editor.discardPending()
        committed()
        session.options.waits = waits
        try session.wait.ifAsked()
        try requireNoFailedStart(after: draft, session)
    }

    private static func risks(of merge: FileMerge, _ impact: ChangeImpact) -> [Risk] {
        let (old, new) = (ConfigurationDraft(merge.draft.base), merge.draft)
        var risks = impact.fencingPhrases.map { Risk(phrase: $0) }
        let devices = old.fenceDevices.filter { !new.fenceDevices.contains($0) }
        risks += devices.map { Risk(phrase: "deletes the fence device \($0)") }
        // Without its levels, cutting one of two power supplies would count as fencing.
        let fenced = Set(new.configuration.levelTargets)
        if old.configuration.levelTargets.contains(where: { !fenced.contains($0) }) {
            risks.append(Risk(phrase: "deletes fencing levels"))
        }
        risks += merge.endedMoves.map { Risk(phrase: "ends the move or ban \($0), whose group or clone is deleted") }
        let running = impact.abandoned.filter { !devices.contains($0) }
        if !running.isEmpty {
            risks.append(Risk(phrase: "deletes \(list(running, last: "and")) while running", isDeletion: true))
        }
        let unstoppable = running.filter { impact.stops[baseName($0)] == nil }
        if !unstoppable.isEmpty, !Set(new.resourceIDs).isSubset(of: old.resourceIDs) {
            risks.append(
                Risk(
                    phrase:
                        "adds resources, and deletes \(list(unstoppable, last: "and")), which the cluster cannot stop now",
                    advice:
                        "A renamed service would run twice. First end the maintenance, or manage and stop the resource."
                ))
        }
        for id in old.configuration.child("alerts")?.children.compactMap(\.id) ?? [] where new.object(id) == nil {
            risks.append(Risk(phrase: "deletes the alert \(id)", isDeletion: true))
        }
        return risks
    }
}

extension XMLElement {
    fileprivate var levelTargets: [[String?]] {
        (child("fencing-topology")?.children ?? []).map { level in
            ["target", "target-pattern", "target-attribute", "target-value"].map { level[$0] }
        }
    }
}
