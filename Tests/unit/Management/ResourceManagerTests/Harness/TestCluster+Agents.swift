import Agents
import Basics
import Executor
import Fencing
import ResourceManager

// Simulates resource agents, fence agents and alert agents.
extension TestCluster {
    func runAgent(_ run: AgentRun, _ invocation: AgentInvocation, _ number: Int) {
        if case .fencer = run {
            runFenceAgent(run, invocation, number)
            return
        }
        if case .alert = run {
            alerts.append((number, invocation))
            let (ending, duration) = alertBehavior(invocation.executables.first ?? "")
            schedule(duration, number, .agentFinished(run, AgentOutcome(ending)))
            return
        }
        let operation = invocation.arguments.first ?? ""
        if operation == "__health" {
            let outcome =
                isHealthy
                ? AgentOutcome(.exited(0)) : AgentOutcome(.exited(1), errorOutput: "ocf-exit-reason:no answer\n")
            return schedule(.milliseconds(500), number, .agentFinished(run, outcome))
        }
        if case .task = run, checksHealth { return }
        let resource = invocation.environment.first { $0.name == "OCF_RESOURCE_INSTANCE" }?.value ?? ""
        if operation == "meta-data" {
            let outcome = metadata.map { AgentOutcome(.exited(0), output: $0) } ?? AgentOutcome(.exited(1))
            schedule(.milliseconds(1), number, .agentFinished(run, outcome))
            return
        }
        operations.append("\(name(number)) \(resource) \(operation)")
        let place = "\(name(number)) \(resource)"
        invocations["\(place) \(operation)"] = invocation
        if missingAgents.contains(place) {
            let failure = launchFailure ?? .notExecutable(resource)
            return schedule(.zero, number, .agentFinished(run, AgentOutcome(.notStarted(failure))))
        }
        var (code, duration) = behavior(name(number), resource, operation) ?? ordinary(number, resource, operation)
        let target = invocation.environment.first { $0.name == "OCF_RESKEY_CRM_meta_migrate_target" }?.value
        if movesGuests, operation == "migrate_to", let target, let index = Int(target.dropFirst()) {
            nodes[number - 1].active.remove(resource)
            nodes[index - 1].active.insert(resource)
            states["\(target) \(resource)"] = states.removeValue(forKey: place)
        }
        let state = invocation.environment.first { $0.name == "OCF_RESKEY_state" }?.value
        if let state, let refusal = refusedStates[state] { code = refusal }
        if let state, code == 0 {
            if operation == "start" { states[place, default: []].insert(state) }
            if operation == "stop" { states[place]?.remove(state) }
            if operation == "monitor", states[place]?.contains(state) != true { code = 7 }
        }
        if code == 0 {
            if operation == "start" {
                nodes[number - 1].active.insert(resource)
                let holders = nodes.filter { $0.active.contains(resource) }.map(\.id.description)
                if holders.count > 1 { violations.append("\(now): \(resource) runs on nodes \(holders)") }
            }
            if operation == "stop" { nodes[number - 1].active.remove(resource) }
        }
        schedule(duration, number, .agentFinished(run, AgentOutcome(.exited(code), errorOutput: agentsPrint)))
    }

    private func ordinary(_ number: Int, _ resource: String, _ operation: String) -> (Int32, Duration) {
        let isActive = nodes[number - 1].active.contains(resource)
        return (operation == "monitor" && !isActive ? 7 : 0, .milliseconds(10))
    }

    private func runFenceAgent(_ run: AgentRun, _ invocation: AgentInvocation, _ number: Int) {
        let options = String(decoding: invocation.standardInput, as: UTF8.self).split(separator: "\n").map(String.init)
        func value(_ name: String) -> String? {
            options.first { $0.hasPrefix(name + "=") }.map { String($0.dropFirst(name.count + 1)) }
        }
        let action = value("action") ?? "reboot"
        guard ["reboot", "off", "on"].contains(action),
            let target = value("port") ?? value("plug") ?? value("nodename")
        else {
            let isMetadata = action == "metadata" || invocation.arguments.contains("metadata")
            let outcome =
                isMetadata ? AgentOutcome(.exited(0), output: fenceMetadata) : AgentOutcome(.exited(fenceAnswer))
            schedule(.milliseconds(1), number, .agentFinished(run, outcome))
            return
        }
        if action == "on" {
            operations.append("\(name(number)) unfences \(target)")
            schedule(.milliseconds(20), number, .agentFinished(run, AgentOutcome(.exited(0))))
            return
        }
        operations.append("\(name(number)) fences \(target)")
        let (code, duration) = fenceBehavior(target)
        if fencingCutsOff {
            schedule(duration, number, .agentFinished(run, AgentOutcome(.exited(code))))
            return
        }
        if code == 0, let index = nodes.firstIndex(where: { "n\($0.id)" == target }), nodes[index].manager != nil {
            crash(index + 1)
        }
        if code == 0, let index = nodes.firstIndex(where: { "n\($0.id)" == target }) { nodes[index].active = [] }
        schedule(duration, number, .agentFinished(run, AgentOutcome(.exited(code))))
    }

    private var fenceMetadata: String {
        """
        <resource-agent name="fence_test" shortdesc="test"><parameters><parameter name="port"><content type="string"/>\
        </parameter></parameters><actions><action name="on"/><action name="off"/><action name="reboot"/>\
        <action name="status"/><action name="monitor"/><action name="metadata"/></actions></resource-agent>
        """
    }
}
