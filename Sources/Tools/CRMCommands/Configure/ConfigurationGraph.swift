internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import Glibc
internal import ToolSupport
internal import XMLTree

/// `configure graph [dot [FILE [FORMAT]]]`: prints or renders the resources and constraints as a Graphviz graph.
func drawConfiguration(_ session: Session, _ arguments: Arguments) throws {
    guard arguments.word(0) ?? "dot" == "dot", arguments.words.count <= 3 else {
        throw CommandFailure.usage("configure graph: expected dot [FILE [FORMAT]]")
    }
    let text = configurationGraph(try session.editor.draft().configuration)
    guard let path = arguments.word(1) else { return session.console.write(text) }
    guard let format = arguments.word(2) else { return try writeFile(path, Array(text.utf8), mode: 0o644) }
    let source = path + ".dot.\(getpid())"
    try writeFile(source, Array(text.utf8), mode: 0o600)
    defer { unlink(source) }
    guard runShellLine("dot -T\"$1\" -o \"$2\" \"$3\"", format, path, source) else {
        throw CommandFailure(
            .notInstalled, "could not create \(path): the Graphviz program \"dot\" failed or is not installed",
            advice:
                "To write a DOT file, run: \(session.programName) configure graph dot \(path).dot. "
                + "To draw the next transition without Graphviz, run: lockstep picture \(path).svg")
    }
}

/// Returns the configuration as a Graphviz graph, with orderings as arrows, groups as frames, and location constraints
/// as dashed lines.
func configurationGraph(_ configuration: XMLElement) -> String {
    var lines = ["digraph configuration {", "\tcompound=true;", "\tnode [shape=box, fontname=Helvetica, fontsize=11];"]
    let nodes = configuration.child("nodes")?.children("node").compactMap { $0["uname"] } ?? []
    for node in nodes { lines.append("\t\(dotName(node)) [style=bold, color=forestgreen];") }
    let resources = configuration.child("resources")?.children.filter(isResource) ?? []
    for resource in resources { lines += resourceLines(resource, "", "\t") }
    let table = ResourceTable(configuration)
    for constraint in configuration.child("constraints")?.children ?? [] {
        lines += constraintLines(constraint, table).map { "\t" + $0 }
    }
    return lines.joined(separator: "\n") + "\n}\n"
}

private func dotName(_ text: String) -> String {
    "\"" + text.escaping(["\\": "\\\\", "\"": "\\\"", "\n": "\\n"]) + "\""
}

/// Returns the DOT lines for a resource: a box for a primitive, or a frame around the members of a group.
private func resourceLines(_ resource: XMLElement, _ kind: String, _ indent: String) -> [String] {
    let id = resource.id ?? ""
    switch resource.name {
    case "primitive":
        let label = dotName("\(kind)\(id)\n\(resource["type"] ?? resource["template"] ?? "")")
        return ["\(indent)\(dotName(id)) [label=\(label), style=\"rounded,filled\"];"]
    case "group":
        let members = resource.children("primitive")
        let chain = members.compactMap(\.id).map(dotName).joined(separator: " -> ")
        // Built in steps, because one long `+` expression takes seconds to type-check.
        var lines = ["\(indent)subgraph \(dotName("cluster_" + id)) {", "\(indent)\tlabel=\(dotName(kind + id));"]
        for member in members { lines += resourceLines(member, "", indent + "\t") }
        if members.count > 1 { lines.append("\(indent)\t\(chain);") }
        lines.append("\(indent)}")
        return lines
    default: return resource.children.filter(isResource).flatMap { resourceLines($0, resource.name + ":", indent) }
    }
}

private func constraintLines(_ constraint: XMLElement, _ resources: ResourceTable) -> [String] {
    /// Returns the first and last primitive of a resource, because arrows must attach to boxes.
    func ends(_ id: String?) -> (first: String, last: String)? {
        guard let found = resources[id] else { return nil }
        var boxes: [String] = []
        found.forEachDescendant { if $0.name == "primitive", let id = $0.id { boxes.append(id) } }
        return boxes.first.map { ($0, boxes[boxes.count - 1]) }
    }
    switch constraint.name {
    case "rsc_location":
        guard let node = constraint["node"], let resource = ends(constraint["rsc"]) else { return [] }
        let score = shortScore(constraint["score"] ?? "")
        return ["\(dotName(node)) -> \(dotName(resource.first)) [style=dashed, dir=none, label=\(dotName(score))];"]
    case "rsc_order":
        let label = constraint["kind"].flatMap { $0 == "Mandatory" ? nil : " [label=\(dotName($0))]" } ?? ""
        var pairs = [(constraint["first"], constraint["then"])]
        let sets = constraint.children("resource_set").map { $0.children("resource_ref").compactMap(\.id) }
        for (set, next) in zip(sets, sets.dropFirst()) {
            for first in set { for then in next { pairs.append((first, then)) } }
        }
        for (set, element) in zip(sets, constraint.children("resource_set")) where element["sequential"] != "false" {
            pairs += zip(set, set.dropFirst()).map { ($0, $1) }
        }
        return pairs.compactMap { first, then in
            guard let first = ends(first), let then = ends(then) else { return nil }
            return "\(dotName(first.last)) -> \(dotName(then.first))\(label);"
        }
    default: return []
    }
}
