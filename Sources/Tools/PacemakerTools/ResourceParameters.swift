internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Runs the `crm_resource` commands that get, set and delete the parameters and properties of a resource.
func runParameterCommand(
    of element: XMLElement, id: String, _ session: Session, _ arguments: Arguments, _ output: inout ToolOutput
) throws {
    func change(_ name: String, to value: String?) throws {
        if arguments.has("element") {
            try changeXMLAttribute(name, to: value, of: id, session)
            output.remark(value.map { "Set attribute: name=\(name) value=\($0)" } ?? "Deleted attribute: \(name)")
            return
        }
        try ResourceValue(name, arguments).change(
            to: value, of: id, forces: arguments.has("force"), isRecursive: arguments.has("recursive"), session, &output
        )
    }
    if let name = arguments.value("get-parameter") {
        // Show the effective value, including inherited values and defaults.
        let value: String?
        if arguments.has("element") {
            value = try session.cluster.status().resources(named: id).first?.definition[name]
        } else if arguments.has("meta") {
            value = try session.cluster.status().resources(named: id).first?.meta[name]
        } else if arguments.has("utilization") {
            let definition = try session.cluster.status().resources(named: id).first?.definition
            value = definition?.values(in: "utilization").last { $0.name == name }?.value
        } else {
            value = readParameters(try session.cluster.schedulerInput(session.connection().document()), of: id)?[name]
        }
        guard let value else { return output.problem("Attribute '\(name)' not found for '\(id)'") }
        output.begin(nil, XMLElement("list", ["name": "attributes", "count": "1"]))
        output.item(value, XMLElement("item", ["name": name], text: value))
        output.end()
    } else if let name = arguments.value("get-property") {
        // As in Pacemaker, a missing property is not an error.
        guard let value = try session.cluster.status().resources(named: id).first?.definition[name] else { return }
        output.begin(nil, XMLElement("list", ["name": "properties", "count": "1"]))
        output.item(value, XMLElement("item", ["name": name], text: value))
        output.end()
    } else if let name = arguments.value("set-property") {
        guard let type = arguments.value("resource-type") else {
            throw CommandFailure(.noSuchObject, "You need to specify a resource type with -t")
        }
        guard name.isXMLName else { throw CommandFailure.usage("\"\(name)\" is not a valid property name") }
        let change = XMLElement(type, ["id": id, name: arguments.value("parameter-value") ?? ""])
        _ = try session.connection().change([.modify(change, in: .section(.resources))], expecting: nil)
    } else if let name = arguments.value("set-parameter") {
        guard let value = arguments.value("parameter-value"), !value.isEmpty else {
            throw CommandFailure.usage("-p requires a value: use -v VALUE")
        }
        try change(name, to: value)
    } else if let name = arguments.value("delete-parameter") {
        try change(name, to: nil)
    } else {
        throw CommandFailure.usage("no command specified for \(id); see --help")
    }
}

/// Sets an XML attribute of a resource's own element, or removes it if `value` is `nil`.
private func changeXMLAttribute(_ name: String, to value: String?, of id: String, _ session: Session) throws {
    guard name.isXMLName, name != "id" else {
        throw CommandFailure.usage("--element cannot change \"\(name)\"; expected an attribute such as description")
    }
    try reportingConfigurationErrors {
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            draft.configuration.withChild("resources") { _ = $0.editResource(id) { $0[name] = value } }
        }
    }
}
