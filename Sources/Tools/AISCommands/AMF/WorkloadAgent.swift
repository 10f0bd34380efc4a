internal import AISServices
internal import APIMessages
internal import Agents
internal import Basics
internal import CommandSession

/// `ocf:lockstep:AMFWorkload`: assigns CSIs to the components of a service unit. The promoted role is the active HA state,
/// and the unpromoted role is the standby state.
struct WorkloadAgent {
    let workload: Workload
    let node: LocalNode
    let session: Session

    private var scoreName: String { PromotionScore.attribute(of: workload.resource) }

    func perform(_ operation: String) throws -> ResultCode {
        switch operation {
        case "start", "demote": try assign(.standby)
        case "stop": try assign(nil)
        case "promote":
            try claimPromotion()
            try assign(.active)
            _ = try monitor()
        case "monitor": return try monitor()
        default: return .unimplemented
        }
        return .ok
    }

    private func assign(_ state: HAState?) throws {
        try node.call(.assign) { writer in
            workload.write(to: &writer)
            writer.write(state?.rawValue ?? 0)
        }
        guard state != .active else { return }
        // A component that has failed could not be told to give up its CSIs. Its processes must end before another node is
        // promoted, and the component's own resource may be stopped only later.
        for component in Set(workload.csis.map(\.component)).sorted() {
            let processes = try ComponentProcesses(of: component, on: node)
            if try node.status(of: component)?.phase != .registered { try processes.cleanUp() }
        }
    }

    private func monitor() throws -> ResultCode {
        guard let (state, failure) = try assignment() else {
            // A component that has outlived the daemon may still be active. No other node may be promoted until the
            // demote or stop has cleaned it up.
            for component in workload.csis.map(\.component) where ComponentProcesses.mayExist(of: component, on: node) {
                guard try node.status(of: component) == nil else { continue }
                throw AgentFailure("\(component) was started by an earlier run of lockstepd", code: .failedPromoted)
            }
            return .notRunning
        }
        guard let failure else { return state == .active ? .runningPromoted : .ok }
        try setScore(PromotionScore.failed)
        throw AgentFailure(failure, code: .failedPromoted)
    }

    private func assignment() throws -> (state: HAState, failure: String?)? {
        guard var reply = try node.call(.getWorkload, { $0.write(workload.resource) }) else { return nil }
        let (state, failure): (HAState, String) = (try reply.readCase(), try reply.readText())
        return (state, failure.isEmpty ? nil : failure)
    }

    /// Makes this the only node with a promotion score. A node that failed earlier is then an ordinary standby again.
    private func claimPromotion() throws {
        try setScore(PromotionScore.active)
        let local = NodeName(try session.nodes.localName())
        for other in try session.nodes.transientAttributes(node: nil)
        where other.name == scoreName && !local.matches(other.node) {
            try session.connection().setAttribute(node: other.node, name: scoreName, value: nil, lifetime: .reboot)
        }
    }

    private func setScore(_ score: Int) throws {
        try session.connection().setAttribute(
            node: session.nodes.localName(), name: scoreName, value: "\(score)", lifetime: .reboot)
    }
}
