internal import APIMessages
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import Fencing
internal import ToolSupport

/// Throws if a watchdog would become the only fencing of a virtual machine, unless the user has accepted that.
func refusePausedWatchdogs(_ session: Session) throws {
    let fencing = try session.cluster.snapshot(of: session.connection().document()).fencing()
    let machines = try session.connection().activity()?.virtualMachines ?? []
    let risks = FencingRisks(fencing, programName: session.programName)
    guard !session.options.forces, let finding = risks.pausedWatchdogs(of: machines, isPlanned: true) else { return }
    throw CommandFailure(.unsafe, finding.problem, advice: "Nothing was changed. " + finding.remedy)
}

/// `fencing setup watchdog`: has each node reset by its own watchdog when it loses quorum. The daemons restart one at a
/// time, and resources keep running.
func setUpWatchdogs(_ session: Session, _ arguments: Arguments) throws {
    guard arguments.words.count == 1, !arguments.has("level") else {
        throw CommandFailure.usage("fencing setup watchdog: expected no arguments other than --watchdog DEVICE")
    }
    let change = try CorosyncFileChange("setting up watchdog fencing", session)
    let settings = change.settings
    guard settings.nodes.count > 2 || settings.nodes.count == 2 && settings.quorum.device != nil else {
        throw CommandFailure(
            .configuration, "watchdog fencing requires three nodes, or two and a quorum device",
            advice: "With two nodes, run: \(session.programName) fencing setup witness HOST")
    }
    let device = arguments.value("watchdog") ?? settings.resources.watchdogDevice ?? "/dev/watchdog"
    guard device.hasPrefix("/"), device.allSatisfy({ $0.isLetter || $0.isNumber || "/-_.".contains($0) }) else {
        throw CommandFailure.usage("invalid value \"\(device)\" for --watchdog, expected a path such as /dev/watchdog")
    }
    let nodes = try change.nodes()
    for node in nodes {
        try node.host.run(
            "[ -e \(device) ] || { echo \(device) does not exist; exit 1; }", to: "find a watchdog",
            advice: "Nothing was changed. Load the driver of its watchdog, or else softdog, and have it loaded at boot."
        )
    }
    let isConfigured = settings.resources.fencesByWatchdog && settings.resources.watchdogDevice == device
    if isConfigured, try session.editor.draft().clusterOption("fencing-watchdog-timeout") != nil {
        return session.console.note("every node is already fenced by its watchdog")
    }
    try refusePausedWatchdogs(session)
    try requireConsent(
        "From now on, a node that loses quorum is reset by \(device). This restarts lockstepd on one node at a time, "
            + "while resources keep running.", isGiven: arguments.has("yes") || !session.console.isTerminal, session)
    let file = NodeDirectory(root: session.root).configuration
    try change.perform { () throws(CommandFailure) in
        for node in nodes {
            var text = node.configuration
            for (key, value) in [("resources.watchdog_device", device), ("resources.watchdog_fencing", "yes")] {
                do { text = try ClusterSettings.text(text, file: file, setting: key, to: value) } catch {
                    throw CommandFailure(.configuration, "\(error)")
                }
            }
            try change.step("updating corosync.conf on \(node.host.name)") { () throws(CommandFailure) in
                try node.host.replaceFile(file, with: text)
            } undo: { () throws(CommandFailure) in
                try node.host.replaceFile(file, with: node.configuration)
            }
        }
    }
    do { try session.run(["cluster", "upgrade", "--yes"]) } catch let error as CommandFailure {
        let advice = "The cluster does not rely on the watchdogs yet. Afterwards, repeat this command."
        throw CommandFailure(error.code, error.message, advice: (error.advice.map { $0 + " " } ?? "") + advice)
    }
    // Only now has every node armed its watchdog.
    try WitnessSteps(session).setClusterOptions(["stonith-watchdog-timeout": "-1", "stonith-enabled": "true"])
    session.console.note("every node is fenced by its watchdog, and fencing is enabled")
}
