package import CIB
package import ClusterClient
package import ClusterTypes
package import CommandLineSupport
package import ConfigurationLanguage
package import Supervision
internal import ToolReports

/// One run of the program: where it writes, what it was told, and the cluster or file it works on.
package final class Session {
    /// The name the program was called by, for help texts: `lockstep` or `crm`.
    package let programName: String
    package let console: Console
    /// For look-ups only.
    package let environment: [String: String]
    package var options = GlobalOptions()
    package let facilities: SessionServices
    /// The configuration being edited by a batch of commands; `nil` outside one.
    package var draft: ConfigurationDraft?
    /// Whether changes of the configuration wait for `commit`.
    package var isBatch = false
    /// The CIB that `cib use` has chosen for the commands that follow.
    package var chosenPlace: CIBSource?
    /// How an incumbents' program was called: its documents repeat it.
    package var commandLine: [String] = []
    /// Whether more commands follow this one.
    package var isShell = false
    /// Whether commands say what a change will do to services: who finds that out in another way wants it once.
    package var foretells = true
    /// Whether something was changed that `--confirm-within` can take back.
    package var hasUnconfirmedChange = false
    /// What the running command has told: a change that is made again, because somebody was faster, needs no second word.
    package var told: Set<String> = []
    private var openConnection: (place: CIBSource, root: String?, user: String?, connection: any ClusterConnection)?
    /// What the running command has read, so that it looks at and changes one and the same document, read once.
    private var document: CIBDocument?

    /// Programs that are part of this one, such as `demo`.
    package let hosted: [HostedProgram]
    package let dispatcher: any CommandDispatcher

    /// The agents of the machine, where the node finds them.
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

    /// The CIB that commands work on.
    package var place: CIBSource { options.place ?? chosenPlace ?? CIBSource { environment[$0] } }

    /// The cluster or file that commands work on; opened at first use.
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

    /// The node directory asked for, `nil` for the system's own places.
    package var root: String? { options.root ?? environment["LOCKSTEP_ROOT"] }
}

/// What a session needs from the world besides its console: replaced in tests.
package struct SessionServices {
    /// Opens the place that the options name: a file, or the local API of a node.
    package var connect: (GlobalOptions) throws(CommandFailure) -> any ClusterConnection
    /// Those that a node with this directory finds, `nil` for the system's own places.
    package var agents: (_ root: String?) -> any AgentSource
    package var now: () -> WallTime
    /// Waits before asking again.
    package var pause: (Duration) -> Void
    /// The name of this host.
    package var hostName: String
    /// Asks the daemon in a node's directory, or of this machine, about its messaging.
    package var observeMessaging: (_ root: String?) throws(CommandFailure) -> MessagingSnapshot
    /// Has the node in a directory, or of this machine, have quorum without having seen all others.
    package var endWaiting: (_ root: String?) throws(CommandFailure) -> Void
    /// Supervises a command until it is over; its exit status.
    package var supervise: (SupervisionRequest) -> Int32
    package var interruptions: Interruptions
    /// What this machine tells of how it can be switched off.
    package var fencingHardware: () -> FencingHardware

    package init(
        connect: @escaping (GlobalOptions) throws(CommandFailure) -> any ClusterConnection,
        agents: @escaping (_ root: String?) -> any AgentSource, now: @escaping () -> WallTime,
        pause: @escaping (Duration) -> Void, hostName: String,
        observeMessaging: @escaping (String?) throws(CommandFailure) -> MessagingSnapshot = {
            _ throws(CommandFailure) in
            throw CommandFailure(.disconnected, "the messaging layer is not available")
        },
        endWaiting: @escaping (String?) throws(CommandFailure) -> Void = { _ in },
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
        self.observeMessaging = observeMessaging
        self.endWaiting = endWaiting
        self.supervise = supervise
        self.interruptions = interruptions
    }
}

// MARK: - Changing the configuration

extension Session {
    /// The configuration as it is now, with uncommitted changes of a batch.
    package func currentDraft() throws(CommandFailure) -> ConfigurationDraft {
        if let draft { return draft }
        return try presentDraft()
    }

    /// The configuration as it is now, without the changes of a batch.
    private func presentDraft() throws(CommandFailure) -> ConfigurationDraft {
        if let document { return ConfigurationDraft(document) }
        let read = try connection().document()
        document = read
        return ConfigurationDraft(read)
    }

    /// Reads the document again when it is next wanted: another command begins, or somebody has changed it.
    package func invalidateCachedCIB() { document = nil }

    /// Makes a change of the configuration: at once, or in a batch as part of the draft.
    ///
    /// When somebody else changed the configuration meanwhile, the change is made again on the new one.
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
            var edited = try presentDraft()
            try change(&edited)
            do {
                try commit(edited, checks: checks, consequences: consequences)
                return
            } catch {
                guard error.code == .outdated, attempt < 5 else { throw error }
                invalidateCachedCIB()
            }
        }
    }

    /// Brings a draft to the cluster, after checking it; waits when the options say so.
    package func commit(
        _ draft: ConfigurationDraft, checks: Bool = true, consequences: ImpactNotice = .none
    ) throws(CommandFailure) {
        for note in draft.notes { once(note, console.note) }
        // Who waits wants to see the end of what is under way, also when it was asked for before.
        guard draft.isChanged else {
            try connection().warnOfFailingDisks()
            return try settle()
        }
        if checks { try check(draft) }
        try announce(draft, consequences)
        let plan = draft.plan
        invalidateCachedCIB()
        try changeWithRollback(plan.operations, expecting: plan.needsSameVersion ? draft.base.version : nil)
        if !checks {
            // What was there before is not the doing of this change.
            let vain = { CIBProblem.withoutEffect(in: $0) + CIBProblem.withoutFencing(in: $0) }
            let known = Set(vain(draft.base.configuration).map(\.message))
            warn(of: vain(draft.configuration).filter { !known.contains($0.message) })
        }
        try settle()
    }

    /// Makes a change that was given as it is: what of it has no effect is stored all the same, and named unless its maker does so.
    package func store(
        _ operation: CIBOperation, consequences: ImpactNotice = .asked, namesWithoutEffect: Bool = true
    ) throws(CommandFailure) {
        // Who may see only a part of the document cannot know what follows.
        if commandLine.isEmpty, let present = try? connection().document() {
            try announce([operation], insteadOf: present, consequences)
        }
        try changeWithRollback([operation], expecting: nil)
        if namesWithoutEffect, let document = try? connection().document() {
            warn(of: CIBProblem.withoutEffect(of: operation, in: document))
        }
        try settle()
    }

    /// Tells something unless the running command has told it already.
    package func once(_ text: String, _ tell: (String) -> Void) {
        if told.insert(text).inserted { tell(text) }
    }

    private func warn(of problems: [CIBProblem]) {
        for problem in problems { console.warning(problem.message) }
    }

    /// Refuses a draft with errors, unless forced; shows warnings about what the draft changed.
    package func check(_ draft: ConfigurationDraft) throws(CommandFailure) {
        let edited: CIBDocument
        do { edited = try CIBDocument(draft.edited) } catch { throw CommandFailure(error) }
        // What was wrong before is not the fault of this change.
        let known = Set(draft.base.verify().map { $0.message })
        var errors: [String] = []
        for problem in edited.verify() where !known.contains(problem.message) {
            switch problem.severity {
            case .warning: once(problem.message, console.warning)
            // What concerns no element is about the cluster as a whole, which people build up line by line: fencing
            // that is still to come.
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
