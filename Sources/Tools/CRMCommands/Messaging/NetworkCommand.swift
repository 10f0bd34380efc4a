internal import APIMessages
internal import Basics
package import CommandSession
package import JSONText
internal import NetworkConditions
package import ToolSupport

/// `cluster network`: shows the link matrix.
package let networkCommand = Command(
    "network", "Show the links between all nodes, and their faults", usage: ["[NODE …] [--all] [--json]"],
    details: """
        Each link has a grid. A row shows what one node measures toward the others: the round-trip time, or what is wrong.
        A table follows with the loss, delay, MTU and recent failures of each link and direction. In a large cluster, it
        has only the faulty links, unless you name nodes or use --all. The command also works without quorum.
        """,
    options: [
        CommandOption("all", "List the measurements of all links"),
        CommandOption("json", "Print all measurements as JSON"),
    ], words: [.node], run: showNetwork)

/// The link matrix, and the warnings about it.
package struct NetworkOverview {
    fileprivate let map: NetworkMap
    fileprivate let warnings: [String]

    /// - Throws: `.unavailable` if there is no link matrix.
    package init(_ connection: any ClusterConnection, programName: String) throws(CommandFailure) {
        guard let activity = try connection.activity() else {
            throw CommandFailure(.unavailable, "this command requires a running cluster, not a CIB file")
        }
        guard let condition = activity.network else {
            throw CommandFailure(
                .unavailable,
                "\(activity.node) has no link matrix. It needs the built-in knet transport, "
                    + "which is not used with udp, udpu, compression, SCTP or \"messaging: corosync\"",
                advice: "To see the links of this node, run: \(programName) corosync status")
        }
        map = try connection.network()
        warnings = condition.faults.map { $0.sentence(members: activity.members) } + activity.essentialRelayWarnings
    }

    package var json: JSON { map.json(warnings: warnings) }
}

private func showNetwork(_ session: Session, _ arguments: Arguments) throws {
    let (overview, console) = (
        try NetworkOverview(session.connection(), programName: session.programName), session.console
    )
    let names = overview.map.nodes.map(\.name)
    let chosen = arguments.words.map { NodeName($0).spelling(among: names) }
    for name in chosen where !names.contains(name) {
        throw CommandFailure.noSuchObject(
            "\"\(name)\" is not a cluster node", advice: suggestion(for: name, among: names))
    }
    if arguments.has("json") {
        guard chosen.isEmpty else { throw CommandFailure.usage("cluster network: --json always includes all nodes") }
        return console.print(overview.json.text)
    }
    guard !overview.map.paths.isEmpty else { return console.print("There are no links to other nodes.") }
    let grid = NetworkGrid(overview.map, width: console.width) { console.styled($0, .red) }
    let (table, omitted) = grid.table(of: arguments.has("all") ? names : chosen)
    for line in grid.grids + table + (table.isEmpty ? [] : [""]) { console.print(line) }
    if omitted > 0 {
        console.printLines(
            "For the measurements of \(table.isEmpty ? "each link" : "\(omitted) more links"), run: "
                + "\(session.programName) cluster network --all")
    }
    for warning in overview.warnings { console.printLines(warning, hanging: 2) }
    if overview.warnings.isEmpty { console.print("No network faults are known.") }
}
