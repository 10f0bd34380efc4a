internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import Explanation
internal import Scheduler
internal import ToolSupport

/// Checks, after the cluster has settled, that a command had the effect for which it was run.
struct ExpectedOutcomes {
    private let session: Session
    private let snapshot: ClusterSnapshot
    private let draft: ConfigurationDraft
    private var status: ClusterStatus { snapshot.status }

    init(_ session: Session) throws(CommandFailure) {
        let document = try session.connection().document()
        (self.session, snapshot, draft) = (session, try session.cluster.snapshot(of: document), .init(document))
    }

    /// Returns `nil` unless the command has waited for a live cluster. Pacemaker's tools only wait.
    static func afterWaiting(_ session: Session) throws(CommandFailure) -> ExpectedOutcomes? {
        guard session.options.waits, !session.isPacemakerTool, try session.connection().isLive else { return nil }
        return try ExpectedOutcomes(session)
    }

    /// Throws, with the reason, if no part of a resource is running.
    func requireRunning(_ ids: [String]) throws(CommandFailure) {
        for id in ids.flatMap(draft.expandTag) where !status.resources(named: id).contains(where: \.isPartlyActive) {
            throw try failure(of: id, "was not started")
        }
    }

    /// Throws, with the reason, if a resource or one of its members is down.
    func requireStarted(_ ids: [String]) throws(CommandFailure) {
        let down = ids.flatMap(draft.expandTag).flatMap(status.resources(named:)).downIDs
        if let id = down.first { throw try failure(of: id, "was not started") }
        try requireRunning(ids)
    }

    func requirePromoted(_ ids: [String]) throws(CommandFailure) {
        try requireStarted(ids)
        for id in ids.flatMap(draft.expandTag) where !status.places(of: id).contains(where: \.isPromoted) {
            throw status.failure(of: id, "was not promoted", programName: session.programName)
                ?? CommandFailure(
                    .failure, "\(id) was not promoted: its promotion scores and constraints allow it on no node",
                    advice: "For details, run: \(session.programName) explain \(id)")
        }
    }

    /// Throws, with the reason, unless a resource has arrived with all the members that ran before.
    ///
    /// - Parameters:
    ///   - node: The destination, or `nil` for any node.
    ///   - before: The status before the move.
    func requireMoved(_ id: String, to node: String?, from before: ClusterStatus) throws(CommandFailure) {
        let resources = status.resources(named: id)
        guard !resources.allSatisfy(\.isToldToStop) else { return }
        let sources = before.moveSources(of: id, isPromoted: false)
        let wasPromoted = before.places(of: id).contains(where: \.isPromoted)
        let places = status.moveSources(of: id, isPromoted: wasPromoted)
        guard node.map(places.contains) ?? places.contains(where: { !sources.contains($0) }) else {
            var error = try failure(of: id, on: node, node.map { "did not move to \($0)" } ?? "did not move")
            if !places.isEmpty { error.message += ". It is running on \(list(places, last: "and"))" }
            error.advice =
                (error.advice ?? "") + ". To cancel the move, run: \(session.programName) resource clear \(id)"
            throw error
        }
        // The members of a group move together.
        let tops = status.resources.filter { !$0.find(id).isEmpty }
        let wereDown = before.resources.downIDs
        if let lost = tops.downIDs.first(where: { !wereDown.contains($0) || $0 == id }) {
            throw try failure(of: lost, "was not started")
        }
    }

    private func failure(of id: String, on node: String? = nil, _ outcome: String) throws(CommandFailure)
        -> CommandFailure
    {
        let obstacles = try StatusWarnings(session).obstacles(status, session.connection().activity())
        let nodeObstacle = status.nodes.first { $0.name == node }.flatMap { node in
            node.obstacle.map { "\(node.name) \($0)" }
        }
        if obstacles.isEmpty, nodeObstacle == nil,
            let failure = status.failure(of: id, on: node, outcome, programName: session.programName)
        {
            return failure
        }
        let explanation = try? explain(ExplanationRequest(id, searchLimit: 0), snapshot.input)
        let reasons =
            obstacles + [nodeObstacle].compactMap(\.self) + (explanation?.remarks ?? [])
            + (explanation?.subjects.first?.brief ?? [])
        let reason = reasons.first.map { ": " + ($0.hasSuffix(".") ? String($0.dropLast()) : $0) }
        return CommandFailure(
            .failure, "\(id) \(outcome)\(reason ?? "")",
            advice: "For details, run: \(session.programName) explain \(id)")
    }
}
