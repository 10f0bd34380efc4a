internal import APIMessages
internal import CommandSession
internal import CorosyncConf
internal import ToolSupport

/// Changes the quorum device or the links on all nodes of a running cluster, and rolls back if a step fails.
///
/// All nodes must be online. Their votes are then a majority with or without the device, so the cluster keeps quorum
/// at every step.
final class CorosyncFileChange {
    typealias Step = () throws(CommandFailure) -> Void

    let settings: ClusterSettings
    private let session: Session
    private let local: LocalCorosyncConfiguration
    private let localNode: String
    private var undoSteps: [Step] = []

    /// Checks that the cluster is running with all of its nodes.
    ///
    /// - Parameter what: The change as a noun phrase, for use in messages.
    init(_ what: String, _ session: Session) throws(CommandFailure) {
        try session.requireCluster(for: what)
        try session.options.refuseConfirmWithin(of: what)
        let activity = try session.connection().activity()
        let local = try LocalCorosyncConfiguration(session)
        let offline = local.settings.nodes.map(\.name).filter { activity?.members.contains($0) != true }
        guard let activity, offline.isEmpty else {
            throw CommandFailure(
                .unavailable,
                "\(what) requires all nodes, but \(list(offline, last: "and")) \(offline.count == 1 ? "is" : "are") offline",
                advice: "To start all nodes, run: \(session.programName) cluster start --all")
        }
        self.session = session
        self.local = local
        settings = local.settings
        localNode = activity.node
    }

    private var file: String { local.directory.configuration }

    /// Logs in to every node and reads its corosync.conf.
    ///
    /// - Throws: if the files differ, because the reload would then apply different settings on different nodes.
    func nodes() throws(CommandFailure) -> [QdeviceNode] {
        try settings.nodes.map { node throws(CommandFailure) in
            let host = ManagedHost(node, isLocal: node.name == localNode)
            let text = try host.corosyncConfiguration(matching: local, session)
            return QdeviceNode(host: host, configuration: text)
        }
    }

    /// Returns a corosync.conf with `section` as its quorum device, or without a device if `section` is `nil`.
    func configuration(_ text: String? = nil, device section: [String]?) throws(CommandFailure) -> String {
        do { return try ClusterSettings.text(text ?? local.text, file: file, quorumDevice: section) } catch {
            throw CommandFailure(.configuration, error.description)
        }
    }

    /// Writes the `device` section to corosync.conf on all nodes, or removes it, and reloads the files.
    func configure(_ nodes: [QdeviceNode], device section: [String]?) throws(CommandFailure) {
        try configure(nodes) { text throws(CommandFailure) in try configuration(text, device: section) }
    }

    /// Replaces corosync.conf on each node with the result of `edit`, and reloads the files.
    func configure(_ nodes: [QdeviceNode], edit: (String) throws(CommandFailure) -> String) throws(CommandFailure) {
        // The rollback runs in reverse order, so it reloads after it has restored all files.
        undoSteps.append(reload)
        for node in nodes {
            let text = try edit(node.configuration)
            try step("updating corosync.conf on \(node.host.name)") { () throws(CommandFailure) in
                try node.host.replaceFile(file, with: text)
            } undo: { [file] () throws(CommandFailure) in
                try node.host.replaceFile(file, with: node.configuration)
            }
        }
        try reload()
    }

    private func reload() throws(CommandFailure) {
        do { try session.run(["corosync", "reload"]) } catch {
            throw error as? CommandFailure ?? CommandFailure(.failure, "could not reload \(file)")
        }
    }

    /// Performs one step of the change. `undo` is part of any later rollback, even if the step fails halfway.
    func step(_ progress: String, _ action: Step, undo: Step? = nil) throws(CommandFailure) {
        if session.facilities.interruptions.isWaiting() { throw CommandFailure(.failure, "interrupted") }
        session.console.progress(progress + " …")
        defer { session.console.progress("") }
        if let undo { undoSteps.append(undo) }
        try action()
    }

    /// Runs `steps`, and undoes them if one fails or the user interrupts.
    func perform(_ steps: Step) throws(CommandFailure) {
        session.facilities.interruptions.hold()
        defer {
            undoSteps = []
            session.facilities.interruptions.release()
        }
        do { try steps() } catch {
            var outcome = "The cluster was left as it was."
            for undo in undoSteps.reversed() {
                do { try undo() } catch {
                    session.console.error("while rolling back: \(error.message)")
                    outcome =
                        "The rollback is incomplete. To compare the nodes, run: \(session.programName) corosync diff."
                }
            }
            throw CommandFailure(error.code, error.message, advice: outcome + (error.advice.map { " " + $0 } ?? ""))
        }
    }
}
