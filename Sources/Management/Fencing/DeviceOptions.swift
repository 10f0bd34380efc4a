internal import Agents
package import Basics

/// Returns the nodes that a device's `pcmk_host_list` and `pcmk_host_map` name.
package func fenceTargets(hostList: String?, hostMap: String?) -> [String] {
    let listed = (hostList ?? "").split { $0 == "," || $0 == ";" || $0.isWhitespace }
    return listed.map(String.init) + DeviceOptions.pairs(hostMap ?? "").map(\.name)
}

/// The `pcmk_*` parameters of a fence device, with their defaults.
///
/// - Source: pacemaker-fenced(7).
struct DeviceOptions {
    /// How to determine which nodes a device can fence (`pcmk_host_check`).
    enum HostCheck {
        case staticList
        /// Runs the agent's `list` action.
        case dynamicList
        /// Runs the agent's `status` action for the target.
        case status
        /// Assumes that the device can fence any node.
        case none
    }

    let device: FencingDevice
    let metadata: AgentMetadata?

    /// Why the device cannot be used if `FenceAgentCall` finds no program for it.
    var invalidAgentReason: String { "\(device.agent) is not a valid fence agent name" }

    // MARK: - Hosts

    var hostCheck: HostCheck {
        switch device["pcmk_host_check"] {
        case "static-list": return .staticList
        case "dynamic-list": return .dynamicList
        case "status": return .status
        case "none": return .none
        case .some, nil: break
        }
        if device["pcmk_host_list"] != nil || device["pcmk_host_map"] != nil { return .staticList }
        if supports("list") { return .dynamicList }
        return supports("status") ? .status : .none
    }

    /// The nodes listed in `pcmk_host_list` and `pcmk_host_map`.
    var staticHosts: [NodeName] {
        fenceTargets(hostList: device["pcmk_host_list"], hostMap: device["pcmk_host_map"]).map { NodeName($0) }
    }

    /// Returns the device's name for a node: its entry in `pcmk_host_map`, or else the node name.
    func port(of target: String) -> String { hostMap.first { NodeName(target).matches($0.name) }?.value ?? target }

    var known: KnownFenceAgent { KnownFenceAgent(device.agent) }

    /// The names under which a device's own parameters can identify the target.
    static let plugParameters = ["plug", "port"]

    /// Returns the outlets of a node for which the agent must be called one by one, or `[nil]` if one call will do.
    func outlets(of target: String) -> [String?] {
        let outlets = known.switchesOneOutlet ? plugs(of: target) : []
        return outlets.count > 1 ? outlets : [nil]
    }

    /// Returns the outlets that must be in the device's `list` before its "off" can be believed.
    func doubtfulOutlets(of target: String) -> [String] {
        guard known.takesUnknownOutletForOff, device["switch"] == nil else { return [] }
        return plugs(of: target).filter { UInt($0) != nil }
    }

    private func plugs(of target: String) -> [String] {
        let text = Self.plugParameters.lazy.compactMap { device[$0] }.first ?? port(of: target)
        return text.split(separator: device["plug_separator"]?.first ?? ",").map(String.init)
    }

    /// The name of the agent parameter that identifies the target: `pcmk_host_argument` if it is set, and otherwise
    /// `port`, unless the agent's metadata declares only `plug`. `nil` means that no such parameter is passed.
    var hostArgument: String? {
        if let chosen = device["pcmk_host_argument"], !chosen.isEmpty { return chosen == "none" ? nil : chosen }
        return ["port", "plug"].first { metadata?.parameter($0) != nil } ?? "port"
    }

    private var hostMap: [(name: String, value: String)] { Self.pairs(device["pcmk_host_map"] ?? "") }

    /// Parses pairs such as `n1:1;n2:2,3`. A colon or `=` separates name and value, a semicolon or whitespace separates
    /// pairs, and a backslash escapes the next character.
    static func pairs(_ text: String) -> [(name: String, value: String)] {
        var result: [(name: String, value: String)] = []
        var name: String?
        var current = ""
        var isLiteral = false
        for character in text + ";" {
            if isLiteral {
                current.append(character)
                isLiteral = false
            } else if character == "\\" {
                isLiteral = true
            } else if name == nil && (character == ":" || character == "=") {
                name = current
                current = ""
            } else if character == ";" || character.isWhitespace {
                if let name, !name.isEmpty, !current.isEmpty { result.append((name, current)) }
                name = nil
                current = ""
            } else {
                current.append(character)
            }
        }
        return result
    }

    // MARK: - Actions

    /// Returns the action name to pass to the agent. If the agent does not support `reboot`, `off` is used instead.
    func command(_ action: String) -> String {
        if let chosen = device["pcmk_\(action)_action"] ?? device["pcmk_\(action)_cmd"], !chosen.isEmpty {
            return chosen
        }
        // Pacemaker 2 treats this legacy parameter as `pcmk_reboot_action=off`. Other values would not fence the node.
        if action == "reboot", device["action"] == "off" { return "off" }
        return action == "reboot" && metadata != nil && !supports("reboot") ? "off" : action
    }

    /// Whether the agent is built on the Python library of fence-agents, which gives it `power_wait`.
    var usesFencingLibrary: Bool { metadata?.parameter("power_wait") != nil }

    /// Whether a reboot is nothing but `off` followed by `on`, so that recovery need not wait for the second half.
    var canSplitReboot: Bool {
        guard let metadata, usesFencingLibrary, !known.hasOwnReboot, !leavesNodeRunning,
            !isForTargetOnly("on"), !isInOtherMode, device["pcmk_reboot_action"] == nil
        else { return false }
        let method = device["method"] ?? metadata.parameter("method")?.defaultValue
        return method?.lowercased() != "cycle"
            && ["reboot", "off", "on"].allSatisfy { supports($0) && command($0) == $0 }
    }

    /// Whether the device's `status` tells whether the node has power. For a device that cuts a node off from storage,
    /// "off" does not mean that the node is down.
    var reportsPower: Bool {
        supports("status") && !leavesNodeRunning && !isForTargetOnly("on") && !known.hasUnreliableStatus
            && !isInOtherMode
            && device["missing_as_off"] == nil
    }

    /// Whether the agent's "already off" has to be put to the test. With `missing_as_off`, the administrator has chosen to believe it.
    var mayOnlyAssumeOff: Bool { known.mayOnlyAssumeOff && device["missing_as_off"] == nil }

    /// Whether fencing with the device takes a running node down.
    var switchesPower: Bool { !leavesNodeRunning && !known.isPrecondition && !known.listensForCrash }

    private var isInOtherMode: Bool { known.otherModeParameters.contains { device[$0] != nil } }

    /// Whether an action must run on the target node itself, as `on` must for agents that use disk reservations.
    func isForTargetOnly(_ action: String) -> Bool {
        metadata?.actions.contains { $0.name == action && $0.isOnTarget } ?? false
    }

    /// Whether the device only cuts a node off from storage or the network. Such devices need unfencing.
    var leavesNodeRunning: Bool {
        device.leavesNodeRunning || metadata?.unfences == true
    }

    func timeout(_ action: String) -> Duration? {
        device["pcmk_\(action)_timeout"].flatMap { Duration(timeText: $0) }.flatMap { $0 > .zero ? $0 : nil }
    }

    /// Returns the total number of attempts for a failing action, from 1 to 100. The default is 2.
    func attempts(_ action: String) -> Int {
        min(100, max(1, device["pcmk_\(action)_retries"].flatMap { Int($0) } ?? 2))
    }

    /// The number of actions that the device may run in parallel (`pcmk_action_limit`). The default is 1; -1 means
    /// unlimited.
    var actionLimit: Int {
        let limit = device["pcmk_action_limit"].flatMap { Int($0) } ?? 1
        return limit < 0 ? .max : max(1, limit)
    }

    // MARK: - Delays

    /// Returns the fixed delay before fencing a node. `pcmk_delay_base` is a single value or a per-node map
    /// (`n1:0;n2:5s`).
    func baseDelay(_ target: String) -> Duration {
        let text = device["pcmk_delay_base"] ?? ""
        let ofTarget = Self.pairs(text).first { NodeName(target).matches($0.name) }?.value
        return Duration(intervalText: ofTarget ?? text) ?? .zero
    }

    /// Returns the maximum delay including the random part (`pcmk_delay_max`). It is never less than the base delay.
    func longestDelay(_ target: String) -> Duration {
        max(baseDelay(target), device["pcmk_delay_max"].flatMap { Duration(intervalText: $0) } ?? .zero)
    }

    /// The agent's own wait before it powers a node off.
    var agentDelay: Duration { device["delay"].flatMap { Duration(intervalText: $0) } ?? .zero }

    func supports(_ action: String) -> Bool { metadata?.supports(action) ?? false }
}

extension FencingDevice {
    /// The nodes that the device is configured to fence, or `nil` if it does not use a static list.
    package var namedHosts: [NodeName]? {
        let variants = parametersByNode.isEmpty ? [self] : parametersByNode.keys.sorted().map(on)
        var hosts: [NodeName] = []
        for options in variants.map({ DeviceOptions(device: $0, metadata: nil) }) {
            guard options.hostCheck == .staticList else { return nil }
            hosts += options.staticHosts.filter { !hosts.contains($0) }
        }
        return hosts
    }
}
