internal import CRMSyntax
internal import CommandSession
internal import JSONText
internal import ToolSupport

/// The action behind a button in the web UI, which maps to one `crm` command.
struct WebAction {
    static let ofResources = [
        "start", "stop", "restart", "move", "clear", "cleanup", "maintenance-on", "maintenance-off",
    ]
    static let ofNodes = ["standby", "online", "maintenance", "ready"]

    private let verb: String
    /// The node or resources. Only a restart can have several.
    private let objects: [String]
    /// The destination node of a move.
    private let target: String?

    init(_ order: JSON) throws(CommandFailure) {
        verb = order["action"]?.string ?? ""
        guard Self.ofResources.contains(verb) || Self.ofNodes.contains(verb) else {
            throw .usage("unknown action \"\(verb)\"")
        }
        if verb == "restart", let several = order["objects"]?.array {
            objects = try several.map(Self.name)
        } else {
            objects = [try Self.name(order["object"])]
        }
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
    ///
    /// - Parameter isDryRun: Nothing stops in a dry run, so it covers only the first half of a restart.
    func words(_ session: Session, isDryRun: Bool = false) throws(CommandFailure) -> [String] {
        let draft = try session.editor.draft()
        if Self.ofNodes.contains(verb) {
            _ = try draft.requireNode(objects[0])
            return ["node", verb] + objects
        }
        for id in objects { _ = try draft.requireResource(id) }
        if let target { _ = try draft.requireNode(target) }
        return switch verb {
        case "restart" where isDryRun: ["resource", "stop"] + objects
        // A service may take minutes to stop.
        case "restart": ["resource", "restart", "--timeout=10m"] + objects
        case "maintenance-on": ["resource", "maintenance"] + objects + ["on"]
        case "maintenance-off": ["resource", "maintenance"] + objects + ["off"]
        default: ["resource", verb] + objects + (target.map { [$0] } ?? [])
        }
    }
}
