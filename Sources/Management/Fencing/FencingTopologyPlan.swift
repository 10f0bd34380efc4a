internal import Basics
internal import XMLTree

/// The alternative ways to fence a node, in the order in which they are tried. Each is a fencing topology level or,
/// without a topology, a single device. An alternative succeeds when all its device actions (calls) have succeeded in
/// order.
struct FencingTopologyPlan: Sendable, Equatable {
    struct Call: Sendable, Equatable {
        let device: String
        let action: FencingAction
        /// Whether the node counts as fenced even if this action fails. This is true for the `on` that follows `off` in
        /// a reboot.
        let mayFail: Bool
    }

    private(set) var ways: [[Call]]

    init(ways: [[Call]]) { self.ways = ways }

    static func single(_ device: String, _ action: FencingAction) -> Self {
        Self(ways: [[Call(device: device, action: action, mayFail: false)]])
    }

    /// Adds the second half of a reboot to an alternative.
    mutating func powerOn(_ device: String, in way: Int) {
        ways[way].append(Call(device: device, action: .on, mayFail: true))
    }

    /// Returns the devices that an alternative has powered off before a call, and would have powered on afterwards.
    func devicesOff(in way: Int, before call: Int) -> [String] {
        ways[way].prefix(call).map(\.device).filter { device in ways[way].contains { $0.mayFail && $0.device == device }
        }
    }

    /// Moves the alternative that fences with exactly these devices to the front. Returns whether there is one.
    mutating func prefer(_ devices: [String]) -> Bool {
        guard let index = ways.firstIndex(where: { $0.filter { $0.action != .on }.map(\.device) == devices }) else {
            return false
        }
        ways.insert(ways.remove(at: index), at: 0)
        return true
    }

    /// Builds the plan for a target node, with one alternative for each of its topology levels. If it has none, each
    /// device in `candidates` is an alternative of its own, except that the node's PDUs form one together.
    init(_ configuration: FencingConfiguration, target: String, action: FencingAction, candidates: [String]) {
        // A device such as fence_heuristics_ping succeeds without doing anything to the node.
        func fences(_ id: String) -> Bool {
            configuration.device(id).map { !KnownFenceAgent($0.agent).isPrecondition } ?? true
        }
        let candidates = candidates.filter(fences)
        let levels = Self.levels(configuration, target).filter { $0.devices.contains(where: fences) }
        let unfencingDevices = configuration.devices.filter(\.unfences).map(\.id)
        // Each unfencing device guards a different resource, so all of them must unfence the node.
        let needed = action == .on ? candidates.filter(unfencingDevices.contains) : []
        if levels.isEmpty, !needed.isEmpty {
            ways = [Self.calls(needed, action, unfencingDevices)]
        } else if levels.isEmpty {
            // Watchdog fencing comes last because it takes longest.
            let reset = configuration.hasWatchdog(target) && action != .on ? [FencingConfiguration.watchdog] : []
            // Each may feed another power supply.
            let supplies = candidates.filter { configuration.device($0)?.isPowerSupply(of: target) == true }
            ways = (candidates + reset).filter { !supplies.dropFirst().contains($0) }.map {
                Self.calls($0 == supplies.first ? supplies : [$0], action, unfencingDevices)
            }
        } else {
            ways = levels.map { level in
                Self.calls(level.devices + needed.filter { !level.devices.contains($0) }, action, unfencingDevices)
            }
        }
        guard action != .on, configuration.hasWatchdog(target) else { return }
        // Cutting off the storage still protects the data from a node whose watchdog is paused with it.
        for index in ways.indices where configuration.onlyCutsOff(ways[index].map(\.device)) {
            let reset = Call(device: FencingConfiguration.watchdog, action: ways[index][0].action, mayFail: false)
            ways[index].insert(reset, at: ways[index].count { !$0.mayFail })
        }
    }

    /// Returns the device actions for a topology level. With several devices, a reboot becomes `off` on all of them and
    /// then `on`, because the node is only down while all of them are off.
    ///
    /// - Parameter unfencingDevices: The devices with `provides=unfencing`. They get no `on` here, because the node
    ///   might still be writing to shared storage. They are turned on after it has rejoined.
    private static func calls(_ devices: [String], _ action: FencingAction, _ unfencingDevices: [String]) -> [Call] {
        guard action == .reboot, devices.count > 1 else {
            return devices.map { Call(device: $0, action: action, mayFail: false) }
        }
        return devices.map { Call(device: $0, action: .off, mayFail: false) }
            + devices.filter { !unfencingDevices.contains($0) }.map { Call(device: $0, action: .on, mayFail: true) }
    }

    /// Returns a node's topology levels in ascending order. Levels that name the node take precedence over levels with
    /// a matching pattern, which take precedence over levels with a matching attribute.
    private static func levels(_ configuration: FencingConfiguration, _ target: String) -> [TopologyLevel] {
        let attributes = configuration.nodes.first { $0.name == target }?.attributes ?? []
        let rules: [(TopologyLevel.Target) -> Bool] = [
            { $0 == .node(NodeName(target)) },
            {
                guard case .pattern(let pattern) = $0, let expression = try? BoundedPattern(pattern) else {
                    return false
                }
                return expression.matches(target)
            },
            {
                guard case .attribute(let name, let value) = $0 else { return false }
                return attributes.contains { $0.name == name && $0.value == value }
            },
        ]
        for applies in rules {
            let levels = configuration.levels.filter { applies($0.target) }
            // Compare positions too, because `sort` is not guaranteed to be stable.
            let sorted = levels.enumerated().sorted { ($0.element.index, $0.offset) < ($1.element.index, $1.offset) }
            if !sorted.isEmpty { return sorted.map(\.element) }
        }
        return []
    }
}
