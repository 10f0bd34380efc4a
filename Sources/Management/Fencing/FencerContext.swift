internal import ClusterTypes

/// The read-only context that the parts of the fencer share while handling one event.
struct FencerContext {
    let configuration: FencingConfiguration
    let metadata: FenceAgentMetadataCache
    /// For each fence device ID, the nodes on which it is started.
    let startedDevices: [String: [String]]
    /// Whether watchdog fencing is configured, regardless of whether this partition may currently rely on it.
    let hasWatchdogs: Bool
    /// The nodes that can run agents, including this one, sorted by name.
    let members: [FencingMember]
    let holdings: Holdings
    let hasWitness: Bool
    /// Whether no other partition can be quorate.
    let hasMajority: Bool
    let pacemakerNodes: [String]
    let now: Instant
    let wallTime: WallTime

    /// Returns the number of the current run (incarnation) of a node's daemon, or `nil` if the node is not a member.
    func incarnation(of name: String) -> UInt64? { members.first { $0.name == name }?.incarnation }

    /// Returns why waiting for a node's watchdog cannot fulfill a request, or `nil` if it can.
    func objectionToWatchdog(for request: FencingRequest) -> String? {
        let target = request.target
        // A member resets itself when it is asked to.
        if incarnation(of: target) != nil { return nil }
        if let objection = holdings.objectionToWatchdog(of: target, hasWitness: hasWitness) { return objection }
        guard request.purpose != .safety, holdings[target]?.proof == .stopped else { return nil }
        return "\(target) has shut down cleanly and disarmed its watchdog, so nothing can reset it"
    }

    /// Returns what the success of these devices proves. No devices stand for an administrator's confirmation.
    func proof(of devices: [String]) -> Holding.Proof {
        if devices.isEmpty { return .confirmed }
        if devices.contains(where: { $0 != FencingConfiguration.watchdog && options($0)?.leavesNodeRunning == false }) {
            return .poweredOff
        }
        return devices.contains(FencingConfiguration.watchdog) ? .watchdog : .storageFenced
    }

    /// Whether an agent's metadata has been read or is known to be unavailable.
    func metadataIsSettled(_ agent: String) -> Bool { metadata.isSettled(agent) }

    func options(_ device: String) -> DeviceOptions? {
        configuration.device(device).map { DeviceOptions(device: $0, metadata: metadata[$0.agent]) }
    }

    /// Returns whether a device might be able to fence a node, based only on its configuration.
    func mayFence(_ device: String, _ target: String) -> Bool {
        guard let options = options(device), options.device.agent != FencingConfiguration.watchdogAgent else {
            return false
        }
        switch options.hostCheck {
        case .staticList: return options.staticHosts.contains(NodeName(target))
        case .dynamicList, .status, .none: return true
        }
    }

    func isStarted(_ device: String, _ node: String) -> Bool { startedDevices[device]?.contains(node) ?? false }
}
