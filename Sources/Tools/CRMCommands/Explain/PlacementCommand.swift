package import CommandSession
internal import Explanation
internal import JSONText
internal import Scheduler
internal import ToolSupport

/// `placement`: shows a table of resource scores by node.
package let placementCommand = Command(
    "placement", ["scores"], "Show each resource's node scores and assigned node",
    usage: ["[RESOURCE] [--output-as FORMAT]"],
    details: """
        Prints one row per resource and one column per node. To break a score down, use "lockstep explain RESOURCE".

          lockstep placement
          lockstep placement -x cib.xml --output-as=html >placement.html
        """,
    options: schedulerInputOptions + [
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "json", "svg", "html"],
            "Output format: text, json, svg or html")
    ],
    words: [.resource], run: showPlacement)

private func showPlacement(_ session: Session, _ arguments: Arguments) throws {
    let format = try outputFormat(arguments, ["text", "json", "svg", "html"])
    let input = try schedulerInput(session, arguments)
    let table: PlacementTable
    do { table = try PlacementTable(input, resource: arguments.word(0)) } catch {
        throw CommandFailure(
            .noSuchObject, error.description, advice: suggestion(for: arguments.word(0) ?? "", among: error.known))
    }
    let title = "Placement" + (schedulerInputName(arguments).map { ", " + $0 } ?? "")
    switch format {
    case "json": session.console.print(table.json.text)
    case "svg": session.console.write(PlacementDiagram(table, title: title).svg)
    case "html": session.console.write(PlacementDiagram(table, title: title).html)
    default: session.console.write(PlacementText(table) { styled(session.console, $0, $1) }.render())
    }
}

/// `picture`: draws the transition graph as SVG or DOT.
package let pictureCommand = Command(
    "picture", "Draw the next transition graph as SVG or Graphviz DOT",
    usage: ["FILE.svg|FILE.dot [-x FILE|--transition N]"],
    details: """
        Draws one lane per node, with actions from left to right; an action waits for all actions that point to it. Open
        the file in a browser and hover over a box to see the action's full name. In large graphs, similar actions on a
        node are merged into one box. If the file name ends in .dot or .gv, the output is in DOT format, as with
        crm_simulate -D.

          picture next.svg
          picture - -x cib.xml >plan.svg
        """,
    options: schedulerInputOptions + [
        CommandOption("all", "a", "Draw every action separately, including pseudo-actions")
    ],
    words: [.file], run: drawTransition)

private func drawTransition(_ session: Session, _ arguments: Arguments) throws {
    guard let path = arguments.word(0) else {
        throw CommandFailure.usage(
            "picture: no output file specified",
            advice: "For example: lockstep picture next.svg. Use - for standard output.")
    }
    var input = try schedulerInput(session, arguments)
    if path.hasSuffix(".dot") || path.hasSuffix(".gv") {
        input.options.drawsGraph = true
        let dot = schedule(input).drawableGraph.dot(allActions: arguments.has("all"))
        return try writeFile(path, Array(dot.utf8), mode: 0o644)
    }
    let output = schedule(input)
    let title = "Transition" + (schedulerInputName(arguments).map { " of " + $0 } ?? "")
    let picture = TransitionDiagram(output.graph, title: title, showsPseudoActions: arguments.has("all"))
    try writeFile(path, Array(picture.svg.utf8), mode: 0o644)
}

/// Returns the scheduler input's name, for use in the diagram's title, or `nil` for the live CIB.
private func schedulerInputName(_ arguments: Arguments) -> String? {
    if let number = arguments.value("transition") { return "transition \(number)" }
    return arguments.value("xml-file")?.split(separator: "/").last.map(String.init)
}
