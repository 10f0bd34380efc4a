internal import APIMessages
internal import Basics
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import Fencing
internal import Linux
internal import Scheduler
internal import ToolSupport

/// `fencing setup witness`. Without a location in `words`, it checks and repairs the present witness.
func setUpWitness(_ words: [String], _ session: Session, _ arguments: Arguments) throws {
    let program = session.programName
    let local = try LocalCorosyncConfiguration(session)
    let present = local.settings.witness
    guard words.count <= 1, let place = words.first ?? present?.place, !WitnessHost.name(in: place).isEmpty,
        !place.contains(where: { $0.isNewline || "{}#".contains($0) })
    else { throw CommandFailure.usage("fencing setup witness: expected [USER@]HOST or /DIRECTORY") }
    guard local.settings.nodes.count == 2 else {
        throw CommandFailure(
            .configuration, "a witness requires exactly two nodes, but this cluster has \(local.settings.nodes.count)",
            advice: local.settings.nodes.count < 2
                ? "To add the second node, run: \(program) cluster invite"
                : "With three or more nodes, run: \(program) fencing setup watchdog")
    }
    guard local.settings.quorum.device == nil else {
        throw CommandFailure(
            .configuration, "a witness cannot be combined with a quorum device",
            advice: "To remove the device, run: \(program) cluster remove --qdevice")
    }
    let location = try location(place, arguments, local.settings)
    try WitnessSteps(session).requireBothNodes(local.settings)
    let device = arguments.value("watchdog")
    if let present, present.location != location || device ?? present.watchdogDevice != present.watchdogDevice {
        throw CommandFailure(
            .exists,
            "the cluster already uses the witness \(present.location) and the watchdog \(present.watchdogDevice)",
            advice: "To change either, first run: \(program) fencing remove witness")
    }
    if present == nil { try refusePausedWatchdogs(session) }
    var setup = try WitnessSetup(session, local, at: location, watchdog: device)
    try setup.run(login: arguments.has("manual") ? nil : place)
    try WitnessSteps(session).setClusterOptions(["stonith-watchdog-timeout": "-1", "stonith-enabled": "true"])
    session.console.note("both nodes use the witness, and fencing is enabled")
    for line in WitnessWarnings(session).witnessSummary() { session.console.printLines(line) }
    if arguments.has("for-real") {
        try session.run(["fencing", "setup", "--for-real"] + (arguments.has("yes") ? ["--yes"] : []))
    }
}

private func location(
    _ place: String, _ arguments: Arguments, _ settings: ClusterSettings
) throws(CommandFailure) -> WitnessSettings.Location {
    if place.hasPrefix("/") {
        for option in ["port", "manual"] where arguments.has(option) {
            throw .usage("--\(option) does not apply to a directory")
        }
        return .directory("/" + place.split(separator: "/").joined(separator: "/"))
    }
    let host = WitnessHost.name(in: place)
    var usual = WitnessSettings.defaultPort
    if case .server(host, let port) = settings.witness?.location { usual = port }
    guard let port = UInt16(arguments.value("port") ?? String(usual)), port > 0 else {
        throw .usage("invalid value for --port, expected a number from 1 to 65535")
    }
    func addresses(_ name: String) -> Set<String> { Set(((try? HostAddress.all(of: name)) ?? []).compactMap(\.text)) }
    let own = addresses(host)
    for node in settings.nodes
    where NodeName(host).matches(node.name)
        || node.addresses.contains(where: { !own.isDisjoint(with: addresses($0.address)) })
    {
        throw .usage("\(host) is the cluster node \(node.name)", advice: "The witness must be a third machine.")
    }
    guard !own.isEmpty else {
        throw CommandFailure(.dataError, "\"\(host)\" is neither an IP address nor a resolvable host name")
    }
    return .server(host: host, port: port)
}

/// `fencing remove witness`.
func removeWitness(_ session: Session, _ arguments: Arguments) throws {
    guard arguments.word(0) == "witness", arguments.words.count <= 2 else {
        throw CommandFailure.usage(
            "fencing remove: expected \"witness\"",
            advice: "To remove a fence device, run: \(session.programName) configure delete ID")
    }
    try session.requireCluster(for: "removing the witness")
    try session.options.refuseConfirmWithin(of: "\"fencing remove\"")
    let local = try LocalCorosyncConfiguration(session)
    guard let witness = local.settings.witness else { return session.console.note("the cluster has no witness") }
    try WitnessSteps(session).requireBothNodes(local.settings)
    let present = try session.cluster.snapshot(of: session.connection().document())
    let fencing = present.fencing()
    let bare = local.settings.nodes.map(\.name).filter {
        fencing.ways(toFence: $0).allSatisfy { $0.contains(FencingConfiguration.watchdog) }
    }
    let isUnprotected = !bare.isEmpty && present.status.summary.options.isFencingEnabled
    if isUnprotected {
        try requireConsent(
            "Without the witness, nothing can fence \(list(bare, last: "or")), so resources will not be recovered.",
            isGiven: arguments.has("yes"), session)
    }
    try WitnessSteps(session).setClusterOptions(["stonith-watchdog-timeout": nil])
    do throws(CommandFailure) {
        try session.connection().perform(.changeFiles(.init(.setWitness(nil), basis: local.settings.nodeListDigest)))
        try WitnessSteps(session).waitForWitness(stableFor: 5) { $0 == nil ? nil : "the daemon still uses the witness" }
    } catch {
        let advice = "Fencing by watchdog is already off. Repeat this command, or to turn it on again, run: "
        throw CommandFailure(error.code, error.message, advice: advice + "\(session.programName) fencing setup witness")
    }
    session.console.note("the cluster no longer uses the witness \(witness.location)")
    WitnessSteps(session).unregister(witness, login: arguments.word(1) ?? witness.place)
    if isUnprotected {
        session.console.warning(
            "the cluster cannot recover resources until you run: \(session.programName) fencing setup")
    }
}

extension WitnessSettings {
    /// The host or the directory.
    var place: String {
        switch location {
        case .server(let host, _): host
        case .directory(let path): path
        }
    }
}

/// The steps that setting up and removing a witness have in common.
struct WitnessSteps {
    private let session: Session

    init(_ session: Session) { self.session = session }

    fileprivate func requireBothNodes(_ settings: ClusterSettings) throws(CommandFailure) {
        let members = try session.connection().activity()?.members ?? []
        for node in settings.nodes where !members.contains(node.name) {
            throw CommandFailure(
                .unavailable, "cannot change the witness while \(node.name) is offline",
                advice:
                    "Start it first. If it is permanently down, run: \(session.programName) cluster remove \(node.name)"
            )
        }
    }

    /// Sets cluster options, whichever of their names is in use. A value of `nil` removes the option.
    func setClusterOptions(_ options: KeyValuePairs<String, String?>) throws(CommandFailure) {
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            for (name, value) in options where draft.clusterOption(name) != value {
                for alias in OptionTable.cluster[name]?.names ?? [name] {
                    try? draft.removeOptions([alias], from: .clusterOptions)
                }
                if let value { try draft.add(try parseStatement(["property", "\(name)=\(value)"])) }
            }
        }
    }

    /// Polls every 100 ms until `problem` has returned `nil` for `stableFor` polls in a row. Throws after 20 s.
    func waitForWitness(stableFor: Int, _ problem: (NodeStatus.Witness?) -> String?) throws(CommandFailure) {
        var (quiet, last) = (0, "")
        for _ in 0..<200 {
            let found = problem(try session.connection().activity()?.witness)
            (quiet, last) = (found == nil ? quiet + 1 : 0, found ?? last)
            if quiet >= stableFor { return }
            session.facilities.pause(.milliseconds(100))
        }
        throw CommandFailure(.timeout, "\(last) (see \(session.logFile))")
    }

    /// Removes the cluster's record from the witness, or says how to do that.
    func unregister(_ witness: WitnessSettings, login: String?, restoration: String = "") {
        if case .directory(let path) = witness.location {
            let own = "\(path)/\(witness.id)"
            if !runShellLine("timeout -s KILL 10 rm -rf -- \"$1\"", own) {
                session.console.warning("could not delete \(own), which is no longer needed")
            }
        } else if let login {
            do { try WitnessHost(login: login).unregister(id: witness.id, restoration: restoration) } catch {
                session.console.warning(
                    "\(error.message). On \(witness.place), run: lockstep-witness remove \(witness.id)")
            }
        }
    }
}
