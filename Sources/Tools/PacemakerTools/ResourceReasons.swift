internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Reports whether resources are running, with simple reasons if they are not. `lockstep explain` gives more detail.
///
/// - Source: `crm_resource --why` of Pacemaker 2.1.5.
func reportReasons(
    _ status: ClusterStatus, resource id: String?, node name: String?, _ output: inout ToolOutput
) throws(CommandFailure) {
    let node = status.nodes.first { $0.name == name }
    if let name, node == nil { throw .noSuchObject("Node '\(name)' not found") }
    if let id, let resource = status.resources(named: id).first {
        let runsThere = node.map { node in resource.instances.contains { $0.places.contains { $0.node == node.name } } }
        output.begin(
            nil,
            XMLElement(
                "reason",
                [
                    "running": node == nil ? (resource.isPartlyActive ? "true" : "false") : nil,
                    "running_on": runsThere == true ? name : nil,
                ]))
        report(resource, isRunning: runsThere ?? resource.isPartlyActive, node, &output)
        output.end()
        return
    }
    output.begin(nil, XMLElement("reason"))
    output.begin(nil, XMLElement("resources"))
    let shown =
        node.map { node in status.instances.filter { $0.places.contains { $0.node == node.name } } } ?? status.resources
    for resource in shown {
        let isRunning = resource.isPartlyActive
        output.begin(
            nil, XMLElement("resource", ["id": resource.id, "running": isRunning ? "true" : "false", "host": name]))
        report(resource, isRunning: isRunning, node, &output)
        output.end()
    }
    output.end()
    output.end()
}

private func report(
    _ resource: ResourceCondition, isRunning: Bool, _ node: NodeCondition?, _ output: inout ToolOutput
) {
    let place = node.map { " on host \($0.name)" } ?? ""
    output.verbatim("Resource \(resource.id) is \(isRunning ? "" : "not ")running\(place)\n")
    let outermost = resource.owners.last ?? resource.id
    var check = XMLElement("check", ["id": outermost])
    if resource.isDisabled, resource.targetRole?.lowercased() == "stopped" {
        output.verbatim("Configuration specifies '\(outermost)' should remain stopped\n")
        check["remain_stopped"] = "true"
    }
    if !resource.isManaged {
        output.verbatim("Configuration specifies '\(outermost)' is unmanaged\n")
        check["unmanaged"] = "true"
    }
    if let lock = resource.lock {
        output.verbatim("'\(outermost)' is locked to node \(lock.node) due to shutdown\n")
        check["locked-to"] = lock.node
    }
    if let node, node.health == .red {
        output.verbatim("'\(outermost)' cannot run on unhealthy nodes\n")
        check["unhealthy"] = "true"
    }
    output.add(check)
}
