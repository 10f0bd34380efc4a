package import APIMessages
package import ClusterSession
package import CommandLineSupport
package import ConfigurationLanguage
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// Returns the daemon's status, provided that the cluster could start and stop resources on all its nodes now.
package func requireWorkingCluster(for purpose: String, _ session: Session) throws -> NodeStatus {
    try session.requireCluster(for: purpose)
    guard !session.isBatch, session.options.confirmTimeout == nil, let activity = try session.connection().activity()
    else {
        throw CommandFailure.usage(
            "\(purpose) takes several steps, so it cannot be part of a batch or use --confirm-within")
    }
    let status = try session.status()
    var obstacles = StatusWarnings(session).obstacles(status, activity)
    if status.summary.options.isInMaintenance {
        obstacles.append("The cluster is in maintenance mode. To end it, run: \(session.programName) maintenance off")
    }
    for node in status.nodes where node.kind == .member {
        if node.isInMaintenance {
            obstacles.append(
                "\(node.name) is in maintenance mode. To end it, run: \(session.programName) node ready \(node.name)")
        }
        if !node.isOnline, !session.options.forces {
            obstacles.append("\(node.name) is offline. Start it, or add --force to continue without it")
        }
    }
    guard obstacles.isEmpty else {
        throw CommandFailure(.unavailable, obstacles.joined(separator: "\n"), advice: "Nothing was changed.")
    }
    return activity
}

/// Prints what a command is about to do to the nodes that it has checked, and what it adds to the configuration.
package func showSetupPlan(
    checked nodes: [String], _ steps: [String], _ statements: [ConfigurationStatement], _ session: Session
)
    throws(CommandFailure)
{
    let console = session.console
    console.printLines("Checked \(list(nodes, last: "and")). The plan:")
    for step in steps + ["Add to the configuration:"] { console.printLines("  - " + step, hanging: 4) }
    var draft = try session.currentDraft()
    for statement in statements { try draft.add(statement) }
    let renderer = ConfigurationText(of: draft.configuration, breaksLines: false)
    let text = statements.compactMap { $0.element.id.flatMap(draft.object) }.map { "      " + renderer.render($0) }
        .joined(separator: "\n")
    console.print(console.isTerminal ? continued(text, to: console.width) : text)
}
