internal import APIMessages
internal import Agents
internal import Basics
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import Fencing
internal import ToolSupport

/// `fencing setup`: detects a fencing method, prompts for missing parameters, checks and configures a device for each
/// node, and optionally tests them.
func setUpFencing(_ session: Session, _ arguments: Arguments) throws {
    try session.requireCluster(for: "setting up fencing")
    try session.options.refuseConfirmWithin(of: "\"fencing setup\"")
    if arguments.word(0) == "witness" {
        return try setUpWitness(Array(arguments.words.dropFirst()), session, arguments)
    }
    let usesWatchdogs = arguments.word(0) == "watchdog"
    for option in ["manual", "port"] + (usesWatchdogs ? [] : ["watchdog"]) where arguments.has(option) {
        throw CommandFailure.usage("--\(option) applies only to: \(session.programName) fencing setup witness HOST")
    }
    guard !arguments.has("for-real") || arguments.has("yes") || session.console.isTerminal else {
        throw CommandFailure.usage(
            "fencing setup --for-real power-cycles nodes and needs confirmation, but there is no terminal",
            advice: "To proceed without confirmation, use --yes.")
    }
    if usesWatchdogs { try setUpWatchdogs(session, arguments) } else { try setUpDevices(session, arguments) }
    if let warning = powerLossWarning(try session.cluster.snapshot(of: session.connection().document()), session) {
        session.console.warning(warning)
    }
    try offerFencingTests(session, arguments)
}

/// Offers to power-cycle every node whose fencing is untested. The local node comes last, because that disconnects the
/// user.
private func offerFencingTests(_ session: Session, _ arguments: Arguments) throws {
    let present = try session.cluster.snapshot(of: session.connection().document())
    let nodes = try fencedNodes([], present.status)
    let own = try session.connection().activity()?.node
    let untested = nodes.filter { !present.fencing().testStatus(of: $0).isGood }
    guard nodes.count > 1, !untested.isEmpty else { return }
    let order = untested.filter { $0 != own } + untested.filter { $0 == own }
    let warning =
        "To test fencing, \(order.joined(separator: ", and then ")) will now be power-cycled without a clean shutdown."
        + " Each node's resources are moved away first."
        + (order.last == own ? " Your connection to this node will be lost." : "")
    let console = session.console
    if arguments.has("for-real") {
        try requireConsent(warning, isGiven: arguments.has("yes"), session)
    } else if !console.isTerminal || arguments.has("yes") || !console.confirms(warning + " Continue?") {
        return console.note(
            "fencing has not been tested yet. To test it, run: \(session.programName) fencing setup --for-real")
    }
    let limit = try rejoinTimeoutSeconds(arguments)
    session.options.waits = true
    for node in order {
        // Wait until the devices have started and the resources moved by the previous test have settled.
        try session.wait.ifAsked()
        try FencingTest(session, of: node)?.run(limit)
    }
}

/// Adds a device for each node that has none. If all nodes have one, a named agent adds another to each, or to
/// those for which there are values.
private func setUpDevices(_ session: Session, _ arguments: Arguments) throws {
    let present = try session.cluster.snapshot(of: session.connection().document())
    let (fencing, all) = (present.fencing(), try fencedNodes([], present.status))
    let settings = try? LocalCorosyncConfiguration(session).settings
    let hasWitness = try session.connection().activity()?.witness != nil
    let hasRace = all.count == 2 && !hasWitness && settings?.quorum.device == nil
    // Naming an agent adds devices to watchdogs.
    let ignored = arguments.words.isEmpty ? nil : [FencingConfiguration.watchdog]
    let bare = all.filter { fencing.ways(toFence: $0).allSatisfy { $0 == ignored } }
    if bare.isEmpty, arguments.words.isEmpty, !arguments.has("level") {
        return session.console.note("every node already has a fence device")
    }
    if hasRace, arguments.words.isEmpty, !bare.isEmpty {
        session.console.note(
            "two nodes can use a third host instead of a fence device. "
                + (session.console.isTerminal
                    ? "For that, enter \"witness\" as the agent"
                    : "For that, run: \(session.programName) fencing setup witness HOST"))
    }
    let named = all.filter { node in arguments.words.contains { $0.hasPrefix(node + ":") } }
    let nodes = !bare.isEmpty ? bare : named.isEmpty ? all : named
    var dialog = FenceDeviceDialog(
        session: session, nodes: nodes, answers: try FencingAnswers(arguments.words, bare.isEmpty ? all : bare))
    try dialog.chooseAgent()
    if dialog.answers.agent == "witness" {
        session.console.write("Witness host or directory: ")
        return try setUpWitness([trimmed(try session.console.readLine() ?? "")], session, arguments)
    }
    let devices = try dialog.devices().map { try SBDTimeouts.added(to: $0, session) }
    var plan = try FencingPlan(
        adding: devices, to: fencing, level: arguments.value("level"), takenIDs: try session.editor.draft().resourceIDs)
    guard !plan.devices.isEmpty else {
        return session.console.note(
            "every node already has this fence device, so nothing was changed. To change a parameter, use "
                + "\"\(session.programName) resource param\" or \"\(session.programName) resource secret\"")
    }
    let risks = FencingRisks(plan.result, programName: session.programName)
    if plan.devices.contains(where: \.unfences), let finding = settings.flatMap(risks.storageAlone) {
        throw CommandFailure(.unsafe, finding.problem, advice: "Nothing was changed. " + finding.remedy)
    }
    if plan.devices.contains(where: \.known.reliesOnWatchdog) { try refusePausedWatchdogs(session) }
    for device in plan.devices {
        for parameter in device.parameters where device.secrets.contains(parameter.name) {
            try requireStorableSecret(
                parameter.value, named: "fencing setup: the value of \(parameter.name)", isForFenceDevice: true, session
            )
        }
    }
    var slowest = Duration.zero
    for device in plan.devices { slowest = max(slowest, try dialog.check(device)) }
    if hasRace { plan.addHeadStart(among: all, queryTime: slowest) }
    try requireConsent(
        "This will add \(list(plan.devices.map(\.id), last: "and")) to the configuration.",
        isGiven: arguments.has("yes") || !session.console.isTerminal, session)
    try write(plan, session)
    for note in plan.notes { session.console.note(note) }
}

private func write(_ plan: FencingPlan, _ session: Session) throws(CommandFailure) {
    // A plan that the configuration cannot take must leave no secrets behind.
    var trial = try session.editor.draft()
    try plan.apply(to: &trial)
    let secrets = plan.devices.flatMap { device in
        device.parameters.filter { device.secrets.contains($0.name) }.map { (device: device.id, parameter: $0) }
    }
    do throws(CommandFailure) {
        // Every node must have the secrets before the configuration refers to them.
        for (device, parameter) in secrets {
            try session.connection().perform(
                .setSecret(resource: device, parameter: parameter.name, value: parameter.value))
        }
        try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in
            try plan.apply(to: &draft)
            if draft.clusterOption("fencing-enabled").flatMap({ Bool(flagText: $0) }) == false,
                let name = draft.resetFencingEnabled()
            {
                session.console.noteOnce("enabled fencing (\(name) was false)")
            }
        }
    } catch {
        for (device, parameter) in secrets where (try? session.editor.draft())?.resourceIDs.contains(device) == false {
            try? session.connection().perform(.setSecret(resource: device, parameter: parameter.name, value: nil))
        }
        throw error
    }
}
