internal import ClusterSession
internal import CommandLineSupport
internal import NetworkConditions
internal import Scheduler

extension Session {
    /// Simulates node and link failures, and returns warnings for `crm status` about resources that would stop or run
    /// twice.
    ///
    /// Unlike `check survive`, it does not warn that a cluster of three or more nodes would stop if its only link
    /// failed, because that is obvious.
    ///
    /// Clusters that are too large to simulate quickly get no warnings. The limit is eight nodes, and the number of
    /// resources allowed shrinks with the node count: 250 on two nodes, 40 on five.
    func survivalWarnings(_ present: ClusterSnapshot, _ network: NetworkCondition?) -> [String] {
        let count = present.status.nodes.count { $0.kind == .member && $0.isOnline }
        guard (2...8).contains(count), count * count * present.status.instances.count <= 1000,
            !present.status.summary.options.isInMaintenance
        else { return [] }
        let settings = try? LocalCorosyncConfiguration(self).settings
        let trial = FailureSimulation(present, settings, network: network)
        let groups = ResourceGroups(in: present.input.cib)
        let losses = trial.members.compactMap { node in
            let lost = trial.survival(of: .node(node)).ends.flatMap(\.lost).map(\.title).uniqued
            return lost.isEmpty ? nil : (node: node, services: groups.sentence(lost))
        }
        var warnings = losses.map(\.services).uniqued.map { services in
            let nodes = losses.filter { $0.services == services }.map(\.node)
            return
                "If \(list(nodes, last: "or")) fails, \(services) cannot run anywhere. For details, run: \(programName) check survive"
        }
        guard !present.status.summary.options.isFencingEnabled else { return warnings }
        let duplicated = lostLinks(among: trial.members, settings, network).flatMap { trial.survival(of: $0).ends }
            .flatMap(
                \.duplicated)
        if !duplicated.isEmpty {
            warnings.append(
                "Fencing is disabled, so if the network fails, \(groups.sentence(duplicated.map(\.title).uniqued)) will "
                    + "run twice (split brain). To set up fencing, run: \(programName) fencing setup")
        }
        return warnings
    }
}

extension FailoverPrediction.Service {
    /// The resource's name in a warning: `the promoted instance of NAME` if it is promoted, because other instances may
    /// survive.
    fileprivate var title: String { isPromoted ? "the promoted instance of \(name)" : name }
}
