internal import Agents
internal import Basics

/// What one status query asks about: a fence device, or one of its outlets.
struct PowerSource: Sendable, Hashable {
    let device: String
    var outlet: String?

    static func devices(of level: [PowerSource]) -> [String] {
        level.reduce(into: []) { if $0.last != $1.device { $0.append($1.device) } }
    }

    /// Returns the log entry for this source's answer about a node that is known to be running.
    func report(_ outcome: AgentOutcome, about node: String) -> Fencer.Effect {
        let name = (outlet.map { "outlet \($0) of " } ?? "") + "fence device \(device)"
        switch outcome.ending {
        case .exited(0):
            return .log(
                .info, "\(name) reports that \(node) is on, and will be asked again if that node stops responding")
        case .exited(2):
            return .log(
                .warning,
                "\(name) reports that \(node) is off, but the node is running. The device may control the wrong host. "
                    + "To check it, run: crm fencing test \(node)")
        default:
            return .log(
                .info,
                "\(name) cannot report the power status of \(node) (\(outcome.fencingFailure)), so it will not speed up "
                    + "failure detection")
        }
    }
}

/// The fence devices that can tell this node whether a target is down.
struct EvidenceSources {
    /// The groups of sources that control the target's power, in the order of the fencing topology. A node with several
    /// power supplies is off only if all sources of a group say so.
    let powerLevels: [[PowerSource]]
    /// A fence_kdump device for the target, if there is one.
    let crashListener: String?

    init(target: String, _ context: FencerContext) {
        let configuration = context.configuration
        let all = configuration.devices.filter { context.mayFence($0.id, target) }
        let usable = all.filter { !$0.bannedNodes.contains(context.nodeName) }
        let ways = FencingTopologyPlan(configuration, target: target, action: .off, candidates: all.map(\.id)).ways
            .map { $0.map(\.device) }
        let reporting = usable.compactMap { context.options($0.id) }.filter {
            $0.reportsPower && configuration.ambiguity(of: $0.device, for: target) == nil
        }
        powerLevels = ways.compactMap { way in
            let level = way.compactMap { id in reporting.first { $0.device.id == id } }
            guard !level.isEmpty, level.count == way.count else { return nil }
            return level.flatMap { options in
                options.outlets(of: target).map { PowerSource(device: options.device.id, outlet: $0) }
            }
        }
        crashListener = usable.first { KnownFenceAgent($0.agent).listensForCrash && ways.joined().contains($0.id) }?.id
    }
}
