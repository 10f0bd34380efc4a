internal import CIB
internal import Fencing
internal import Scheduler
internal import ToolReports

/// `fencing status`: shows each node's fence devices in the order they are tried, its test status, and its last
/// fencing.
func showFencing(_ session: Session, _ arguments: Arguments) throws {
    let present = try session.presentState(of: session.connection().document())
    let (status, fencing) = (present.status, present.fencing())
    let events = try session.connection().fencing()
    let console = session.console
    if !status.summary.options.isFencingEnabled {
        console.warning(
            "fencing is disabled (stonith-enabled=false): resources are recovered without ensuring that the failed node is down"
        )
    }
    var view = StatusView()
    view.sections = .fencing
    let say = { (line: String) in console.print(console.isTerminal ? wrapped(line, to: console.width) : line) }
    for name in try session.fencedNodes([], status) {
        console.print(console.styled(name, .bold))
        let ways = fencing.ways(toFence: name)
        for (index, way) in ways.enumerated() {
            let devices = way.map { device(fencing, $0, status) }.joined(separator: ", and ")
            say("  \(index == 0 ? "fenced by" : "fallback:") \(devices)")
        }
        if let time = fencing.failedTrial(of: name) {
            say(
                "  "
                    + console.styled(
                        "test failed on \(TimeText.local.local(time)): the device reported success, but the node kept running",
                        .red))
            continue
        }
        let standing = fencing.standing(of: name)
        say("  " + console.styled(standing.words, standing.isGood ? .green : .yellow))
        if let last = events.last(where: { $0.target == name && $0.action != "on" }), !standing.isProven(by: last) {
            say("  last: " + FencingReport([last], view, .local).line(last))
        }
    }
    if let advice = try session.advice(on: fencing, status) { console.note(advice) }
}

private func device(_ fencing: FencingConfiguration, _ id: String, _ status: ClusterStatus) -> String {
    guard let device = fencing.device(id) else { return id == FencingConfiguration.watchdog ? "its own watchdog" : id }
    let place = device["ip"] ?? device["ipaddr"]
    let nodes = status.resources(named: id).flatMap(\.places).map(\.node)
    return "\(id) (\(device.agent)\(place.map { " at \($0)" } ?? ""), "
        + (nodes.isEmpty ? "not started" : "started on \(list(nodes, last: "and"))") + ")"
}

extension FencingConfiguration.Standing {
    /// The test status as a short phrase for display.
    var words: String {
        switch self {
        case .impossible: "cannot be fenced"
        case .neverProven: "never tested"
        case .changedSince(let time): "tested on \(TimeText.local.local(time)), but the devices have changed since"
        case .proven(let time): "tested successfully on \(TimeText.local.local(time))"
        }
    }

    var isGood: Bool { if case .proven = self { true } else { false } }

    /// Returns whether this event is the fencing test that verified the devices.
    func isProven(by event: FencingEvent) -> Bool {
        guard case .proven(let time) = self, event.state == .succeeded, let end = event.completed else { return false }
        return abs(end - time) <= 5
    }
}

extension Session {
    /// Returns a warning, with its remedy, if fencing a node is known not to work. Returns `nil` if there is no such
    /// problem or no fencing at all.
    func danger(in fencing: FencingConfiguration, _ status: ClusterStatus) -> String? {
        guard status.summary.options.isFencingEnabled, status.summary.options.hasFencing else { return nil }
        let nodes = status.nodes.filter { $0.kind == .member }.map(\.name)
        if let node = nodes.first(where: { fencing.failedTrial(of: $0) != nil }) {
            let devices = fencing.ways(toFence: node).joined().uniqued.joined(separator: " ")
            return
                "\(node) kept running during a fencing test: the device may have powered off a different host, and "
                + "resources could run twice. To check the device's address and plug, run: \(programName) configure edit \(devices)"
        }
        let bare = nodes.filter { fencing.standing(of: $0) == .impossible }
        guard !bare.isEmpty else { return nil }
        return "No fence device can fence \(list(bare, last: "or")). If "
            + "\(bare.count == 1 ? "that node" : "one of them") fails, its resources will stay down. "
            + "To set up fencing, run: \(programName) fencing setup"
    }

    /// Returns the next step needed to make fencing reliable, or `nil` if it is fully tested or disabled.
    func advice(on fencing: FencingConfiguration, _ status: ClusterStatus) throws(CommandFailure) -> String? {
        let activity = try connection().activity()
        // A fencing action in progress may be the test itself.
        guard status.summary.options.isFencingEnabled, status.summary.options.hasFencing,
            activity?.fencing.isEmpty != false
        else { return nil }
        if let danger = danger(in: fencing, status) { return danger }
        let nodes = status.nodes.filter { $0.kind == .member }.map(\.name)
        let unproven = nodes.filter { !fencing.standing(of: $0).isGood }
        guard let first = unproven.first, nodes.count > 1 else { return nil }
        // Suggest another node, because a user who fences the local node cannot see the result.
        let other = unproven.first { $0 != activity?.node }
        return "Fencing of \(list(unproven, last: "and")) has not been tested with the current devices. To test it, "
            + "run: \(programName) fencing test --for-real \(other ?? first)"
    }
}
