internal import APIMessages
internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `resource failcount RESOURCE show|set|delete NODE [VALUE [OPERATION [SECONDS]]]`: shows or changes a fail count.
func manageFailCount(_ session: Session, _ arguments: Arguments) throws {
    let words = arguments.words
    let verbs = ["set", "delete", "show"]
    guard words.count >= 3, words.count == (words[1] == "set" ? max(4, min(6, words.count)) : 3) else {
        throw CommandFailure.usage(
            "resource failcount: expected RESOURCE show NODE, RESOURCE delete NODE, or RESOURCE set NODE VALUE "
                + "[OPERATION [SECONDS]]")
    }
    guard verbs.contains(words[1]) else {
        throw CommandFailure.usage(
            "resource failcount: unknown subcommand \"\(words[1])\", expected \(list(verbs, last: "or"))")
    }
    let draft = try session.editor.draft()
    _ = try draft.requireResource(words[0])
    let node = try draft.requireNode(words[2])["uname"] ?? words[2]
    if words[1] == "delete" { try reportCleanupImpact(of: words[0], on: node, draft, session) }
    guard words[1] == "set" else {
        var request = Arguments(words: [])
        for (name, value) in [("resource", words[0]), ("node", node), (words[1] == "show" ? "query" : "delete", "")] {
            request.set(name, value)
        }
        try crmFailcountProgram.run(session, request)
        return try session.wait.ifAsked()
    }
    guard words[3] == "INFINITY" || UInt32(words[3]) != nil else {
        throw CommandFailure.usage("resource failcount: invalid value \"\(words[3])\", expected a number or INFINITY")
    }
    let prefix = FailureAttribute.count.prefix(resource: words[0])
    var names = try session.nodes.transientAttributes(node: node).map(\.name).filter { $0.hasPrefix(prefix) }
    if words.count > 4 {
        let wanted = words.count > 5 ? Duration(intervalText: words[5]) : .zero
        guard let wanted else {
            throw CommandFailure.usage(
                "resource failcount: invalid interval \"\(words[5])\", expected a number of seconds")
        }
        names = [
            FailureAttribute.count.name(resource: words[0], operation: words[4], milliseconds: wanted.milliseconds)
        ]
    }
    let value = words[3] == "0" ? nil : words[3]
    // Each operation has its own fail count.
    guard names.count == 1 || value == nil else {
        throw CommandFailure.usage(
            "resource failcount: \(words[0]) has \(names.isEmpty ? "no fail count" : "\(names.count) fail counts") on \(node); "
                + "specify the operation, for example: … set \(node) \(words[3]) monitor 10")
    }
    try session.impact.report(names.map { (node, $0, value) }, in: draft)
    for name in names { try session.connection().setAttribute(node: node, name: name, value: value, lifetime: .reboot) }
    try session.wait.ifAsked()
}

/// Tells the user which resources will stop or move when fail counts are cleared. A `nil` resource means all
/// resources; a `nil` node means all nodes.
func reportCleanupImpact(of resource: String?, on node: String?, _ draft: ConfigurationDraft, _ session: Session) throws
{
    guard !session.isPacemakerTool, try session.connection().isLive else { return }
    var prefixes = [FailureAttribute.count.prefix]
    if let resource {
        prefixes = []
        draft.resource(resource)?.forEachDescendant {
            if isResource($0), let id = $0.id { prefixes.append(FailureAttribute.count.prefix(resource: id)) }
        }
    }
    let counts = try session.nodes.transientAttributes(node: node).filter { count in
        draft.nodeNames.contains(count.node) && prefixes.contains { count.name.hasPrefix($0) }
    }
    guard !counts.isEmpty else { return }
    try session.impact.report(counts.map { ($0.node, $0.name, nil) }, in: draft)
}
