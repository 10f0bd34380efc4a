internal import Basics
internal import XMLTree

/// The race in a partitioned pair that has neither a witness nor a quorum device. Both nodes keep quorum and fence each
/// other, so one needs a head start that is longer than the time that it takes to power off the other.
package struct FencingRace: Sendable {
    /// The meta-attribute that holds the `pcmk_delay_base` that Lockstep itself has written. As long as both agree, a
    /// fencing test adjusts them.
    package static let automaticDelayAttribute = "automatic-delay"
    /// The permanent node attribute that holds how long the last successful fencing test took, as in `2400ms`.
    package static let durationAttribute = "fencing-duration"

    /// How long a slow BMC takes to cut the power.
    private static let slowStop = Duration.seconds(10)
    /// Allows for the nodes noticing the partition at different times.
    private static let margin = Duration.seconds(2)
    /// A random delay of this length, which crmsh configures, makes a tie unlikely.
    private static let longRandomDelay = Duration.seconds(30)

    /// A head start that may be too short.
    package struct Shortfall: Sendable, Equatable {
        /// The device whose delay must be longer.
        package var device: String
        package var headStart: Duration
        /// The `pcmk_delay_base` to give the device.
        package var setting: String
    }

    private let configuration: FencingConfiguration
    private let nodes: [String]

    /// Returns `nil` unless the configuration has exactly two cluster nodes.
    package init?(_ configuration: FencingConfiguration) {
        self.configuration = configuration
        nodes = configuration.nodes.filter { $0.number != nil }.map(\.name)
        guard nodes.count == 2 else { return nil }
    }

    /// Returns a head start that is safe against a node whose fencing has not been timed.
    package static func untestedHeadStart(agent: String?) -> Duration {
        agent.flatMap { KnownFenceAgent($0).stopTime } ?? slowStop + .seconds(5)
    }

    /// Returns a head start that is safe against a node whose fencing took this long, in whole seconds.
    private static func headStart(measured: Duration) -> Duration {
        .seconds(((measured * 2 + margin).milliseconds + 999) / 1000)
    }

    /// Returns what is wrong with the delays, or `nil` if one node is certain enough to win.
    package var shortfall: Shortfall? {
        let (favored, other) = delay(nodes[0]) >= delay(nodes[1]) ? (nodes[0], nodes[1]) : (nodes[1], nodes[0])
        // Storage and watchdogs let only one side win.
        guard let device = devices(favored).last, let rival = devices(other).last, !device.unfences,
            nodes.allSatisfy({ longestDelay($0) - delay($0) < Self.longRandomDelay })
        else { return nil }
        let lead = delay(favored) - longestDelay(other)
        // With `priority-fencing-delay`, the other node may be the one that gets the head start.
        let priority = configuration.priorityDelay
        let headStart = max(.zero, priority > .zero ? max(lead - priority, priority - lead) : lead)
        let needed = duration(other).map { $0 + Self.margin } ?? KnownFenceAgent(rival.agent).stopTime ?? Self.slowStop
        guard headStart < needed else { return nil }
        let remedy = safeHeadStart(against: other) + longestDelay(other) + priority
        // A device that fences both nodes must delay only one of them.
        let scope = device.id == rival.id ? favored + ":" : ""
        return Shortfall(
            device: device.id, headStart: headStart, setting: "\(scope)\((remedy.milliseconds + 999) / 1000)s")
    }

    /// How much longer a node waits if it has no carrier, or could not take over, so that its peer wins. It is the same for
    /// both nodes, so that the head start decides if both wait.
    var concession: Duration {
        configuration.priorityDelay + nodes.map { longestDelay($0) + safeHeadStart(against: $0) }.reduce(.zero, max)
    }

    /// Returns the new `pcmk_delay_base` of the peer's device after a test of `node`, if Lockstep chooses that delay.
    package func adjustment(afterTesting node: String, took: Duration) -> (device: String, delay: String)? {
        guard nodes.contains(node), let peer = nodes.first(where: { $0 != node }), longestDelay(node) == .zero,
            let device = devices(peer).first(where: { $0.automaticDelay != nil }),
            device.hasAutomaticDelay
        else { return nil }
        let delay = "\(Self.headStart(measured: took).milliseconds / 1000)s"
        return delay == device.automaticDelay ? nil : (device.id, delay)
    }

    private func safeHeadStart(against node: String) -> Duration {
        duration(node).map(Self.headStart) ?? Self.untestedHeadStart(agent: devices(node).last?.agent)
    }

    /// How long fencing of a node took when its present devices were tested.
    private func duration(_ node: String) -> Duration? {
        guard case .verified = configuration.testStatus(of: node) else { return nil }
        let attributes = configuration.nodes.first { $0.name == node }?.attributes
        return attributes?.first { $0.name == Self.durationAttribute }.flatMap { Duration(timeText: $0.value) }
    }

    /// The devices that run until a node that has not crashed is fenced, if they all work.
    private func devices(_ node: String) -> [FencingDevice] {
        var used: [FencingDevice] = []
        for way in configuration.waysInPair(toFence: node) {
            let level = way.compactMap(configuration.device)
            if level.contains(where: { $0.namedHosts?.contains(NodeName(node)) == false }) { continue }
            used += level
            if !level.contains(where: { KnownFenceAgent($0.agent).listensForCrash }) {
                return level.isEmpty ? [] : used
            }
        }
        return []
    }

    private func delay(_ node: String) -> Duration { sum(node) { $0.baseDelay(node) } }

    private func longestDelay(_ node: String) -> Duration { sum(node) { $0.longestDelay(node) } }

    private func sum(_ node: String, _ delay: (DeviceOptions) -> Duration) -> Duration {
        devices(node).map { DeviceOptions(device: $0, metadata: nil) }.map { delay($0) + $0.agentDelay }.reduce(
            .zero, +)
    }
}
