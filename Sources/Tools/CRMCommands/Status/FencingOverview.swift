internal import APIMessages
internal import Basics
package import CommandSession
internal import CorosyncConf
package import Fencing
package import Scheduler
package import ToolSupport
internal import XMLTree

/// `fencing status`: shows each node's fence devices in the order they are tried, its test status, and its last
/// fencing.
package func showFencing(_ session: Session, _ arguments: Arguments) throws {
    let (overview, console) = (try FencingOverview(session), session.console)
    if !overview.isEnabled {
        console.warning(
            "fencing is disabled (stonith-enabled=false): resources are recovered without ensuring that the failed node is down"
        )
    }
    for line in overview.witness { console.printLines(line) }
    let say = { (line: String) in console.print(console.isTerminal ? wrapped(line, to: console.width) : line) }
    for node in overview.nodes {
        console.print(console.styled(node.name, .bold))
        for (index, method) in node.methods.enumerated() {
            say("  \(index == 0 ? "fenced by" : "fallback:") \(method)")
        }
        if let line = node.witness { say("  " + line) }
        say(
            "  "
                + console.styled(
                    node.verdict, node.health == .tested ? .green : node.health == .untested ? .yellow : .red))
        if let line = node.lastFencing { say("  last: " + line) }
    }
    if let advice = overview.advice { console.note(advice) }
}

/// The health of fencing and of the witness, for `fencing status` and the web UI.
package struct FencingOverview {
    package enum Health: String { case tested, untested, broken }

    package struct Node {
        package var name: String
        /// The devices of each fencing level, in the order in which they are tried.
        package var methods: [String] = []
        /// Whether the node can rely on the witness, in words. It is `nil` without a witness, or if the node is down.
        package var witness: String?
        package var hasWitnessProblem = false
        package var health = Health.broken
        /// The reason for `health`, such as "never tested".
        package var verdict = ""
        package var lastFencing: String?
    }

    package let isEnabled: Bool
    /// A description of the witness, which is empty if there is none.
    package let witness: [String]
    package private(set) var nodes: [Node] = []
    /// What the administrator should do next.
    package private(set) var advice: String?

    package init(_ session: Session) throws {
        let present = try session.cluster.snapshot(of: session.connection().document())
        let (status, fencing) = (present.status, present.fencing())
        let events = try session.connection().fencing()
        isEnabled = status.summary.options.isFencingEnabled
        witness = WitnessWarnings(session).witnessSummary()
        var view = StatusView()
        view.sections = .fencing
        let names = try fencedNodes([], status)
        let settings = try? LocalCorosyncConfiguration(session).settings
        let activity = try session.connection().activity()
        for name in names {
            var node = Node(name: name)
            defer { nodes.append(node) }
            let ways = fencing.usableWays(toFence: name, among: names, settings, activity)
            if ways.isEmpty, !fencing.ways(toFence: name).isEmpty {
                node.verdict =
                    "cannot be fenced: its watchdog does not count, because the other nodes are not a majority"
                advice =
                    "watchdog_fencing requires three nodes, or two nodes and a third host. To add that host, run: "
                    + "\(session.programName) fencing setup witness HOST"
                continue
            }
            node.methods = ways.map { way in way.map { device(fencing, $0, status) }.joined(separator: ", and ") }
            node.witness = activity?.witnessState(of: name)
            node.hasWitnessProblem = activity?.witness?.problems[name] != nil
            if let time = fencing.failedFencingTest(of: name) {
                node.verdict =
                    "test failed on \(TimeText.local.local(time)): the device reported success, but the node kept running"
                continue
            }
            let testStatus = fencing.testStatus(of: name, history: events)
            node.health = testStatus.isGood ? .tested : testStatus == .impossible ? .broken : .untested
            node.verdict = testStatus.words
            if let last = events.last(where: { $0.target == name && $0.action != "on" }),
                !fencing.testStatus(of: name).isVerified(by: last)
            {
                node.lastFencing = FencingReport([last], view, .local).line(last)
            }
        }
        if advice == nil { advice = try StatusWarnings(session).advice(on: fencing, status) }
    }
}

private func device(_ fencing: FencingConfiguration, _ id: String, _ status: ClusterStatus) -> String {
    guard let device = fencing.device(id) else { return id == FencingConfiguration.watchdog ? "its own watchdog" : id }
    let place = device["ip"] ?? device["ipaddr"]
    let nodes = status.resources(named: id).flatMap(\.places).map(\.node)
    return "\(id) (\(device.agent)\(place.map { " at \($0)" } ?? ""), "
        + (nodes.isEmpty ? "not started" : "started on \(list(nodes, last: "and"))") + ")"
}

/// What `fencing status` shows for one node, for monitoring.
package struct FencingReadiness {
    package let node: String
    package let isConfigured: Bool
    package let isTested: Bool
    /// When fencing of the node last succeeded and last failed, in seconds since 1970.
    package let lastSuccess: Int64?
    package let lastFailure: Int64?
}

extension FencingConfiguration {
    /// Returns `ways(toFence:)`, but without the watchdog if the other nodes have neither a majority nor a witness.
    fileprivate func usableWays(
        toFence node: String, among nodes: [String], _ settings: ClusterSettings?, _ activity: NodeStatus?
    ) -> [[String]] {
        let lacksMajority = settings?.votes(of: nodes.filter { $0 != node }, among: nodes).isMajority == false
        return ways(toFence: node).filter { !$0.contains(Self.watchdog) || !lacksMajority || activity?.witness != nil }
    }

    /// Returns a node's test status. If the node was never tested, its latest fencing action counts as the test,
    /// provided that its current devices reported success and the node was gone by then.
    func testStatus(of node: String, history: [FencingEvent]) -> TestStatus {
        let recorded = testStatus(of: node)
        guard recorded == .neverTested, let last = history.last(where: { $0.target == node && $0.action != "on" }),
            last.state == .succeeded, last.wasGone, let time = last.completed,
            ways(toFence: node).contains(where: { Set($0) == Set(last.devices) })
        else { return recorded }
        return .verified(time)
    }
}

extension FencingConfiguration.TestStatus {
    /// The test status as a short phrase for display.
    var words: String {
        switch self {
        case .impossible: "cannot be fenced"
        case .neverTested: "never tested"
        case .changedSince(let time): "tested on \(TimeText.local.local(time)), but the devices have changed since"
        case .verified(let time): "tested successfully on \(TimeText.local.local(time))"
        }
    }

    package var isGood: Bool { if case .verified = self { true } else { false } }

    /// Returns whether `event` is the successful fencing test that gave the node its "verified" status. The two are
    /// matched by time, within 5 seconds.
    func isVerified(by event: FencingEvent) -> Bool {
        guard case .verified(let time) = self, event.state == .succeeded, let end = event.completed else {
            return false
        }
        return abs(end - time) <= 5
    }
}

/// Returns the state of fencing for each cluster node.
package func fencingReadiness(_ present: ClusterSnapshot, _ session: Session) throws(CommandFailure)
    -> [FencingReadiness]
{
    let fencing = present.fencing()
    let events = try session.connection().fencing()
    let activity = try session.connection().activity()
    let settings = try? LocalCorosyncConfiguration(session).settings
    let nodes = try fencedNodes([], present.status)
    return nodes.map { node in
        let results = events.filter { $0.target == node && $0.action != "on" && $0.state != .pending }
        let hasPassed = fencing.testStatus(of: node, history: events).isGood
        return FencingReadiness(
            node: node, isConfigured: !fencing.usableWays(toFence: node, among: nodes, settings, activity).isEmpty,
            isTested: hasPassed && fencing.failedFencingTest(of: node) == nil,
            lastSuccess: results.last { $0.state == .succeeded }?.completed,
            lastFailure: results.last { $0.state != .succeeded }?.completed)
    }
}

/// Returns the nodes named in a `fencing` command, or all cluster nodes if none are named.
package func fencedNodes(_ words: [String], _ status: ClusterStatus) throws(CommandFailure) -> [String] {
    let known = status.nodes.filter { $0.kind == .member }.map(\.name)
    let words = words.map { NodeName($0).spelling(among: known) }
    for word in words where !known.contains(word) {
        throw .noSuchObject("node \"\(word)\" does not exist", advice: suggestion(for: word, among: known))
    }
    return words.isEmpty ? known : words
}
