import Basics
import CIBReading
import XMLTree

// Looks up and places the parts of a bundle: containers, IP addresses, connections and bundled resources.

extension SchedulerContext {
    // MARK: - Addresses

    /// Returns whether a resource is a bundle's remote connection with `addr=#uname`. Its container has no IP address
    /// of its own, so the connection uses the name of the node that hosts the container.
    func usesHostNameAsAddress(_ index: ResourceIndex) -> Bool {
        guard state.resources[index].flags.contains(.remoteConnection) else { return false }
        return state.resources[index].element.child("instance_attributes")?.children.contains {
            $0["name"] == "addr" && $0["value"]?.lowercased() == "#uname"
        } ?? false
    }

    func remoteAddress(of index: ResourceIndex) -> String? {
        guard usesHostNameAsAddress(index) else { return nil }
        let bundle = state.outermost(of: index)
        guard let replica = state.bundleTraits(bundle).replicas.first(where: { $0.remote == index }),
            let node = placement[replica.container].assignedNode ?? currentNode(of: replica.container)
        else { return nil }
        return state.nodes[node].name
    }
}

extension PlanReader {
    func summaryChildren(_ index: ResourceIndex) -> [ResourceIndex] {
        guard state.resources[index].isBundle else { return children(of: index) }
        return state.bundleTraits(index).replicas.flatMap { replica in
            [replica.ip, replica.container, replica.remote, replica.child].compactMap { $0 }
        }
    }

    func substituteRemoteAddress(_ index: ResourceIndex, _ parameters: inout [String: String]) {
        guard parameters["addr"] == "#uname", let name = remoteAddress(of: index) else { return }
        parameters["addr"] = name
    }
}

extension Placer {
    // MARK: - Placing

    mutating func assignBundle(_ index: ResourceIndex, prefer: NodeIndex?, stopIfFailed: Bool) -> NodeIndex? {
        // This is re-entered if a container's colocation primary depends on the bundle. Containers that are being
        // assigned are then skipped, the others are assigned now, and the caller sees the bundle as assigned. The
        // bundle's remaining parts re-enter it too, which changes nothing but appears in the score output.
        guard bundleDepth < Self.bundleDepthLimit, state.input.options.collectsScores || !isPlaced(index) else {
            return nil
        }
        bundleDepth += 1
        defer { bundleDepth -= 1 }
        placement[index].flags.insert(.assigning)
        showScores(index, "pcmk__bundle_assign")
        let traits = state.bundleTraits(index)
        let containers = traits.replicas.map(\.container).mergeSorted { compareInstances($0, $1) }
        assignInstances(index, containers, total: traits.count, perNode: traits.replicasPerHost)
        for replica in traits.replicas { assignReplica(replica, prefer: prefer, stopIfFailed: stopIfFailed) }
        if let child = traits.child {
            for node in state.nodeOrder where placement[child, node].isCandidate {
                let isOwn = traits.replicas.contains { $0.node == node }
                placement[child, node].score = isOwn ? .zero : .minusInfinity
            }
            _ = assign(child, prefer: prefer, stopIfFailed: stopIfFailed)
        }
        placement[index].flags.subtract([.assigning, .unassigned])
        return nil
    }

    /// The maximum recursion depth for bundles in a colocation loop, which prevents stack overflow.
    private static let bundleDepthLimit = 64

    private func isPlaced(_ bundle: ResourceIndex) -> Bool {
        let isOpen = { (part: ResourceIndex?) in part.map { placement[$0].flags.contains(.unassigned) } ?? false }
        guard !isOpen(bundle), !isOpen(state.bundleTraits(bundle).child) else { return false }
        return !state.bundleTraits(bundle).replicas.contains {
            isOpen($0.container) || isOpen($0.ip) || isOpen($0.remote) || isOpen($0.child)
        }
    }

    private mutating func assignReplica(_ replica: BundleReplica, prefer: NodeIndex?, stopIfFailed: Bool) {
        if let ip = replica.ip { _ = assign(ip, prefer: prefer, stopIfFailed: stopIfFailed) }
        if let remote = replica.remote {
            // A container on a remote node must have its connection on the same node as that remote node's connection.
            if let host = placement[replica.container].assignedNode, state.nodes[host].isRemoteKind,
                let connection = state.nodes[host].connection
            {
                add(
                    Colocation(
                        id: "#replica-remote-with-host-remote", score: .infinity, dependent: remote,
                        primary: connection, flags: .influence))
            }
            _ = assign(remote, prefer: prefer, stopIfFailed: stopIfFailed)
        }
        guard let child = replica.child else { return }
        for node in state.nodeOrder where placement[child, node].isCandidate {
            if node != replica.node {
                placement[child, node].score = .minusInfinity
                shared.ledger?.record(child, node, .minusInfinity, .container)
            } else if thresholdReached(child, on: node) == nil {
                placement[child, node].score = .infinity
                shared.ledger?.record(child, node, .infinity, .container)
            }
        }
        if let clone = state.resources[child].parent { placement[clone].flags.insert(.assigning) }
        _ = assign(child, prefer: replica.node, stopIfFailed: stopIfFailed)
        if let clone = state.resources[child].parent { placement[clone].flags.remove(.assigning) }
    }

    func addBundleNeed(of index: ResourceIndex, _ together: [ResourceIndex], into need: inout [String: Int]) {
        guard let first = state.bundleTraits(index).replicas.first,
            placement[first.container].flags.contains(.unassigned)
        else { return }
        for (name, amount) in state.resources[first.container].utilization {
            need[name] = (need[name] ?? 0).addingSaturating(amount)
        }
    }

    // MARK: - Colocation

    mutating func colocate(_ dependent: ResourceIndex, withBundle bundle: ResourceIndex, _ colocation: Colocation)
        -> Score
    {
        if placement[bundle].flags.contains(.unassigned) { return .zero }
        if state.resources[colocation.dependent].variantRank > 1 {
            if let container = compatibleContainer(of: bundle, for: dependent) {
                return applyColocationScore(
                    dependent: dependent, primary: container, colocation, forDependent: true)
            }
            if colocation.score.isInfinite { setNode(dependent, nil, force: true, stopIfFailed: true) }
            return .zero
        }
        var delta = Score.zero
        var hosts: [NodeIndex] = []
        for replica in state.bundleTraits(bundle).replicas {
            if !colocation.score.isInfinite {
                delta += applyColocationScore(
                    dependent: dependent, primary: replica.container, colocation, forDependent: false)
                continue
            }
            guard let host = location(of: replica.container, .assigned),
                !anyHas(.blocked, in: replica.container)
            else { continue }
            if colocation.primaryRole >= .promoted {
                guard let child = replica.child, placement[child].nextRole >= .promoted else { continue }
            }
            hosts.insert(host, at: 0)
        }
        if colocation.score.isInfinite { restrict(dependent, to: hosts, mergingScoresOf: nil) }
        return delta
    }

    /// Returns the bundle's container on the node assigned to `dependent`. If `dependent` has no node yet, its allowed
    /// nodes are tried, best first.
    private func compatibleContainer(of bundle: ResourceIndex, for dependent: ResourceIndex) -> ResourceIndex? {
        func container(on node: NodeIndex) -> ResourceIndex? {
            guard let host = hostOfBundleNode(node) else { return nil }
            return state.bundleContainers(bundle).first { matches($0, host, .unknown, false, nil) }
        }
        if let node = location(of: dependent, .assigned) {
            if hostOfBundleNode(node) != nil { return container(on: node) }
        }
        for node in sortedNodes(placement[row: dependent], active: nil) {
            if let found = container(on: node) { return found }
        }
        return nil
    }

    private func hostOfBundleNode(_ node: NodeIndex) -> NodeIndex? {
        guard state.isBundleNode(node), let container = state.guestLauncher(of: node) else { return node }
        return location(of: container, .assigned)
    }
}
