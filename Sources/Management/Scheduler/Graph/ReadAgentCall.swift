package import Agents
import Basics
import CIBReading
import XMLTree

/// Returns the call with which the cluster would perform an action of a primitive on a node. Its attributes are built as
/// those of an action in a transition are.
///
/// - Parameter resource: The primitive's `id` in the configuration. Of a clone, the instance on that node is preferred.
/// - Returns: `nil` if there is no such primitive, or it has no agent.
package func readAgentCall(_ input: SchedulerInput, _ action: String, of resource: String, on nodeName: String)
    -> AgentCall?
{
    var shared = SharedPhaseState(input)
    let state = readCluster(input, &shared)
    let node = state.nodeOrder.first { NodeName(nodeName).matches(state.nodes[$0].name) }
    let instances = state.resources.indices.filter {
        state.resources[$0].isPrimitive && state.resources[$0].configurationID == resource
    }
    let running = instances.first { index in state.resources[index].activeNodes.contains { $0 == node } }
    guard let index = running ?? instances.first, let agent = AgentReference(of: state.resources[index].element) else {
        return nil
    }
    let task = shared.task(named: action)
    // An action that is configured only as a recurring one, such as `monitor`, gets those settings.
    let intervals = state.resources[index].operations.filter { $0.name == action && !$0.isDisabled }.map(\.interval)
    var key = ActionKey(task)
    key.interval = intervals.min() ?? 0
    var reader = PlanReader(state: state, placement: state.present, shared: shared, plan: ActionPlan())
    var planned = Action(task: task, key: key, resource: index, node: node, flags: .runnable)
    planned.metaIndex = reader.operationMeta(index, key, task, on: node)
    let position = reader.plan.append(planned)
    var numbered: [XMLElement] = []
    let attributes = reader.attributes(of: position, node: node, isTemplate: true, &numbered)
    var call = AgentCall(
        agent, action, of: state.resources[index].flags.contains(.unique) ? state.resources[index].id : resource,
        attributes: attributes + numbered.map { .init($0["name"] ?? "", $0["value"] ?? "") }, timeout: .zero)
    call.timeout = .milliseconds(call["CRM_meta_timeout"].flatMap { Int64($0) } ?? 20_000)
    return call
}
