internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
package import Fencing
internal import Scheduler
internal import ToolSupport
internal import XMLTree

extension ClusterSnapshot {
    /// Returns the fencing configuration as the cluster interprets it.
    package func fencing() -> FencingConfiguration {
        var fencing = FencingConfiguration(
            ConfigurationReader(
                input.cib.child("configuration") ?? .init("configuration"), in: input.cib,
                clock: CivilClock(now: input.now, offset: input.utcOffset)))
        // Only the daemon needs the real wait time.
        if status.summary.options.countsOnWatchdogs { fencing.watchdogResetWait = .zero }
        // Neither node is favored while their resources have the same total priority.
        if fencing.priorityDelay > .zero,
            Set(status.nodes.filter { $0.kind == .member }.map { priority(of: $0.name) }).count < 2
        {
            fencing.priorityDelay = .zero
        }
        return fencing
    }

    private func priority(of node: String) -> Int {
        status.instances.filter { $0.places.contains { $0.node == node } }.reduce(0) { total, instance in
            let own = Int(TextValue.score(instance.meta["priority"])?.value ?? 0)
            return total + own + (own != 0 && instance.role == .promoted ? 1 : 0)
        }
    }

    /// Describes the fencing that `old` has and this cluster lacks, or returns `nil` if nothing is lost.
    func fencingLost(since old: ClusterSnapshot) -> String? {
        let (before, after) = (old.status.summary.options, status.summary.options)
        let protected = old.fenceableNodes
        guard before.isFencingEnabled, !protected.isEmpty else { return nil }
        guard after.isFencingEnabled else { return "disables fencing" }
        let (remaining, names) = (fenceableNodes, status.nodes.map(\.name))
        let exposed = protected.filter { names.contains($0) && !remaining.contains($0) }
        if !exposed.isEmpty { return "disables fencing of \(list(exposed, last: "and"))" }
        return before.countsOnWatchdogs && !after.countsOnWatchdogs ? "disables watchdog fencing" : nil
    }

    /// The nodes that the configuration has a way to fence.
    private var fenceableNodes: [String] {
        let fencing = fencing()
        let members = status.nodes.filter { $0.kind == .member }.map(\.name)
        return status.nodes.filter { $0.kind == .member || $0.kind == .remote }.map(\.name).filter { node in
            // A node can fence itself, but not after it has failed.
            let others = members.filter { $0 != node }
            return fencing.canFence(node, from: others.isEmpty ? members : others, hasMajority: true)
        }
    }
}

extension CIBDocument {
    /// Whether the fence devices, the nodes or the options differ from those in `old`. This needs no scheduler run, so
    /// it is cheap enough for every change, including those of agents.
    func mayAffectFencing(since old: CIBDocument) -> Bool { fencingInputs != old.fencingInputs }

    private var fencingInputs: FencingInputs {
        var fencing = FencingConfiguration(ConfigurationReader(configuration))
        if fencing.levels.isEmpty {
            for index in fencing.nodes.indices { fencing.nodes[index].attributes = [] }
        }
        let options = section(.clusterOptions)?.children.flatMap(\.children).filter { pair in
            pair.name != "nvpair" || OptionTable.cluster[pair["name"] ?? ""] != nil
        }
        let constraints = section(.constraints)?.children.filter { $0["loss-policy"] == "fence" }
        return FencingInputs(fencing: fencing, elements: (options ?? []) + (constraints ?? []))
    }
}

private struct FencingInputs: Equatable {
    var fencing: FencingConfiguration
    var elements: [XMLElement]
}
