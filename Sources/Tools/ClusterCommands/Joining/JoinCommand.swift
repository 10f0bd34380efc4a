internal import ClusterConfiguration
internal import Glibc
internal import JSONText
internal import NetworkAddresses
internal import SystemAccess
internal import TLSSessions
internal import ToolReports

/// `cluster join`: this machine becomes a node of a running cluster.
let joinCommand = Command(
    "join", "Make this machine a node of a running cluster", usage: ["TOKEN", "-", "-c HOST"],
    details: """
        TOKEN is what a node of the cluster prints for: crm cluster invite. With -c HOST the invitation is fetched by ssh. The machine
        gets corosync.conf and the key, all members learn of it, and its daemon starts. Services that run are not touched.
        With - the token is read from standard input, where other users of this machine cannot see it.
        """,
    options: mannerOptions + [
        CommandOption("cluster-node", "c", value: "HOST", "Ask this node of the cluster by ssh")
    ] + addressOptions + foreignOptions.map(\.option)
) { session, arguments in
    try arguments.refuse(foreignOptions, of: "join")
    let typed = arguments.word(0) == "-" ? session.console.readSecret(prompt: "Token: ") ?? "" : arguments.word(0)
    if let typed { hideFromProcessList(typed) }
    // An attempt that was interrupted had come so far that only the start was missing.
    if let word = typed, let token = try? InvitationToken(reading: word),
        (try? session.connection().activity()) == nil, let present = try? PresentCluster(session).settings,
        present.node(named: session.nodeName(arguments)) != nil,
        present.nodes.contains(where: { $0.addresses.contains { $0.address == token.host } })
    {
        return try begin(session, session.nodeName(arguments), isQuiet: arguments.has("quiet"))
    }
    let machine = try FreshMachine(session)
    let token: InvitationToken
    switch (typed, arguments.value("cluster-node")) {
    case (let word?, nil): token = try InvitationToken(reading: word)
    case (nil, let host?): token = try invitation(of: host)
    default:
        throw CommandFailure.usage(
            "cluster join: expected a TOKEN, or -c HOST",
            advice: "On a node of the cluster, this prints the whole command: crm cluster invite")
    }
    try join(token, machine, session, arguments)
}

/// Overwrites an argument of this process, which every local user can read in /proc.
private func hideFromProcessList(_ argument: String) {
    for index in 0..<Int(CommandLine.argc) {
        guard let text = CommandLine.unsafeArgv[index], strcmp(text, argument) == 0 else { continue }
        memset(text, Int32(UInt8(ascii: "*")), strlen(text))
    }
}

private let foreignOptions = [
    ForeignOption("watchdog", "w", value: "DEVICE", "resources { watchdog_device: DEVICE } in corosync.conf does it.")
]

private func join(
    _ token: InvitationToken, _ machine: FreshMachine, _ session: Session, _ arguments: Arguments
) throws(CommandFailure) {
    let line = try call(token, session)
    let usual = NetworkInterfaces.address(towards: token.host)
    let wish = AddressWish(arguments)
    let known = MachineAddress.ofThisMachine(areForOthers: true)
    let likely = known.filter { $0.address == usual } + known.filter { $0.address != usual }
    let request = JoinRequest(
        name: session.nodeName(arguments),
        addresses: try wish.isEmpty ? likely : wish.chosen(from: known, usual: usual), isChosen: !wish.isEmpty)
    var prepared: NodeFiles?
    var units: [String] = []
    do {
        try line.send(request.json)
        while true {
            guard let answer = JoinAnswer(try line.receive(within: .seconds(90))) else {
                throw LineBreak("its answer cannot be understood")
            }
            switch answer {
            case .refusal(let reason):
                throw CommandFailure(.failure, "\(token.host) does not take this machine in: \(reason)")
            case .offer(let files, let clock, let unitsOfCluster):
                try check(files, clock: clock, name: request.name, session)
                prepared = files
                units = unitsOfCluster
                try machine.prepare(files)
                try line.send(.object(["ready": .bool(true)]))
            case .welcome:
                guard let prepared else { throw LineBreak("its answers have another order") }
                // The cluster counts on this machine from now on.
                session.facilities.interruptions.hold()
                defer { session.facilities.interruptions.release() }
                do throws(CommandFailure) {
                    try establish(prepared, on: machine, session)
                    try? line.send(.object(["done": .bool(true)]))
                    if hasServiceManager(session) { session.stopStarting(units, endsThem: true) }
                    return try begin(session, request.name, isQuiet: arguments.has("quiet"))
                } catch {
                    let remedy =
                        "The cluster counts \(request.name) as a node already. To go on: \(session.programName) cluster start. "
                        + "To give it up, on another node: \(session.programName) cluster remove \(request.name)"
                    throw CommandFailure(
                        error.code, error.message,
                        advice: [error.advice, remedy].compactMap { $0 }.joined(separator: "\n"))
                }
            }
        }
    } catch {
        if let prepared { machine.discard(prepared) }
        if let failure = error as? CommandFailure { throw failure }
        throw CommandFailure(
            .disconnected, "the talk with \(token.host) broke off: \(error)",
            advice: "Nothing has changed on this machine. The same command may be given again.")
    }
}

private func call(_ token: InvitationToken, _ session: Session) throws(CommandFailure) -> SecureLine {
    let remedy =
        "An invitation is good for one machine and a limited time. A new one, on a node of the cluster: "
        + "\(session.programName) cluster invite"
    do throws(LineBreak) {
        return try SecureLine(try Connections.open(to: token.host, port: token.port), secret: token.secret)
    } catch {
        throw error.isForeign
            ? CommandFailure(.notPermitted, "\(token.host) does not know this invitation", advice: remedy)
            : CommandFailure(
                .noHost, "nobody waits for this machine at \(token.host), TCP port \(token.port): \(error)",
                advice: remedy)
    }
}

/// Looks whether this machine could live with what it is offered, before anybody counts on it.
private func check(_ files: NodeFiles, clock: Int64, name: String, _ session: Session) throws(CommandFailure) {
    let settings: ClusterSettings
    do { settings = try ClusterSettings.parse(files.configuration, file: "corosync.conf").settings } catch {
        throw CommandFailure(
            .configuration, "this machine cannot read the cluster's configuration: \(error)",
            advice: "Install the same version of Lockstep everywhere.")
    }
    for link in settings.links {
        guard let own = settings.node(named: name)?.addresses.first(where: { $0.link == link.number }) else { continue }
        try requireFreePort(link.port, at: own.address)
    }
    let strangers = settings.nodes.flatMap(\.addresses).map(\.address).filter { (try? HostAddress.all(of: $0)) == nil }
    guard strangers.isEmpty else {
        throw CommandFailure(
            .noHost,
            "the cluster's nodes are known by names that this machine cannot resolve: "
                + strangers.joined(separator: ", "),
            advice: "Add them to /etc/hosts, then join again.")
    }
    session.warnOfFirewalls()
    let difference = abs(Int64(time(nil)) - clock)
    if difference > 2 {
        session.console.warning(
            "the clock of this machine differs from the cluster's by \(difference) s: logs will not fit together. "
                + "Install chrony on all nodes.")
    }
}

/// Starts the new node and waits until it has met the others.
private func begin(_ session: Session, _ name: String, isQuiet: Bool) throws(CommandFailure) {
    try startDaemon(session, enables: true)
    guard let activity = session.activity(within: 30, where: { $0.members.count > 1 && $0.isQuorate }) else {
        throw CommandFailure(
            .timeout, "\(name) runs, and hears no other node after 30 s",
            advice: "Does a firewall keep UDP port 5405 closed? How the links stand: \(session.programName) messaging")
    }
    if isQuiet { return }
    let others = activity.members.filter { $0 != activity.node }
    session.console.note("\(activity.node) is in the cluster now, with \(list(others, last: "and"))")
    // What is still to be done before anything starts; a moment later the status says the same.
    if let status = try? session.status() {
        for obstacle in session.obstacles(status, activity) { session.console.note(obstacle) }
    }
    if let clocks = session.clockWarning(activity) { session.console.note(clocks) }
}

// MARK: - By ssh

/// Asks a node of the cluster for an invitation.
private func invitation(of host: String) throws(CommandFailure) -> InvitationToken {
    let lines = try shellOutput(on: host, "crm cluster invite --quiet")
    guard let word = lines.split(whereSeparator: \.isWhitespace).last else {
        throw CommandFailure(.protocolError, "\(host) gives no invitation")
    }
    return try InvitationToken(reading: String(word))
}

/// Invites another machine and has it join.
func addByShell(_ host: String, _ session: Session) throws(CommandFailure) {
    let token = try openInvitation(session, Arguments(words: []), for: .seconds(120))
    _ = try shellOutput(on: host, "crm cluster join -", input: token.text)
}

/// What a command prints on another machine, as root; questions and errors of ssh come to this terminal.
///
/// - Parameters:
///   - isPatient: whether the user may be asked for a password. Else a machine that does not let us in at once has not answered.
///   - input: a line for its standard input. It appears in no process's arguments.
func shellOutput(
    on host: String, _ command: String, isPatient: Bool = true, input: String? = nil
) throws(CommandFailure) -> String {
    guard !host.hasPrefix("-"), !host.contains(where: { $0.isWhitespace || $0 == "'" }) else {
        throw .usage("\"\(host)\" is no name of a host")
    }
    let target = host.contains("@") ? host : "root@\(host)"
    let options = isPatient ? [] : ["-T", "-o", "BatchMode=yes", "-o", "ConnectTimeout=3"]
    var ssh = Subprocess("ssh", options + [target, command])
    ssh.searchesPath = true
    if let input { ssh.input = .bytes(Array("\(input)\n".utf8)) }
    if !isPatient { (ssh.input, ssh.errorOutput) = (.null, .null) }
    let termination: Subprocess.Termination
    let output: [UInt8]
    do { (termination, output) = try ssh.capture() } catch { throw CommandFailure(.failure, "cannot run \(error)") }
    guard termination == .exited(0) else {
        throw CommandFailure(
            .failure, "this failed on \(host): \(command)",
            advice: "Can you type this without a password? ssh \(target)")
    }
    return String(decoding: output, as: UTF8.self)
}
