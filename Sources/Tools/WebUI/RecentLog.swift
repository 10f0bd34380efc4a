internal import AccessControl
internal import Applications
internal import Basics
internal import CommandSession
internal import JSONText
internal import ToolSupport

/// The end of the log of a resource or node.
///
/// The web server can read log files with its own permissions, so the user's ACLs are checked here.
struct RecentLog {
    private static let lineLimit = 200

    private let words: [String]

    /// Throws `.insufficientPrivileges` unless the user may read everything that the log can reveal.
    init(_ request: JSON, _ cluster: UserCluster) throws(CommandFailure) {
        if request["node"] != nil {
            words = ["history", "events", try WebAction.name(request["node"]), "--since=7d"]
            try cluster.require(.output(of: nil, on: nil))
        } else {
            let id = try WebAction.name(request["resource"])
            words = ["resource", "log", id]
            try cluster.require(.output(of: try primitives(in: id, cluster.dryRun().session), on: nil))
        }
    }

    func json(_ cluster: UserCluster, _ output: UserCluster.Output) throws -> JSON {
        try cluster.liveSession(output).run(words)
        let lines = Redaction().text(output.output).textLines().suffix(Self.lineLimit)
        return .object(["lines": .strings(lines.map(String.init)), "remarks": .strings(output.remarks)])
    }
}
