internal import Basics

/// The read-only context that the parts of the fencer share while handling one event.
struct FencerContext {
    let nodeName: String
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
    /// Whether any of this node's cluster links has a carrier.
    let hasCarrier: Bool
    let answers: DeviceAnswers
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

    /// Returns why the devices that an operation is trying would not make its target harmless, or `nil` if they would.
    ///
    /// A node that is cut off from storage keeps its addresses and services. Even without quorum, it takes time to stop them,
    /// and its daemon may be the part that has failed.
    func objectionToDevices(of operation: FencingOperation) -> String? {
        let request = operation.request
        let isClusterNode = configuration.nodes.contains { $0.name == request.target && $0.number != nil }
        guard request.action != .on, isClusterNode || request.purpose == .safety else { return nil }
        let leavesItRunning = configuration.onlyCutsOff(operation.presentDevices) {
            options($0.id)?.leavesNodeRunning == true
        }
        guard leavesItRunning else { return nil }
        return
            "cutting \(request.target) off from storage would not stop its resources; add a device that switches its "
            + "power, or run: crm check acknowledge \(FencingRisk.storageFencing.rawValue)"
    }

    /// Returns what the success of these devices proves. No devices stand for an administrator's confirmation.
    func proof(of devices: [String]) -> Holding.Proof {
        if devices.isEmpty { return .confirmed }
        let acting = devices.filter { $0 != FencingConfiguration.watchdog }.compactMap { options($0) }
        if acting.contains(where: { !$0.leavesNodeRunning && !$0.known.isPrecondition }) { return .poweredOff }
        return devices.contains(FencingConfiguration.watchdog) ? .watchdog : .storageFenced
    }

    /// Whether an agent's metadata has been read or is known to be unavailable.
    func metadataIsSettled(_ agent: String) -> Bool { metadata.isSettled(agent) }

    /// Returns a device's options as a node sees them, by default this one.
    func options(_ device: String, on node: String? = nil) -> DeviceOptions? {
        configuration.device(device).map {
            DeviceOptions(device: $0.on(node ?? nodeName), metadata: metadata[$0.agent])
        }
    }

    /// Returns whether a device might be able to fence a node, based only on its configuration.
    func mayFence(_ device: String, _ target: String) -> Bool {
        guard let device = configuration.device(device), device.agent != FencingConfiguration.watchdogAgent else {
            return false
        }
        return device.namedHosts?.contains(NodeName(target)) ?? true
    }

    /// Returns the delay that lets the other node of a partitioned pair go first if this node has lost its carrier.
    func concession(to target: String) -> Duration { hasCarrier ? .zero : fullConcession(to: target) }

    func fullConcession(to target: String) -> Duration {
        !hasMajority && holdings[target]?.state == .lost ? FencingRace(configuration)?.concession ?? .zero : .zero
    }

    /// Returns a device's own delay. The head start that setup has written is pointless once a third node, a witness or a
    /// quorum device decides.
    func delay(of options: DeviceOptions, for target: String) -> ClosedRange<Duration> {
        if options.device.hasAutomaticDelay, hasMajority, incarnation(of: target) == nil { return .zero ... .zero }
        return options.baseDelay(target)...options.longestDelay(target)
    }

    /// Returns how long a node, by default this one, may wait before it runs a step.
    func longestDelay(of step: FencingStep, on node: String? = nil) -> Duration {
        let own = options(step.device, on: node).map { delay(of: $0, for: step.target).upperBound } ?? .zero
        return step.delay.map { $0 + own + concession(to: step.target) } ?? .zero
    }

    func isStarted(_ device: String, _ node: String) -> Bool { startedDevices[device]?.contains(node) ?? false }

    // MARK: - Choosing nodes

    /// Chooses the node that coordinates the fencing of `target`: normally the DC. If the DC is the target, another
    /// member is chosen, and the target itself only if it is the sole member.
    func coordinator(for target: String, controller: String) -> String {
        if controller != target, members.contains(where: { $0.name == controller }) { return controller }
        return members.first { $0.name != target }?.name ?? target
    }

    /// Returns the nodes that may run a device, in order of preference: nodes where it is started, the coordinator,
    /// other members, and finally the target. Some actions can run only on the target (see
    /// `DeviceOptions.isForTargetOnly`).
    func executors(of device: String, target: String, coordinator: String) -> [String] {
        if device == FencingConfiguration.watchdog {
            return !configuration.hasWatchdog(target) || coordinator == target
                ? [] : [coordinator]
        }
        guard let banned = configuration.device(device)?.bannedNodes else { return [] }
        let rank = { (name: String) in
            name == target ? 3 : isStarted(device, name) ? 0 : name == coordinator ? 1 : 2
        }
        return members.map(\.name).filter { !banned.contains($0) }.sorted { (rank($0), $0) < (rank($1), $1) }
    }
}
