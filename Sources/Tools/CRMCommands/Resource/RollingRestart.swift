internal import APIMessages
internal import Agents
internal import Applications
internal import Basics
internal import CIBReading
internal import CRMSyntax
internal import CommandSession
internal import NodeTasks
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Restarts a clone on one node at a time, so that a mistake in its configuration leaves the other instances serving.
struct RollingRestart {
    /// The resources that were named: the clone, or what is in it.
    let ids: [String]
    private let clone: String
    /// The nodes on which it is running. Those that run the fewest other resources come first.
    private let nodes: [String]
    private let session: Session

    /// Returns the restarts of the clones that run on several nodes. Promotable ones are left out, because each step could
    /// change their primary.
    ///
    /// - Throws: If a clone has only one instance left, because the others have failed.
    static func all(among names: [String], _ session: Session) throws -> [RollingRestart] {
        guard try session.connection().isLive else { return [] }
        let draft = try session.editor.draft()
        let (catalog, named) = (draft.catalog, names.flatMap(draft.expandTag))
        let cloned = named.filter { id in
            draft.resource(catalog.outermost(id))?.name == "clone"
                && catalog.primitives(in: id).allSatisfy {
                    !$0.isDisabled && catalog.reader.promotableClone(of: $0) == nil
                }
        }
        guard !cloned.isEmpty else { return [] }
        let status = try session.cluster.status()
        func load(_ node: String) -> Int {
            status.instances.count { instance in
                instance.places.contains { $0.node == node }
                    && catalog.primitive(instance.configuredID)?.element["class"] != "stonith"
            }
        }
        return try cloned.map(catalog.outermost).uniqued.compactMap { clone in
            let nodes = status.places(of: clone).map(\.node).uniqued.sorted { (load($0), $0) < (load($1), $1) }
            let members = catalog.primitives(in: clone).map(\.id)
            if nodes.count == 1, !session.options.forces,
                let failure = status.failures.first(where: {
                    members.contains(baseName($0.name.resource)) && $0.node != nodes[0]
                })
            {
                throw CommandFailure(
                    .unsafe,
                    "\(clone) has failed on \(failure.node), so a restart would stop its last instance, on \(nodes[0])",
                    advice:
                        "Nothing was changed. First fix the cause, and run: \(session.programName) resource cleanup \(clone). "
                        + "To restart it anyway, use --force.")
            }
            guard nodes.count > 1 else { return nil }
            return RollingRestart(
                ids: cloned.filter { catalog.outermost($0) == clone }, clone: clone, nodes: nodes, session: session)
        }
    }

    func run() throws {
        try awaitOnly([clone], session)
        for (index, node) in nodes.enumerated() {
            let before = try session.cluster.status()
            try restartInstance(of: clone, on: node, session)
            // A service without a health check may die just after a start that looked successful.
            session.facilities.pause(.seconds(2))
            let status = try session.cluster.status()
            var failure = status.failure(
                of: clone, on: node, since: before.failures, "did not restart", programName: session.programName)
            if failure == nil, workingInstances(in: status) < workingInstances(in: before) {
                failure = CommandFailure(
                    .failure, "\(clone) did not start again on \(node)",
                    advice: "For details, run: \(session.programName) explain \(clone)")
            }
            guard var error = failure else {
                session.console.note("restarted \(clone) on \(node)")
                continue
            }
            if case let rest = Array(nodes.dropFirst(index + 1)), !rest.isEmpty {
                error.message += ". It was left running on \(list(rest, last: "and"))"
            }
            throw error
        }
    }

    private func workingInstances(in status: ClusterStatus) -> Int {
        status.resources(named: clone).flatMap(\.instances).count { $0.isActive && !$0.hasFailed }
    }
}
