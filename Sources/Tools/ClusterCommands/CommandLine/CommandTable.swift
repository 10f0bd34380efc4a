/// The command levels, in the order in which help lists them.
package let commandLevels: [CommandLevel] = [
    configureLevel, scriptLevel, resourceLevel, nodeLevel, fencingLevel, cibLevel, agentLevel, clusterLevel,
    corosyncLevel, maintenanceLevel, siteLevel, historyLevel, checkLevel, webLevel,
]

/// The top-level commands that belong to no level.
package let plainCommands: [Command] = [
    statusCommand, explainCommand, placementCommand, pictureCommand, verifyCommand, eventsCommand, messagingCommand,
    reportCommand, superviseCommand, keygenCommand,
    completionCommand, completeCommand, namesCommand, manualCommand, takeBackCommand,
    helpCommand,
    stopCommand,
]

extension Session {
    /// The names of all levels and top-level commands.
    var topLevelWords: [String] {
        commandLevels.map(\.name) + plainCommands.filter { !$0.isHidden }.map(\.name) + hosted.map(\.name)
    }
}

/// `stop-node`: shuts this node down cleanly.
private let stopCommand = Command(
    "stop-node", [], "Move resources off this node, then stop its daemon"
) { session, _ in
    try session.requireCluster(for: "stopping a node")
    try confirm(session, "Resources will be moved off this node, and its daemon will stop.")
    try session.connection().shutDown()
}
