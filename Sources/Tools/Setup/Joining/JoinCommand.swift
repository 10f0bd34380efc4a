internal import APIMessages
internal import Applications
internal import CRMCommands
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import JSONText
internal import Linux
internal import ToolSupport

/// `cluster join`: adds this host to a running cluster.
let joinCommand = Command(
    "join", "Add this host to a running cluster", usage: ["TOKEN", "-", "-c HOST"],
    details: """
        To get a TOKEN, run "crm cluster invite" on a cluster node, or use -c HOST to fetch one over SSH. This host
        receives corosync.conf and the cluster key, all nodes add it to their configuration, and its daemon starts.
        Running resources are not affected. Use - to read the token from standard input, which hides it from other users
        of this host.
        """,
    options: quietAndYesOptions + [
        CommandOption("cluster-node", "c", value: "HOST", "Fetch an invitation from this cluster node over SSH")
    ] + addressOptions + sshAgentOptions + unsupportedOptions.map(\.option)
) { session, arguments in
    try arguments.refuse(unsupportedOptions, of: "join")
    let typed = try arguments.word(0) == "-" ? session.console.readSecret(prompt: "Token: ") ?? "" : arguments.word(0)
    if let typed { hideFromProcessList(typed) }
    // If an interrupted attempt already installed the files, only the daemon remains to be started.
    if let word = typed, let token = try? InvitationToken(reading: word),
        (try? session.connection().activity()) == nil, let present = try? LocalCorosyncConfiguration(session).settings,
        present.node(named: nodeName(arguments, session)) != nil,
        present.nodes.contains(where: { $0.addresses.contains { $0.address == token.host } })
    {
        return try begin(session, nodeName(arguments, session), isQuiet: arguments.has("quiet"))
    }
    let machine = try NewNodeSetup(session)
    let token: InvitationToken
    switch (typed, arguments.value("cluster-node")) {
    case (let word?, nil): token = try InvitationToken(reading: word)
    case (nil, let host?): token = try invitation(of: host)
    default:
        throw CommandFailure.usage(
            "cluster join: expected a TOKEN or -c HOST",
            advice: "To get the complete command, run on a cluster node: crm cluster invite")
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

private let unsupportedOptions = [
    UnsupportedOption("watchdog", "w", value: "DEVICE", "In corosync.conf, set: resources { watchdog_device: DEVICE }")
]

private func join(
    _ token: InvitationToken, _ machine: NewNodeSetup, _ session: Session, _ arguments: Arguments
) throws(CommandFailure) {
    let line = try call(token, session)
    let usual = NetworkInterfaces.address(towards: token.host)
    let selection = AddressSelection(arguments)
    let known = InterfaceAddress.ofLocalHost(reachableOnly: true)
    let likely = known.filter { $0.address == usual } + known.filter { $0.address != usual }
    let request = JoinRequest(
        name: nodeName(arguments, session),
        addresses: try selection.isEmpty ? likely : selection.chosen(from: known, usual: usual),
        isChosen: !selection.isEmpty)
    var prepared: NodeFiles?
    var units: [String] = []
    do {
        try line.send(request.json)
        while true {
            guard let answer = JoinAnswer(try line.receive(within: .seconds(90))) else {
                throw JoinConnectionError("received an invalid reply")
            }
            switch answer {
            case .refusal(let reason):
                throw CommandFailure(.failure, "\(token.host) refused to add this host: \(reason)")
            case .offer(let files, let clock, let unitsOfCluster):
                try check(files, clock: clock, name: request.name, session)
                prepared = files
                units = unitsOfCluster
                try machine.prepare(files)
                try line.send(.object(["ready": .bool(true)]))
            case .welcome:
                guard let prepared else { throw JoinConnectionError("the inviting node did not send corosync.conf") }
                // The cluster now counts this host as a node, so finish even if interrupted.
                session.facilities.interruptions.hold()
                defer { session.facilities.interruptions.release() }
                do throws(CommandFailure) {
                    try establish(prepared, on: machine, session)
                    try? line.send(.object(["done": .bool(true)]))
                    if hasServiceManager(session) { CompetingUnits(session).disable(units, alsoStop: true) }
                    return try begin(session, request.name, isQuiet: arguments.has("quiet"))
                } catch {
                    let remedy =
                        "\(request.name) has already been added to the cluster. To continue, run: \(session.programName) "
                        + "cluster start. To cancel, run on another node: \(session.programName) cluster remove \(request.name)"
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
            .disconnected, "the connection to \(token.host) was lost: \(error)",
            advice: "Nothing was changed on this host. You can run the same command again.")
    }
}

private func call(_ token: InvitationToken, _ session: Session) throws(CommandFailure) -> JoinConnection {
    let remedy =
        "An invitation is valid for one host and a limited time. To get a new one, run on a cluster node: "
        + "\(session.programName) cluster invite"
    do throws(JoinConnectionError) {
        return try JoinConnection(try JoinSockets.open(to: token.host, port: token.port), secret: token.secret)
    } catch {
        throw error.isWrongSecret
            ? CommandFailure(.notPermitted, "\(token.host) does not recognize this invitation token", advice: remedy)
            : CommandFailure(
                .noHost, "cannot connect to \(token.host) on TCP port \(token.port): \(error)",
                advice: remedy)
    }
}

/// Checks that this host can use the configuration files received from the cluster, before the cluster adds it as a
/// node.
///
/// - Parameters:
///   - clock: The inviting node's time in seconds since the epoch, used to warn about clock skew.
///   - name: This host's node name.
private func check(_ files: NodeFiles, clock: Int64, name: String, _ session: Session) throws(CommandFailure) {
    let settings: ClusterSettings
    do { settings = try ClusterSettings.parse(files.configuration, file: "corosync.conf").settings } catch {
        throw CommandFailure(
            .configuration, "this host cannot parse the cluster's corosync.conf: \(error)",
            advice: "Install the same version of Lockstep on all nodes.")
    }
    for link in settings.links {
        guard let own = settings.node(named: name)?.addresses.first(where: { $0.link == link.number }) else { continue }
        try requireFreePort(link.port, at: own.address)
    }
    let unresolvable = settings.nodes.flatMap(\.addresses).map(\.address).filter {
        (try? HostAddress.all(of: $0)) == nil
    }
    guard unresolvable.isEmpty else {
        throw CommandFailure(
            .noHost,
            "this host cannot resolve the names of these cluster nodes: "
                + unresolvable.joined(separator: ", "),
            advice: "Add them to /etc/hosts, then join again.")
    }
    warnOfFirewalls(session)
    let difference = abs(Int64(time(nil)) - clock)
    if difference > 2 {
        session.console.warning(
            "this host's clock differs from the cluster's by \(difference) s, so log timestamps will not match. "
                + "Install chrony on all nodes.")
    }
}

/// Starts the new node and waits until it has joined the others with quorum.
private func begin(_ session: Session, _ name: String, isQuiet: Bool) throws(CommandFailure) {
    try startDaemon(session, enables: true)
    guard let activity = session.wait.forActivity(within: 30, where: { $0.members.count > 1 && $0.isQuorate }) else {
        throw CommandFailure(
            .timeout, "\(name) has started but has not formed a quorate cluster with the other nodes after 30 s",
            advice:
                "Check that no firewall blocks UDP port 5405. To see the link status, run: \(session.programName) messaging"
        )
    }
    // Until then, this node may not have the cluster's configuration.
    _ = session.wait.forActivity(within: 5) { $0.phase != .joining }
    warnOfLocalData(on: activity.node, hasJoined: true, session)
    if isQuiet { return }
    let others = activity.members.filter { $0 != activity.node }
    session.console.note("\(activity.node) has joined the cluster with \(list(others, last: "and"))")
    // Report anything that still prevents resources from starting, as `status` would.
    if let status = try? session.cluster.status() {
        for obstacle in StatusWarnings(session).obstacles(status, activity) { session.console.note(obstacle) }
    }
    if let clocks = StatusWarnings(session).clockWarning(activity) { session.console.note(clocks) }
}

// MARK: - By ssh

/// Runs `crm cluster invite` over SSH on `host`, an existing cluster node, and returns the invitation token.
private func invitation(of host: String) throws(CommandFailure) -> InvitationToken {
    let lines = try SSHLogin(host).run("lockstep cluster invite --quiet")
    guard let word = lines.split(whereSeparator: \.isWhitespace).last else {
        throw CommandFailure(.protocolError, "\(host) did not return an invitation token")
    }
    return try InvitationToken(reading: String(word))
}

/// Invites another host and runs the join command on it over SSH.
func addOverSSH(_ host: String, _ session: Session) throws(CommandFailure) {
    let token = try openInvitation(session, Arguments(words: []), for: .seconds(120))
    try SSHLogin(host).run("lockstep cluster join -", input: token.text)
}
