internal import Agents
internal import ClusterConfiguration
internal import ClusterSession
internal import CommandLineSupport
internal import Explanation
internal import Fencing
internal import Scheduler
internal import SimulateCommand
internal import ToolReports
internal import XMLTree

/// What would become of the services that run now if something were lost.
struct Survival: Equatable {
    /// Something that may fail.
    enum Loss: Equatable {
        case node(String)
        /// A network between all nodes, by its number in corosync.conf, and the parts that no longer hear each other then.
        case link(Int, parts: [[String]])
        /// A fence device, and a node that fails while it does not answer.
        case device(String, node: String)
    }

    struct Service: Equatable {
        var name: String
        /// The nodes that run it now and those that would; of what is promoted somewhere, only these count.
        var (before, after): (Set<String>, Set<String>)
        /// Why nobody would run it, as a sentence.
        var reason: String?
        var isPromoted = false

        static func == (left: Service, right: Service) -> Bool {
            (left.name, left.before, left.after, left.reason) == (right.name, right.before, right.after, right.reason)
        }
    }

    /// How it may end: where the parts of a cluster fence each other, there are several ways.
    struct End: Equatable {
        /// The nodes that are left.
        var nodes: [String]
        var services: [Service]

        var lost: [Service] { services.filter(\.after.isEmpty) }
        /// What would run in several parts that do not know of each other: that destroys data.
        var doubled: [Service] = []
    }

    var loss: Loss
    var ends: [End]
    /// Why nothing would be started in the place of what is lost; `nil` when the others can act.
    var obstacle: String?

    /// Whether all services would go on, and none twice.
    var isSafe: Bool { ends.allSatisfy { $0.lost.isEmpty && $0.doubled.isEmpty } }
}

/// Tries losses on the present state of a cluster, on paper.
struct FailureSimulation {
    /// The names of those who are members now.
    let members: [String]
    let fencing: FencingConfiguration
    /// `watchdog_fencing`: nodes that lose quorum are reset, whatever `no-quorum-policy` says.
    private var resetsWithoutQuorum = false
    private let present: ClusterSnapshot
    private let before: [String: Places]
    /// Fence devices that have failed and run nowhere: nobody can count on them.
    private let failedDevices: Set<String>
    /// The votes of some members that lose the others, of whom these parts go on by themselves.
    private let votes: (_ part: [String], _ rivals: [[String]]) -> Votes

    /// Where a service runs, and where it is promoted.
    private struct Places {
        var (all, promoted): (Set<String>, Set<String>) = ([], [])
    }

    init(_ present: ClusterSnapshot, votes: @escaping (_ part: [String], _ rivals: [[String]]) -> Votes) {
        self.present = present
        self.votes = votes
        members = present.status.nodes.filter { $0.kind == .member && $0.isOnline && !$0.isUnclean }.map(\.name)
        fencing = present.fencing(withBans: true)
        before = Self.places(present.status, without: [])
        let failed = Set(present.status.failures.map(\.name.resource))
        failedDevices = Set(fencing.devices.map(\.id)).filter { id in
            failed.contains(id) && !present.status.resources(named: id).contains(where: \.isPartlyActive)
        }
    }

    /// With the votes that corosync.conf gives; without one, whoever is left has quorum.
    init(_ present: ClusterSnapshot, _ settings: ClusterSettings?) {
        let members = present.status.nodes.filter { $0.kind == .member && $0.isMember }.map(\.name)
        self.init(present) { settings?.votes(of: $0, among: members, against: $1) ?? Votes() }
        resetsWithoutQuorum = settings?.resources.fencesByWatchdog ?? false
    }

    func survival(of loss: Survival.Loss) -> Survival {
        switch loss {
        case .node(let node): return end(loss, [members.filter { $0 != node }], broken: [])
        case .device(let device, let node): return end(loss, [members.filter { $0 != node }], broken: [device])
        case .link(_, let parts): return end(loss, parts, broken: [])
        }
    }

    /// The nodes that only this device can switch off.
    func nodes(thatNeed device: String) -> [String] {
        members.filter { node in
            let others = members.filter { $0 != node }
            let hasMajority = votes(others, []).isMajority
            return fencing.canFence(node, from: others, hasMajority: hasMajority, without: failedDevices)
                && !fencing.canFence(
                    node, from: others, hasMajority: hasMajority, without: failedDevices.union([device]))
        }
    }

    // MARK: - Parts

    /// What one part of the cluster does by itself.
    private struct Part {
        var nodes: [String]
        var isQuorate: Bool
        var fenced: Set<String>
        var dreaded: Set<String>
        var places: [String: Places]
        /// Right after the loss.
        var input: SchedulerInput
    }

    private func part(_ nodes: [String], against rivals: [[String]], broken: Set<String>) -> Part {
        let votes = votes(nodes, rivals)
        let others = members.filter { !nodes.contains($0) }
        var input = present.input
        input.cib.lose(others, controller: nodes.first, keepsQuorum: votes.isQuorate)
        if resetsWithoutQuorum, !votes.isQuorate {
            return Part(nodes: nodes, isQuorate: false, fenced: [], dreaded: [], places: [:], input: input)
        }
        let safe = others.filter {
            !fencing.canFence($0, from: nodes, hasMajority: votes.isMajority, without: broken.union(failedDevices))
        }
        var cluster = DryRunCluster(input, unfenceable: Set(safe))
        cluster.settle()
        return Part(
            nodes: nodes, isQuorate: votes.isQuorate, fenced: Set(cluster.fenced), dreaded: cluster.dreaded,
            places: Self.places(readClusterStatus(cluster.input), without: Set(others)), input: input)
    }

    private func end(_ loss: Survival.Loss, _ groups: [[String]], broken: Set<String>) -> Survival {
        let groups = groups.filter { !$0.isEmpty }
        let parts = groups.map { own in part(own, against: groups.filter { $0 != own }, broken: broken) }
        let living = Set(groups.joined())
        // Who is fenced does not go on; where several fence each other, the fastest does.
        let winners = parts.filter { !$0.fenced.isDisjoint(with: living) }
        let endings =
            winners.isEmpty
            ? [parts]
            : winners.map { winner in
                parts.filter { $0.nodes == winner.nodes || winner.fenced.isDisjoint(with: $0.nodes) }
            }
        var survival = Survival(loss: loss, ends: endings.map(end))
        let strongest = parts.first(where: \.isQuorate) ?? parts.max { $0.nodes.count < $1.nodes.count }
        guard let strongest, !survival.isSafe else { return survival }
        if !strongest.isQuorate, resetsWithoutQuorum || present.status.summary.options.quorumPolicy != "ignore" {
            survival.obstacle = parts.count > 1 ? "no partition has quorum" : "the remaining nodes have no quorum"
        } else if present.status.summary.options.isInMaintenance {
            survival.obstacle = "the cluster is in maintenance mode"
        } else if let node = strongest.dreaded.sorted().first {
            let failed = failedDevices.intersection(fencing.ways(toFence: node).joined()).sorted()
            survival.obstacle =
                "no fence device can fence \(node)" + (failed.isEmpty ? "" : " (\(list(failed, last: "and")) failed)")
        }
        if survival.obstacle == nil { explain(&survival, strongest.input) }
        return survival
    }

    private func end(_ parts: [Part]) -> Survival.End {
        var end = Survival.End(nodes: parts.flatMap(\.nodes).sorted(), services: [])
        for (name, places) in before.sorted(by: { $0.key < $1.key }) {
            let isPromoted = !places.promoted.isEmpty
            let now = isPromoted ? places.promoted : places.all
            let after = parts.map { part in (isPromoted ? part.places[name]?.promoted : part.places[name]?.all) ?? [] }
            let service = Survival.Service(
                name: name, before: now, after: after.reduce([]) { $0.union($1) }, isPromoted: isPromoted)
            end.services.append(service)
            if after.count(where: { !$0.isEmpty }) > 1, service.after.count > now.count { end.doubled.append(service) }
        }
        return end
    }

    private func explain(_ survival: inout Survival, _ input: SchedulerInput) {
        let subjects = explainAll(input)
        for end in survival.ends.indices {
            for index in survival.ends[end].services.indices where survival.ends[end].services[index].after.isEmpty {
                let name = survival.ends[end].services[index].name
                let subject = subjects.first { $0.name == name || $0.name.hasPrefix(name + ":") }
                survival.ends[end].services[index].reason = subject?.brief.first
            }
        }
    }

    /// Where services run, fence devices aside.
    private static func places(_ status: ClusterStatus, without lost: Set<String>) -> [String: Places] {
        var found: [String: Places] = [:]
        for instance in status.instances where instance.role > .stopped && !instance.isOrphaned {
            if case .primitive(let agent) = instance.kind, agent.standard == "stonith" { continue }
            let nodes = Set(instance.places.map(\.node)).subtracting(lost)
            guard !nodes.isEmpty else { continue }
            // Of a clone whose instances differ, each is a service.
            let name = instance.isUnique ? instance.name : instance.configuredID
            found[name, default: Places()].all.formUnion(nodes)
            if instance.role == .promoted { found[name]?.promoted.formUnion(nodes) }
        }
        return found
    }
}

extension XMLElement {
    /// The document of the others right after some nodes have gone.
    fileprivate mutating func lose(_ nodes: [String], controller: String?, keepsQuorum: Bool) {
        self["have-quorum"] = keepsQuorum ? "1" : "0"
        if let state = child("status")?.children.first(where: { $0["uname"] == controller }) {
            self["dc-uuid"] = state.id
        }
        withChild("status") { status in
            for index in status.children.indices where nodes.contains(status.children[index]["uname"] ?? "") {
                status.children[index]["in_ccm"] = "false"
                status.children[index]["crmd"] = "offline"
                status.children[index]["join"] = "down"
                status.children[index].children.removeAll { $0.name == "transient_attributes" }
            }
        }
    }
}
