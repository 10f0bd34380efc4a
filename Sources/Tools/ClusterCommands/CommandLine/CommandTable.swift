/// The nouns, in the order in which help shows them.
package let commandLevels: [CommandLevel] = [
    configureLevel, scriptLevel, resourceLevel, nodeLevel, fencingLevel, cibLevel, agentLevel, clusterLevel,
    corosyncLevel, maintenanceLevel, siteLevel, historyLevel, checkLevel, webLevel,
]

/// The commands without a noun.
package let plainCommands: [Command] = [
    statusCommand, explainCommand, placementCommand, pictureCommand, verifyCommand, eventsCommand, messagingCommand,
    reportCommand, superviseCommand, keygenCommand,
    completionCommand, completeCommand, namesCommand, manualCommand, takeBackCommand,
    helpCommand,
    stopCommand,
]

extension Session {
    /// Words that name a command or a noun.
    var topLevelWords: [String] {
        commandLevels.map(\.name) + plainCommands.filter { !$0.isHidden }.map(\.name) + hosted.map(\.name)
    }
}

/// `stop`: ends this node's part in the cluster.
private let stopCommand = Command(
    "stop-node", [], "Move resources off this node, then stop its daemon"
) { session, _ in
    try session.requireCluster(for: "stopping a node")
    try confirm(session, "Resources will be moved off this node, and its daemon will stop.")
    try session.connection().shutDown()
}
