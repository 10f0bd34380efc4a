internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import JSONText

/// The action behind a button in the web UI, which maps to one `crm` command.
struct WebAction {
    private static let ofResources: Set = ["start", "stop", "move", "clear", "cleanup"]
    private static let ofNodes: Set = ["standby", "online"]

    private let verb: String
    private let object: String
    /// The destination node of a move.
    private let target: String?

    init(_ order: JSON) throws(CommandFailure) {
        verb = order["action"]?.string ?? ""
        guard Self.ofResources.contains(verb) || Self.ofNodes.contains(verb) else {
            throw .usage("unknown action \"\(verb)\"")
        }
        object = try Self.name(order["object"])
        target = verb == "move" ? try Self.name(order["node"]) : nil
    }

    /// Returns a resource or node name, after checking that a command cannot mistake it for an option or for several
    /// arguments.
    static func name(_ value: JSON?) throws(CommandFailure) -> String {
        guard let name = value?.string, let first = name.utf8.first, first != UInt8(ascii: "-"),
            name.utf8.allSatisfy({ $0 > 0x20 && $0 != 0x7F })
        else { throw .usage("the request does not contain a valid resource or node name") }
        return name
    }

    /// Returns the command line for the action. Throws if the resource or node does not exist.
    func words(_ session: Session) throws(CommandFailure) -> [String] {
        let draft = try session.currentDraft()
        if Self.ofNodes.contains(verb) {
            _ = try draft.requireNode(object)
            return ["node", verb, object]
        }
        _ = try draft.requireResource(object)
        if let target { _ = try draft.requireNode(target) }
        return ["resource", verb, object] + (target.map { [$0] } ?? [])
    }
}
