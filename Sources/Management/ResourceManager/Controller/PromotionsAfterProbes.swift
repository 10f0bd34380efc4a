import Scheduler
import TransitionGraph

extension TransitionGraph {
    /// Has a promotion wait until all nodes that are being asked have said whether they run the same service.
    ///
    /// A node whose daemon comes back in maintenance still has its promoted instance, but no history that says so. The schedule assumes
    /// that none is promoted, and chooses another; a moment later the probe finds the first. Starts wait for probes by the schedule itself.
    ///
    /// - Deviation: Pacemaker 2.1.5 promotes meanwhile, so that two are promoted for as long as the probe takes.
    mutating func holdPromotionsForProbes() {
        let promotions = actions.filter { $0.kind == .resource && $0.operation == "promote" }
        if promotions.isEmpty { return }
        let services = Set(promotions.map(\.service))
        let ancestry = GraphAncestry(self)
        // A probe that itself follows a promotion would close a circle.
        let probes = actions.filter { action in
            action.isProbe && services.contains(action.service)
                && ancestry.everything(before: [action.id]).isDisjoint(with: promotions.lazy.map(\.id))
        }
        let probesOfService = Dictionary(grouping: probes, by: \.service)
        var awaited: [ActionID: [ActionID]] = [:]
        for promotion in promotions { awaited[promotion.id] = probesOfService[promotion.service]?.map(\.id) }
        wait(for: awaited)
    }
}

extension TransitionGraph.Action {
    fileprivate var service: String? { resource.map { baseName($0.id) } }
}
