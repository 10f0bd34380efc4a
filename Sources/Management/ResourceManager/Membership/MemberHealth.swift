internal import APIMessages
import Basics

/// The load, clock, boot setting, defects and findings of each member, and the nodes whose packets cannot be
/// authenticated.
struct MemberHealth: Sendable {
    private(set) var loads = NodeLoads()
    private(set) var clocks = MemberClocks()
    /// When a packet that could not be authenticated last arrived from each node. Such a node probably uses a different
    /// key.
    private var unreadable: [NodeID: Instant] = [:]
    private(set) var disabledAtBoot: Set<NodeID> = []
    private var ownDefects = NodeDefects()
    private var reportedDefects: [NodeID: NodeDefects] = [:]
    var findings = NodeFindings()

    mutating func groupChanged() {
        loads.groupChanged()
        clocks.groupChanged()
        disabledAtBoot = []
        reportedDefects = [:]
        findings.groupChanged()
    }

    mutating func setProcessors(_ count: Int, of node: String) { loads.processors[node] = count }

    mutating func setLoad(_ level: LoadLevel, of node: String) { loads.levels[node] = level }

    /// Records a member's time. If this node's own report was delayed, it sends another.
    mutating func clockReported(_ time: WallTime, by node: NodeID, in cluster: ClusterView) -> [ComponentEffect] {
        clocks.record(time, of: node, at: cluster.now)
        guard node == cluster.settings.node, MemberClocks.isOutdated(time, at: cluster.wallTime) else { return [] }
        return [.send(.clock(cluster.wallTime))]
    }

    mutating func setEnabledAtBoot(_ isEnabled: Bool, on node: NodeID) {
        if isEnabled { disabledAtBoot.remove(node) } else { disabledAtBoot.insert(node) }
    }

    /// Reports this node's boot setting unless the members already know it.
    func bootSettingRead(_ isEnabled: Bool, in cluster: ClusterView) -> [ComponentEffect] {
        let isKnown = isEnabled != disabledAtBoot.contains(cluster.settings.node)
        return !isKnown && cluster.isSettled ? [.send(.enabledAtBoot(isEnabled))] : []
    }

    mutating func setDefects(_ defects: NodeDefects, of node: NodeID) { reportedDefects[node] = defects }

    /// Reports this node's defects unless the members already know them.
    mutating func defectsRead(_ defects: NodeDefects, in cluster: ClusterView) -> [ComponentEffect] {
        ownDefects = defects
        let isKnown = defects == reportedDefects[cluster.settings.node, default: NodeDefects()]
        return !isKnown && cluster.isSettled ? [.send(.defects(defects))] : []
    }

    /// Returns the defects of the members that have any, by node name.
    func defects(in cluster: ClusterView) -> [String: NodeDefects] {
        let all = reportedDefects.merging([cluster.settings.node: ownDefects]) { $1 }
        return Dictionary(all.filter { $0.value != NodeDefects() }.map { (cluster.name(of: $0.key), $0.value) }) { $1 }
    }

    mutating func packetsWereUnreadable(from node: NodeID, at now: Instant) { unreadable[node] = now }

    /// Reports this node's load and clock to the other members if they have changed.
    mutating func loadMeasured(_ average: Double, in cluster: ClusterView) -> [ComponentEffect] {
        let level = cluster.options.loadThreshold.map {
            LoadLevel(average: average, processors: cluster.settings.processors, threshold: $0)
        }
        let effects: [ComponentEffect] = loads.measured(level ?? .negligible).map { [.send(.load($0))] } ?? []
        // An idle node has no other opportunity to notice that its clock was set.
        return effects + reportClock(at: cluster.now, wallTime: cluster.wallTime)
    }

    /// Sends this node's time to the members, unless they know it.
    mutating func reportClock(at now: Instant, wallTime: WallTime) -> [ComponentEffect] {
        clocks.read(wallTime, at: now) ? [.send(.clock(wallTime))] : []
    }

    /// Returns by how many seconds the members' clocks are ahead of this node's, if the difference is significant.
    func clockDifferences(in cluster: ClusterView) -> [String: Int64] {
        var differences = clocks.differences(from: cluster.wallTime, at: cluster.now)
        // This node's own report is out of date for a few seconds after its clock was set.
        differences[cluster.settings.node] = nil
        return Dictionary(differences.map { (cluster.name(of: $0.key), $0.value) }) { $1 }
    }

    /// Returns the non-member nodes whose packets failed authentication in the last 90 seconds. The messaging layer
    /// reports each such node once a minute.
    func nodesWithOtherKey(in cluster: ClusterView) -> [String] {
        let recent = unreadable.filter { cluster.now - $0.value < .seconds(90) }.keys.sorted()
        return recent.filter { !cluster.isMember($0) }.map { cluster.name(of: $0) }
    }
}
