internal import AccessControl
internal import CIB
internal import CommandSession
internal import Explanation
internal import JSONText
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// A change that a user requests in the web UI. It is previewed first, and applied when the user confirms it.
struct WebChange {
    private let request: JSON
    private let cluster: UserCluster
    private var action: String { request["action"]?.string ?? "" }

    /// Throws `.insufficientPrivileges`, without looking at the request, if the user may not change anything.
    init(_ request: JSON, _ cluster: UserCluster) throws(CommandFailure) {
        try cluster.require(.cib(.write))
        (self.request, self.cluster) = (request, cluster)
    }

    /// Performs a dry run, and throws the reason why the change would be refused.
    func check() throws { try run(in: cluster.dryRun().session) }

    /// Performs a dry run, and returns the effects on resources, the configuration diff and the transition graph.
    func preview() throws -> JSON {
        let output = UserCluster.Output()
        let (session, copy) = cluster.dryRun(output)
        let before = try copy.document()
        // The effects of a cleanup cannot be derived from the resulting CIB, so the command reports them itself.
        var effects: [String] = []
        session.impactDestination = action == "cleanup" ? .reader { effects += $0.phrases } : .nowhere
        try run(in: session)
        var after = try copy.document()
        var graph: JSON?
        if action == "restart" {
            effects +=
                try session.impact.consequences(of: after, insteadOf: before).phrases + [
                    "then starts again what it has stopped"
                ]
            after = before
        }
        if after.configuration != before.configuration || after.status != before.status {
            effects += try session.impact.consequences(of: after, insteadOf: before, includesStarts: true).phrases
            graph =
                TransitionDiagram(schedule(try session.cluster.schedulerInput(after, after: before)).graph, title: "")
                .json
        }
        return .object([
            "does": .strings(effects), "remarks": .strings(output.remarks),
            "difference": try SecretMask().difference(from: before, to: after, session), "graph": graph,
            "version": .string(cluster.version.description),
        ])
    }

    /// Applies the change. A configuration edit must have the `version` that its preview returned.
    ///
    /// - Returns: The version that a configuration edit produced, which identifies it in the history.
    func apply(_ output: UserCluster.Output) throws -> CIBVersion? {
        guard ["save", "delete", "undo"].contains(action) else {
            let session = cluster.liveSession(output)
            try session.run(try WebAction(request).words(session))
            return nil
        }
        let (session, copy) = cluster.dryRun()
        try run(in: session)
        guard let previewed = request["version"]?.string.flatMap({ CIBVersion($0) }) else {
            throw CommandFailure.usage("the request must contain the \"version\" that its preview returned")
        }
        guard copy.operations.isEmpty else { return try cluster.commit(copy.operations, previewed: previewed) }
        try cluster.liveSession(output).connection().acknowledgeRepeatedChange()
        return nil
    }

    /// Makes the change in a dry run.
    private func run(in session: Session) throws {
        switch action {
        case "save": try RequestedForm(request, session).submit(request)
        case "delete":
            let ids = try (request["objects"]?.array ?? []).map(WebAction.name)
            for id in ids { _ = try session.editor.draft().requireEditableObject(id) }
            try session.run(["configure", "delete"] + ids)
        case "undo":
            guard let number = request["change"]?.integer.map({ Int($0) }) else {
                throw CommandFailure.usage("the request does not contain a change number")
            }
            try cluster.history(number, 1).revert(number, for: cluster, session)
        default: try session.run(try WebAction(request).words(session, isDryRun: true))
        }
    }
}
