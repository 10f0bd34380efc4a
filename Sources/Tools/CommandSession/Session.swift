package import APIClient
package import Basics
package import CIB
package import CRMSyntax
internal import Glibc
package import Supervision
package import ToolSupport
internal import XMLTree

/// The state of one program run: its console, its options, and the cluster or CIB file in use.
package final class Session {
    /// The name that the program was invoked as (`lockstep` or `crm`), for use in messages.
    package let programName: String
    package let console: Console
    /// The environment variables.
    package let environment: [String: String]
    package var options = GlobalOptions()
    package let facilities: SessionServices
    /// The uncommitted configuration changes in batch mode, where changes are held until `commit`. It is `nil` outside
    /// batch mode.
    package var draft: ConfigurationDraft?
    /// Whether configuration changes are held until `commit`.
    package var isBatch = false
    /// The CIB selected by `cib use` for later commands.
    package var selectedCIBSource: CIBSource?
    /// The command line of a Pacemaker-compatible tool, which its XML output includes. Empty for other commands.
    package var commandLine: [String] = []
    /// Whether commands are being read from a script or the interactive shell.
    package var isShell = false
    /// Whether the program was called as `crm` for one of crmsh's commands, so that the caller may rely on crmsh's
    /// quoting, exit statuses and phrases.
    package var actsAsCrmsh = false
    /// The status that the `cibstatus` commands have loaded or edited, or `nil` if they have not been used.
    package var statusDraft: StatusDraft?
    /// Whether commands tell the user which resources a change will stop or move. Callers that calculate this
    /// themselves, such as the web UI, turn it off.
    package var reportsImpact = true
    /// Receives those effects instead of the console.
    package var impactReader: ((ChangeImpact) -> Void)?
    /// Whether a change was made that `--confirm-within` can roll back.
    package var hasUnconfirmedChange = false
    /// The messages that the current command has printed, so that retrying after a version conflict does not repeat
    /// them.
    package var printedMessages: Set<String> = []
    private var openConnection: (place: CIBSource, root: String?, user: String?, connection: any ClusterConnection)?
    /// The CIB cached for the current command, so that it is read only once and seen consistently.
    private var document: CIBDocument?

    /// The built-in programs, such as `demo`.
    package let hosted: [HostedProgram]
    package let dispatcher: any CommandDispatcher

    /// The agents available to this node.
    package private(set) lazy var agents = facilities.agents(root)

    package init(
        programName: String, console: Console, environment: [String: String] = [:], facilities: SessionServices,
        dispatcher: any CommandDispatcher, hosted: [HostedProgram] = []
    ) {
        self.dispatcher = dispatcher
        self.hosted = hosted
        self.programName = programName
        self.console = console
        self.environment = environment
        self.facilities = facilities
    }

    /// Whether the output probably goes to a program that was written for crmsh.
    package var servesCrmshScript: Bool { actsAsCrmsh && !console.isTerminal }

    /// Prints one of crmsh's confirmations on standard output, if a script may be looking for it there.
    package func confirmToScript(_ message: String) {
        if servesCrmshScript, commandLine.isEmpty { console.print("INFO: " + message) }
    }

    /// The CIB that commands use.
    package var place: CIBSource { options.place ?? selectedCIBSource ?? CIBSource { environment[$0] } }

    /// Returns the connection to the cluster or CIB file, opening it on first use.
    package func connection() throws(CommandFailure) -> any ClusterConnection { try connection(to: place) }

    package func connection(to place: CIBSource) throws(CommandFailure) -> any ClusterConnection {
        if let openConnection, openConnection.place == place, openConnection.root == options.root,
            openConnection.user == options.user
        {
            return openConnection.connection
        }
        var options = options
        options.place = place
        if case .shadow(let name) = place { options.place = .file(try shadows.file(of: name)) }
        let connection = try facilities.connect(options)
        openConnection = (place, options.root, options.user, connection)
        return connection
    }

    /// The node's root directory, or `nil` for the system paths.
    package var root: String? { options.root ?? environment["LOCKSTEP_ROOT"] }
}

/// The external services that a session uses, apart from its console. Tests replace them.
package struct SessionServices {
    /// Connects to the CIB file or the node's local API, as the options specify.
    package var connect: (GlobalOptions) throws(CommandFailure) -> any ClusterConnection
    /// Returns the agents for the node with this root directory (`nil` for the system paths).
    package var agents: (_ root: String?) -> any AgentSource
    package var now: () -> WallTime
    /// Sleeps between polls.
    package var pause: (Duration) -> Void
    package var hostName: String
    /// Queries the messaging layer of the node with this root directory (`nil` for the system paths).
    package var observeMessaging: (_ root: String?) throws(CommandFailure) -> MessagingSnapshot
    /// Cancels `wait_for_all`, so that the node can gain quorum without having seen all other nodes.
    package var cancelWait: (_ root: String?) throws(CommandFailure) -> Void
    /// Supervises a command until it finishes, and returns its exit status.
    package var supervise: (SupervisionRequest) -> Int32
    package var interruptions: Interruptions
    /// Detects the fencing hardware of this host.
    package var fencingHardware: () -> FencingHardware
    /// Returns the schema version for the XML output of the Pacemaker-compatible tools.
    package var apiVersion: () -> APIVersion

    package init(
        connect: @escaping (GlobalOptions) throws(CommandFailure) -> any ClusterConnection,
        agents: @escaping (_ root: String?) -> any AgentSource, now: @escaping () -> WallTime,
        pause: @escaping (Duration) -> Void, hostName: String,
        apiVersion: @escaping () -> APIVersion = { .oldest },
        observeMessaging: @escaping (String?) throws(CommandFailure) -> MessagingSnapshot = {
            _ throws(CommandFailure) in
            throw CommandFailure(.disconnected, "the messaging layer is not available")
        },
        cancelWait: @escaping (String?) throws(CommandFailure) -> Void = { _ in },
        supervise: @escaping (SupervisionRequest) -> Int32 = { _ in ExitCode.unavailable.rawValue },
        interruptions: Interruptions = Interruptions(),
        fencingHardware: @escaping () -> FencingHardware = { FencingHardware() }
    ) {
        self.fencingHardware = fencingHardware
        self.connect = connect
        self.agents = agents
        self.now = now
        self.pause = pause
        self.hostName = hostName
        self.apiVersion = apiVersion
        self.observeMessaging = observeMessaging
        self.cancelWait = cancelWait
        self.supervise = supervise
        self.interruptions = interruptions
    }
}

// MARK: - Changing the configuration

extension Session {
    /// Returns the current configuration, including the uncommitted changes of a batch.
    package func currentDraft() throws(CommandFailure) -> ConfigurationDraft {
        if let draft { return draft }
        return try committedDraft()
    }

    /// Returns the current configuration, without the uncommitted changes of a batch.
    private func committedDraft() throws(CommandFailure) -> ConfigurationDraft {
        if let document { return ConfigurationDraft(document) }
        let read = try connection().document()
        document = read
        return ConfigurationDraft(read)
    }

    /// Discards the cached CIB, because a new command is starting or the CIB has changed.
    package func invalidateCachedCIB() { document = nil }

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
            var edited = try currentDraft()
            try change(&edited)
            draft = edited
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
                invalidateCachedCIB()
            }
        }
    }

    /// Validates a draft and applies it to the cluster, then waits if `--wait` was given.
    package func commit(
        _ draft: ConfigurationDraft, checks: Bool = true, consequences: ImpactNotice = .none
    ) throws(CommandFailure) {
        guard draft.replaysSavedState else { return try send(draft, checks: checks, consequences: consequences) }
        for attempt in 1... {
            let merged = RebasedDraft(draft, onto: try connection().document())
            guard merged.conflicts.isEmpty else {
                throw CommandFailure(
                    .outdated,
                    "nothing was changed, because of conflicting changes in the meantime: "
                        + merged.conflicts.joined(separator: "; "),
                    advice: "To review them, run: \(programName) history changes"
                        + (isBatch ? ". To discard the pending changes, run: refresh" : ""))
            }
            do { return try send(merged.draft, checks: checks, consequences: consequences) } catch {
                guard error.code == .outdated, attempt < 20 else { throw error }
            }
        }
    }

    private func send(_ draft: ConfigurationDraft, checks: Bool, consequences: ImpactNotice) throws(CommandFailure) {
        for note in draft.notes + draft.redirections.map(\.note) { once(note, console.note) }
        // Even without a change, `--wait` must wait for actions that were requested earlier.
        let plan = draft.plan
        guard !plan.operations.isEmpty else {
            try connection().acknowledgeRepeatedChange()
            return try waitIfAsked()
        }
        if checks { try check(draft) }
        try checkChangedAddresses(draft)
        try reportImpact(draft, consequences)
        invalidateCachedCIB()
        try send(plan, of: draft)
        for text in RootPower.warnings(from: draft.base.root, to: draft.edited) { once(text, console.warning) }
        if !checks {
            // Report only the problems that this change introduces.
            let vain = { CIBProblem.ineffectiveSettings(in: $0) + CIBProblem.fencingProblems(in: $0) }
            let known = Set(vain(draft.base.configuration).map(\.message))
            warn(of: vain(draft.configuration).filter { !known.contains($0.message) })
        }
        try waitIfAsked()
        try requireNoFailedStart(after: draft, self)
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
        let present = try? connection().document()
        if let present {
            try reportImpact([operation], insteadOf: present, consequences)
            // A replacement must not overwrite what others changed while the user was being asked.
            if case .replace = operation, commandLine.isEmpty, console.isTerminal, present.root["epoch"] != nil {
                version = present.version
            }
        }
        try changeWithRollback([operation], expecting: version)
        if warnsAboutIneffectiveSettings, let document = try? connection().document() {
            warn(of: CIBProblem.ineffectiveSettings(of: operation, in: document))
            for text in RootPower.warnings(from: (present ?? document).root, to: document.root) {
                once(text, console.warning)
            }
        }
        try waitIfAsked()
    }

    /// Prints a message unless the current command has already printed it.
    package func once(_ text: String, _ tell: (String) -> Void) {
        if printedMessages.insert(text).inserted { tell(text) }
    }

    private func warn(of problems: [CIBProblem]) {
        for problem in problems { once(problem.message, console.warning) }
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
            case .warning: once(problem.message, console.warning)
            // Cluster-wide errors, such as missing fencing, are only warnings, because users build a configuration one
            // line at a time.
            case .error where problem.elementID == nil && problem.line == 0: once(problem.message, console.warning)
            case .error: errors.append(problem.message)
            }
        }
        errors += agentProblems(of: draft)
        guard !errors.isEmpty else { return }
        if options.forces {
            for error in errors { console.warning(error) }
            return
        }
        if console.isTerminal {
            for error in errors { console.error(error) }
            if console.confirms("Do you still want to commit?") { return }
            throw CommandFailure(.configuration, "nothing was changed")
        }
        throw CommandFailure(
            .configuration, errors.joined(separator: "\n"),
            advice: "Nothing was changed. To apply the change anyway, use --force.")
    }
}
