internal import ClusterCommands
internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import JSONText
internal import ToolReports

/// The end of the log of a resource or node.
///
/// The web server can read log files with its own permissions, so the user's ACLs are checked here.
struct RecentLog {
    private static let lineLimit = 200

    private let words: [String]

    /// Throws `.insufficientPrivileges` unless the user may read everything that the log can reveal.
    init(_ request: JSON, _ cluster: UserCluster) throws(CommandFailure) {
        let draft = try cluster.dryRun().session.currentDraft()
        let isPermitted: Bool
        if request["node"] != nil {
            let name = try WebAction.name(request["node"])
            isPermitted = cluster.mayReadEvents
            words = ["history", "events", name, "--since=7d"]
        } else {
            let id = try WebAction.name(request["resource"])
            _ = try draft.requireResource(id)
            isPermitted = try cluster.mayReadAll(ofResource: id)
            words = ["resource", "log", id]
        }
        guard isPermitted else {
            throw CommandFailure(.insufficientPrivileges, "this log can contain information that your ACLs hide")
        }
    }

    func json(_ cluster: UserCluster, _ output: UserCluster.Output) throws -> JSON {
        try cluster.liveSession(output).run(words)
        let lines = Redaction().text(output.output).split(separator: "\n").suffix(Self.lineLimit)
        return .object(["lines": .strings(lines.map(String.init)), "remarks": .strings(output.remarks)])
    }
}
