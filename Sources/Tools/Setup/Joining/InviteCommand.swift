internal import APIMessages
internal import Basics
internal import CRMCommands
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import JSONText
internal import Linux
internal import ToolSupport

/// `cluster invite`: allows another host to join the cluster.
let inviteCommand = Command(
    "invite", "Print a command that lets another host join the cluster", usage: ["[OPTIONS]"],
    details: """
        Prints a join command with a token that is valid for one host. The token contains an address of this node and a
        secret. The new host uses it to fetch the cluster's configuration and key over an encrypted connection (TCP port
        7632, or another port if that one is in use). All nodes add the new node before it starts. With --wait, the
        command returns when the host has joined, and Ctrl-C withdraws the invitation.
        """,
    options: [
        CommandOption("for", value: "TIME", "How long the invitation is valid (default: 30min)"),
        CommandOption("address", value: "ADDRESS", "Address to listen on (default: this node's cluster address)"),
        CommandOption("port", value: "PORT", "TCP port (default: 7632, or a free port if it is in use)"),
        CommandOption("quiet", "q", "Print only the join command"),
        CommandOption("withdraw", "Withdraw all invitations issued by this node"),
    ]
) { session, arguments in
    if let place = BackgroundProcess.secret(session.environment) {
        let invitations = InvitationStore(path: place)
        return arguments.word(0) == joinHandlerArgument
            ? serveJoiningHost(invitations, session) : runInvitationListener(invitations, session)
    }
    if let word = arguments.word(0) {
        throw CommandFailure.usage(
            "cluster invite: unexpected argument \"\(word)\"", advice: "An invitation does not name a host.")
    }
    if arguments.has("withdraw") { return withdrawInvitations(session) }
    if !arguments.has("port") { warnOfFirewalls(isInviting: true, session) }
    try invite(session, arguments)
}.checkingOwnArguments

/// The argument that marks a background process as the handler for one joining host.
private let joinHandlerArgument = "visitor"

/// Withdraws all invitations. Their listeners notice within a second and exit.
func withdrawInvitations(_ session: Session) {
    let baseDirectory = InvitationStore.baseDirectory(root: session.root)
    for host in directoryEntries(baseDirectory) {
        for name in directoryEntries("\(baseDirectory)/\(host)") where name != "lock" && name != "door" {
            unlink("\(baseDirectory)/\(host)/\(name)")
        }
    }
}

private func invitationTime(_ arguments: Arguments) throws(CommandFailure) -> Duration {
    let text = arguments.value("for") ?? "30min"
    guard let time = Duration(timeText: text), (.seconds(10) ... .seconds(86_400)).contains(time) else {
        throw .usage("invalid value \"\(text)\" for --for, expected a time from 10s to 24h")
    }
    return time
}

/// Creates an invitation and prints the join command.
func invite(_ session: Session, _ arguments: Arguments) throws(CommandFailure) {
    let time = try invitationTime(arguments)
    let token = try openInvitation(session, arguments, for: time)
    if !arguments.has("quiet") {
        session.console.note("run this command on the new node within \(time.minutesText):")
    }
    session.console.print("\(session.programName) cluster join \(token.text)")
    guard session.options.waits, let before = try session.connection().activity()?.members else { return }
    let deadline = WaitDeadline(time)
    session.facilities.interruptions.hold()
    defer { session.facilities.interruptions.release() }
    while !deadline.isOver {
        if session.facilities.interruptions.isWaiting() {
            InvitationStore(root: session.root, host: token.host).withdraw(InvitationToken.name(of: token.secret))
            throw CommandFailure(.failure, "interrupted: the invitation was withdrawn")
        }
        let members = (try? session.connection().activity())?.members ?? before
        if let new = members.first(where: { !before.contains($0) }) {
            return session.console.note("\(new) has joined")
        }
        session.facilities.pause(.milliseconds(200))
    }
    throw CommandFailure(.timeout, "no node joined within \(time.minutesText)")
}

extension Duration {
    fileprivate var minutesText: String {
        let seconds = components.seconds
        return seconds % 60 == 0 ? "\(seconds / 60) minutes" : "\(seconds) seconds"
    }
}

/// Creates an invitation, and starts a background listener for it if necessary.
func openInvitation(
    _ session: Session, _ arguments: Arguments, for time: Duration
) throws(CommandFailure) -> InvitationToken {
    guard let activity = try session.connection().activity() else {
        throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
    }
    let present = try LocalCorosyncConfiguration(session)
    _ = try present.files(configuration: present.text)
    guard let host = arguments.value("address") ?? present.settings.node(named: activity.node)?.addresses.first?.address
    else {
        throw CommandFailure(
            .configuration, "node \(activity.node) is not listed in \(present.settings.file)",
            advice: "Specify the address at which the new host can reach this node with --address ADDRESS.")
    }
    var port: UInt16?
    if let text = arguments.value("port") {
        guard let number = UInt16(text), number > 0 else {
            throw .usage("invalid value \"\(text)\" for --port, expected 1 to 65535")
        }
        port = number
    }
    do {
        let secret = InvitationToken.secret(from: randomBytes(InvitationToken.secretLength))
        let invitations = InvitationStore(root: session.root, host: host)
        let found = try invitations.invite(secret, for: time.components.seconds, at: port) {
            let door = try JoinSockets.listen(at: host, port: port ?? InvitationToken.standardPort)
            defer { close(door.descriptor) }
            return (try startInBackground([], invitations, door.descriptor, session), door.port)
        }
        return InvitationToken(secret: secret, host: host, port: found)
    } catch let error as CommandFailure {
        throw error
    } catch {
        throw CommandFailure(.unavailable, "cannot listen for joining nodes on \(host): \(error)")
    }
}

// MARK: - The inviting node's side

private func startInBackground(
    _ words: [String], _ invitations: InvitationStore, _ input: Int32, _ session: Session
) throws(CommandFailure) -> pid_t {
    let place = session.root.map { ["--root", $0] } ?? []
    return try BackgroundProcess.start(
        [session.programName] + place + ["cluster", "invite"] + words, input: input, secret: invitations.path)
}

/// Accepts connections on the listening socket passed as standard input, until no invitations remain.
private func runInvitationListener(_ invitations: InvitationStore, _ session: Session) {
    signal(SIGCHLD, SIG_DFL)
    var listener = JoinListener(STDIN_FILENO)
    while !invitations.stopListeningIfIdle() {
        listener.runOnce { try? startInBackground([joinHandlerArgument], invitations, $0, session) }
    }
}

/// Handles one joining host on the socket passed as standard input, and logs the outcome. A peer without a token gets
/// no reply.
private func serveJoiningHost(_ invitations: InvitationStore, _ session: Session) {
    let address = HostAddress.other(of: STDIN_FILENO)?.text ?? "an unknown address"
    var name = ""
    let line = try? JoinConnection(STDIN_FILENO) { given in
        name = given
        return invitations.secret(named: given)
    }
    guard let line, invitations.claim(name) else {
        return logSecurityEvent("join from \(address) refused: no valid token", isWarning: true, session)
    }
    let subject = "join from \(address) with invitation \(name)"
    var hasSentKey = false
    do {
        try receive(line, session) { node in
            let machine = "\(node) at \(address)"
            let owner = try invitations.bind(name, to: machine)
            guard owner == machine else {
                throw JoinRefusal(
                    "this token was already used by \(owner). For a new one, run on a cluster node: crm cluster invite")
            }
            if !hasSentKey { logSecurityEvent("\(subject): sending the cluster key to \(node)", session) }
            hasSentKey = true
        }
        invitations.withdraw(name)
        logSecurityEvent("\(subject) succeeded", session)
    } catch {
        invitations.releaseInvitation(name)
        let advice = ". That host has the cluster key; if you do not trust it, run: crm cluster key --new"
        logSecurityEvent("\(subject) failed: \(error)\(hasSentKey ? advice : "")", isWarning: true, session)
        if !(error is JoinConnectionError) { try? line.send(JoinAnswer.refusal("\(error)").json) }
    }
}

/// Runs the join protocol to add a host to the cluster.
///
/// - Parameter authorize: Called with the host's node name before the key is sent. It throws to prevent that.
/// - Throws: The reason why the host did not join.
private func receive(_ line: JoinConnection, _ session: Session, authorize: (String) throws -> Void) throws {
    let request = try JoinRequest(try line.receive(within: .seconds(30)))
    // Retry, because another host may join or leave before this one is ready.
    let deadline = WaitDeadline(.seconds(45))
    while !deadline.isOver {
        let present = try LocalCorosyncConfiguration(session)
        let online = try session.connection().activity()?.members ?? []
        let admission = try Admission(of: request, to: present.settings, online: online)
        let offer = JoinAnswer.offer(
            try present.files(configuration: try admission.configuration(after: present)), clock: Int64(time(nil)),
            units: try session.editor.draft().competingUnits)
        try authorize(request.name)
        try line.send(offer.json)
        guard try line.receive(within: .seconds(60))["ready"]?.bool == true else {
            throw JoinConnectionError("the joining host did not confirm that it is ready")
        }
        do throws(CommandFailure) {
            if case .new(let change) = admission { try session.connection().perform(.changeFiles(change)) }
        } catch {
            let isOther = try LocalCorosyncConfiguration(session).text != present.text
            guard error.code == .outdated || isOther else { throw error }
            session.facilities.pause(.milliseconds(500))
            continue
        }
        try line.send(JoinAnswer.welcome.json)
        guard try line.receive(within: .seconds(30))["done"]?.bool == true else {
            throw JoinConnectionError("the joining host did not confirm that it installed the configuration")
        }
        return
    }
    throw JoinRefusal("too many hosts are joining at the same time; try again")
}

extension Admission {
    fileprivate func configuration(after present: LocalCorosyncConfiguration) throws -> String {
        switch self {
        case .known: present.text
        case .new(let change): try ClusterSettings.text(present.text, file: present.settings.file, after: change)
        }
    }
}

extension LocalCorosyncConfiguration {
    /// Returns the files that a new node needs.
    func files(configuration: String) throws(CommandFailure) -> NodeFiles {
        var files = NodeFiles(configuration: configuration)
        let crypto = settings.totem.crypto
        guard crypto.keyFile == nil else {
            throw CommandFailure(
                .unavailable,
                "cannot send the cluster key automatically because it is in a custom location: \(crypto.keyFile ?? "")",
                advice: "Copy the key and corosync.conf to the new host yourself, "
                    + "or move the key to \(directory.authKey) and remove the keyfile option."
            )
        }
        if crypto.key == nil, fileExists(directory.authKey) { files.key = try readFile(directory.authKey) }
        if fileExists(directory.remoteKey) { files.remoteKey = try readFile(directory.remoteKey) }
        return files
    }
}
