internal import Agents
internal import Basics

/// Finds out whether a device can fence a node (`pcmk_host_check`), and caches the devices' lists for a minute.
struct HostCheck: Sendable {
    enum Verdict: Equatable {
        case able
        case unable(reason: String)
        /// The agent must run this action first, and its result must be passed to `answered`.
        case ask(action: String)
    }

    private static let lifetime = Duration.seconds(60)

    private var lists: [String: (hosts: Set<NodeName>, since: Instant)] = [:]

    mutating func forgetLists() { lists.removeAll() }

    func verdict(on task: DeviceTask, for target: String, _ options: DeviceOptions, _ context: FencerContext) -> Verdict
    {
        let refusal = Verdict.unable(reason: "\(task.device) cannot fence \(target)")
        if task.isFencing, target != context.nodeName, options.isForTargetOnly(task.action) {
            // Running the agent here would unfence this node under the target's name.
            return .unable(reason: "\(options.device.agent) can only unfence the node that it runs on")
        }
        if options.hostCheck == .staticList, !options.staticHosts.contains(NodeName(target)) { return refusal }
        if let reason = context.configuration.ambiguity(of: options.device, for: target) {
            return .unable(reason: reason)
        }
        // The device has answered for this node just now.
        if task.manner.isConfirming || task.manner.completesReboot { return .able }
        let outlets = options.doubtfulOutlets(of: target)
        guard options.hostCheck == .dynamicList || !outlets.isEmpty else {
            return options.hostCheck == .status ? .ask(action: "status") : .able
        }
        guard let list = lists[task.device], context.now - list.since < Self.lifetime else {
            return .ask(action: "list")
        }
        if let missing = outlets.first(where: { list.hosts.isDisjoint(with: [NodeName($0), NodeName("1:" + $0)]) }) {
            return .unable(reason: "\(task.device) has no outlet \(missing)")
        }
        return !outlets.isEmpty || list.hosts.contains(NodeName(options.port(of: target))) ? .able : refusal
    }

    /// Returns the verdict after the agent has run the action that `verdict` asked for.
    mutating func answered(
        _ action: String, _ outcome: AgentOutcome, on task: DeviceTask, for target: String, _ options: DeviceOptions,
        _ context: FencerContext
    ) -> Verdict {
        // Exit status 2 means "off", so the device does know the node.
        if action == "status", outcome.ending == .exited(0) || outcome.ending == .exited(2) { return .able }
        if outcome.ending == .exited(0) {
            // The output has names and aliases, separated by commas, semicolons or whitespace.
            // SNMP agents list an error message as if it were an outlet.
            let lines = outcome.output.textLines().filter { !$0.contains(",No Such ") }
            let hosts = lines.flatMap { $0.split { $0 == "," || $0 == ";" || $0.isWhitespace } }.map { NodeName($0) }
            lists[task.device] = (Set(hosts), context.now)
            return verdict(on: task, for: target, options, context)
        }
        if case .exited = outcome.ending, task.attempts < options.attempts(action) { return .ask(action: action) }
        return .unable(
            reason: action == "status"
                ? "\(task.device) cannot fence \(target)"
                : "the list action of \(task.device) failed: \(outcome.fencingFailure)")
    }
}
