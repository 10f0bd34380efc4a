internal import Basics
package import CIB
package import CRMSyntax
internal import Glibc
package import ToolSupport
internal import XMLTree

/// Changes the configuration: checks a change, reports its effects, sends it, and retries after a conflict.
package struct ConfigurationEditor {
    /// What the editor keeps from one call to the next.
    final class State {
        fileprivate var pending: ConfigurationDraft?
        /// The statements that have been added to `pending` since it was last read.
        fileprivate var additions: PendingAdditions?
        fileprivate var isBatch = false
        fileprivate var hasUnconfirmedChange = false
    }

    private let session: Session
    private let state: State

    init(_ session: Session, _ state: State) { (self.session, self.state) = (session, state) }

    /// Whether changes are held until `commit`.
    package var isBatch: Bool {
        get { state.isBatch }
        nonmutating set { state.isBatch = newValue }
    }

    /// The configuration with the uncommitted changes of a batch, or `nil` if nothing has been edited.
    package var pending: ConfigurationDraft? {
        if let result = state.additions.take()?.result { state.pending = result }
        return state.pending
    }
    package var hasPendingChanges: Bool { pending?.isChanged == true }
    /// Whether a change was made that `--confirm-within` can roll back.
    package var hasUnconfirmedChange: Bool { state.hasUnconfirmedChange }

    package func discardPending() {
        state.pending = nil
        state.additions = nil
    }

    /// Returns the current configuration, including the uncommitted changes of a batch.
    package func draft() throws(CommandFailure) -> ConfigurationDraft {
        if let pending { return pending }
        return try committedDraft()
    }

    /// Returns the current configuration, without the uncommitted changes of a batch.
    private func committedDraft() throws(CommandFailure) -> ConfigurationDraft {
        ConfigurationDraft(try session.connection().document())
    }

    /// Applies `change` to the configuration. In batch mode, the result is held until `commit`; otherwise it is sent to
    /// the cluster immediately.
    ///
    /// If another client changed the configuration in the meantime, `change` is called again on the new version.
    /// A draft that `replaysSavedState` is merged with that version instead.
    package func edit(
        checks: Bool = true, consequences: ImpactNotice = .none,
        _ change: (inout ConfigurationDraft) throws(CommandFailure) -> Void
    ) throws(CommandFailure) {
        if isBatch {
            var edited = try draft()
            try change(&edited)
            state.pending = edited
            return
        }
        for attempt in 1... {
            var edited = try committedDraft()
            try change(&edited)
            do {
                try commit(edited, checks: checks, consequences: consequences)
                return
            } catch {
                guard error.code == .outdated, !edited.replaysSavedState, attempt < 5 else { throw error }
            }
        }
    }

    /// Adds the object that a statement defines, in the way of `edit`.
    package func add(_ statement: ConfigurationStatement, consequences: ImpactNotice) throws(CommandFailure) {
        guard isBatch else {
            return try edit(consequences: consequences) { draft throws(CommandFailure) in try draft.add(statement) }
        }
        if state.additions == nil { state.additions = PendingAdditions(to: try draft()) }
        do { try state.additions?.add(statement) } catch {
            // Unless earlier statements have begun the batch, the next one must see the cluster's latest CIB.
            _ = pending
            throw error
        }
    }

    /// Validates a draft and applies it to the cluster, then waits if `--wait` was given.
    package func commit(
        _ draft: ConfigurationDraft, checks: Bool = true, consequences: ImpactNotice = .none
    ) throws(CommandFailure) {
        guard draft.replaysSavedState else { return try send(draft, checks: checks, consequences: consequences) }
        for attempt in 1... {
            let merged = RebasedDraft(draft, onto: try session.connection().document())
            guard merged.conflicts.isEmpty else {
                throw CommandFailure(
                    .outdated,
                    "nothing was changed, because of conflicting changes in the meantime: "
                        + merged.conflicts.joined(separator: "; "),
                    advice: "To review them, run: \(session.programName) history changes"
                        + (isBatch ? ". To discard the pending changes, run: refresh" : ""))
            }
            do { return try send(merged.draft, checks: checks, consequences: consequences) } catch {
                guard error.code == .outdated, attempt < 20 else { throw error }
            }
        }
    }

    private func send(_ draft: ConfigurationDraft, checks: Bool, consequences: ImpactNotice) throws(CommandFailure) {
        for note in draft.notes + draft.redirections.map(\.note) { session.console.noteOnce(note) }
        // Even without a change, `--wait` must wait for actions that were requested earlier.
        let plan = draft.plan
        guard !plan.operations.isEmpty else {
            try session.connection().acknowledgeRepeatedChange()
            return try session.wait.ifAsked()
        }
        do { try CIBLimits.checkSize(of: draft.edited, madeFrom: draft.base.root) } catch {
            throw CommandFailure(error)
        }
        if checks { try check(draft) }
        try checkChangedAddresses(draft, session)
        try checkChangedMounts(draft, session)
        try session.impact.report(draft, consequences)
        try send(plan, of: draft)
        for text in RootPower.warnings(from: draft.base.root, to: draft.edited) { session.console.warnOnce(text) }
        if !checks {
            // Report only the problems that this change introduces.
            let vain = { CIBProblem.ineffectiveSettings(in: $0) + CIBProblem.fencingProblems(in: $0) }
            let known = Set(vain(draft.base.configuration).map(\.message))
            warn(of: vain(draft.configuration).filter { !known.contains($0.message) })
        }
        try session.wait.ifAsked(affected: resourcesAffected(by: draft))
        try requireNoFailedStart(after: draft, session)
    }

    private func resourcesAffected(by draft: ConfigurationDraft) throws(CommandFailure) -> Set<String> {
        guard session.options.waits, session.options.awaited != nil, try session.connection().isLive,
            let edited = try? CIBDocument(draft.edited)
        else { return [] }
        return try session.impact.consequences(of: edited, insteadOf: draft.base, includesStarts: true).affected
    }

    private func send(_ plan: DraftPlan, of draft: ConfigurationDraft) throws(CommandFailure) {
        // Every member searches a section for each edit, so replacing it is faster than making many. That fails if the
        // configuration has changed in the meantime, and is only right for a user who sees all of it.
        if plan.operations.count > 200, geteuid() == 0 {
            do {
                return try changeWithRollback(draft.plan(editLimit: 200).operations, expecting: draft.base.version)
            } catch {
                guard [.outdated, .insufficientPrivileges].contains(error.code) else { throw error }
            }
        }
        try changeWithRollback(plan.operations, expecting: plan.needsSameVersion ? draft.base.version : nil)
    }

    /// Sends a raw CIB operation to the cluster.
    ///
    /// - Parameter warnsAboutIneffectiveSettings: Whether to warn if the operation stores a setting that has no effect.
    ///   Such a setting is stored either way.
    package func store(
        _ operation: CIBOperation, consequences: ImpactNotice = .confirm, warnsAboutIneffectiveSettings: Bool = true
    ) throws(CommandFailure) {
        var version: CIBVersion?
        // A user who can read only part of the CIB cannot predict the effects.
        let present = try? session.connection().document()
        if let present {
            try session.impact.report([operation], insteadOf: present, consequences)
            // A replacement must not overwrite what others changed while the user was being asked.
            if case .replace = operation, !session.isPacemakerTool, session.console.isTerminal,
                present.root["epoch"] != nil
            {
                version = present.version
            }
        }
        try changeWithRollback([operation], expecting: version)
        if warnsAboutIneffectiveSettings, let document = try? session.connection().document() {
            warn(of: CIBProblem.ineffectiveSettings(of: operation, in: document))
            for text in RootPower.warnings(from: (present ?? document).root, to: document.root) {
                session.console.warnOnce(text)
            }
        }
        try session.wait.ifAsked()
    }

    /// Changes the configuration. With `--confirm-within`, also starts a background process that rolls the change back.
    ///
    /// - Parameter version: If set, the change fails with `.outdated` unless the configuration is that of this version.
    package func changeWithRollback(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) {
        let connection = try session.connection()
        guard let limit = session.options.confirmTimeout, connection.isLive else {
            if let version {
                _ = try connection.change(operations, ifConfigurationIs: version)
            } else {
                _ = try connection.change(operations, expecting: nil)
            }
            return
        }
        let trials = PendingRollbacks(root: session.root)
        try trials.prepare()
        let (old, new) = try connection.changeWithKnownResult(operations, expecting: version)
        guard new.configuration != old.configuration else { return }
        let end = session.facilities.now().seconds + Int64(limit)
        try trials.begin(from: old, to: new, until: end, in: limit)
        state.hasUnconfirmedChange = true
        session.console.note(
            "this change will be rolled back at \(TimeText.local.local(end)) unless you run: \(session.programName) history confirm"
        )
    }

    private func warn(of problems: [CIBProblem]) {
        for problem in problems { session.console.warnOnce(problem.message) }
    }

    /// Rejects a draft with errors unless forced, and prints warnings about its changes.
    package func check(_ draft: ConfigurationDraft) throws(CommandFailure) {
        let edited: CIBDocument
        do { edited = try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
        // Report only the problems that this change introduces.
        let known = Set(draft.base.verify().map { $0.message })
        var errors: [String] = []
        for problem in edited.verify() where !known.contains(problem.message) {
            switch problem.severity {
            case .warning: session.console.warnOnce(problem.message)
            // Cluster-wide errors, such as missing fencing, are only warnings, because users build a configuration one
            // line at a time.
            case .error where problem.elementID == nil && problem.line == 0: session.console.warnOnce(problem.message)
            case .error: errors.append(problem.message)
            }
        }
        errors += AgentChecks(session).problems(of: draft).map(\.message)
        guard !errors.isEmpty else { return }
        if session.options.forces {
            for error in errors { session.console.warning(error) }
            return
        }
        if session.console.isTerminal {
            for error in errors { session.console.error(error) }
            if session.console.confirms("Do you still want to commit?") { return }
            throw CommandFailure(.configuration, "nothing was changed")
        }
        throw CommandFailure(
            .configuration, errors.joined(separator: "\n"),
            advice: "Nothing was changed. To apply the change anyway, use --force.")
    }
}
