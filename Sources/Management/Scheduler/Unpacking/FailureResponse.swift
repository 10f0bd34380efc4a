import Basics

/// An `on-fail` response, in order of increasing severity. If a resource has several failures on a node, the most
/// severe response applies.
enum FailureResponse: Int, Sendable, Comparable {
    case ignore, demote, restart, resetRemote, restartContainer, ban, block, stop, standby, fence

    static func < (left: FailureResponse, right: FailureResponse) -> Bool { left.rawValue < right.rawValue }
}

extension ClusterReader {
    /// Returns the `on-fail` response for an operation, or its default.
    mutating func configuredResponse(
        _ resource: ResourceIndex, _ task: Task, _ interval: UInt32, on node: NodeIndex
    ) -> FailureResponse {
        let name = shared.name(of: task)
        let meta = shared.operationMeta[
            Int(operationMeta(resource, ActionKey(task, interval: interval), task, on: node))]
        let flags = state.resources[resource].flags
        let working = placement[resource]
        var response: FailureResponse?
        switch meta["on-fail"]?.lowercased() {
        case "block": response = .block
        case "fence": response = state.options.isFencingEnabled ? .fence : .stop
        case "standby": response = .standby
        case "ignore", "nothing": response = .ignore
        case "migrate": response = .ban
        case "stop": response = .stop
        case "restart": response = .restart
        case "restart-container": response = state.resources[resource].launcher == nil ? nil : .restartContainer
        case "demote": response = .demote
        default: response = nil
        }
        let isProbe = name == "monitor" && interval == 0
        let needsReset =
            flags.contains(.remoteConnection)
            && state.node(named: state.resources[resource].id).map { state.isPlainRemote($0) } == true && !isProbe
            && name != "start"
        if needsReset, !working.flags.contains(.managed) { response = nil }
        if let response { return response }
        if state.resources[resource].launcher != nil { return .restartContainer }
        if needsReset { return working.flags.contains(.managed) ? .resetRemote : .stop }
        if name == "stop" { return state.options.isFencingEnabled ? .fence : .block }
        return .restart
    }
}
