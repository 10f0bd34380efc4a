internal import Agents
internal import Basics
internal import CRMSyntax
internal import ResourceHost
internal import ToolSupport
package import XMLTree

// systemd units and init scripts have no agent that could describe or check them.

/// Returns the metadata of a unit or an init script. A unit's advised timeouts are those that apply if none is set.
func serviceMetadata(of agent: AgentReference, isUnit: Bool, _ state: UnitState?) -> String {
    func action(_ name: String, _ kind: UnitOperation.Kind?, interval: String? = nil) -> XMLElement {
        let timeout = max(UnitOperation.defaultTimeout, kind.flatMap { state?.timeLimit(of: $0) } ?? .zero)
        return XMLElement("action", ["name": name, "timeout": "\(timeout.components.seconds)s", "interval": interval])
    }
    func text(_ name: String, _ text: String) -> XMLElement {
        var element = XMLElement(name, text: text)
        element["lang"] = "en"
        return element
    }
    let actions = [
        action("start", .start), action("stop", .stop), action("monitor", nil, interval: "60s"),
        XMLElement("action", ["name": "meta-data", "timeout": "5s"]),
    ]
    let root = XMLElement(
        "resource-agent", ["name": agent.type, "version": "0.1"],
        children: [
            XMLElement("version", text: "1.1"),
            text("longdesc", isUnit ? "The systemd unit \(agent.unitName)" : "The init script \(agent.type)"),
            text("shortdesc", state?.description ?? agent.type), XMLElement("parameters"),
            XMLElement("actions", children: actions),
        ])
    return "<?xml version=\"1.0\"?>\n" + root.formatted()
}

/// Runs an operation on a unit, and returns the result as an OCF agent would. Returns `nil` if it times out.
func operateUnit(_ unit: String, _ operation: String, timeout: Duration) -> ProgramOutput? {
    func output(_ code: Int32, _ reason: String) -> ProgramOutput {
        ProgramOutput(status: code, text: reason.isEmpty ? [] : Array("ocf-exit-reason:\(reason)\n".utf8))
    }
    if operation == "validate-all" {
        let isLoaded = LocalUnits.state(of: unit)?.isLoaded ?? LocalUnits.hasFile(for: unit)
        return isLoaded ? output(0, "") : output(ResultCode.notInstalled.rawValue, "\(unit) cannot be loaded")
    }
    let kinds: [String: UnitOperation.Kind] = ["start": .start, "stop": .stop, "monitor": .probe]
    guard let kind = kinds[operation] else {
        return output(ResultCode.unimplemented.rawValue, "systemd resources do not support the \(operation) action")
    }
    guard let outcome = LocalUnits.run(UnitOperation(kind, unit: unit, usesUnitTimeout: true), timeout: timeout),
        case .exited(let code) = outcome.ending
    else { return nil }
    return output(code, outcome.errorOutput)
}

/// Returns a warning if nothing would notice that a systemd resource has failed.
///
/// - Parameter definitions: The primitive, and its template if it has one.
package func missingMonitorWarning(of id: String, _ definitions: [XMLElement], programName: String) -> String? {
    let isMonitored = definitions.compactMap { $0.child("operations") }.contains { operations in
        operations["id-ref"] != nil
            || operations.children("op").contains {
                $0["name"] == "monitor" && Duration(intervalText: $0["interval"] ?? "0") ?? .zero > .zero
            }
    }
    return isMonitored
        ? nil
        : "\(id) has no monitor, so neither the cluster nor systemd restarts it when it fails. To add one, run: "
            + "\(programName) configure monitor \(id) 10s"
}

extension AgentSource {
    /// Returns the warnings about a systemd resource, from a check of its unit on this node.
    func unitWarnings(
        of primitive: XMLElement, template: XMLElement?, _ agent: AgentReference, in draft: ConfigurationDraft,
        program programName: String
    ) -> [String] {
        guard let id = primitive.id, let state = unit(of: agent) else { return [] }
        let definitions = [primitive] + [template].compactMap(\.self)
        var warnings = [missingMonitorWarning(of: id, definitions, programName: programName)].compactMap(\.self)
        guard state.isLoaded else {
            let near = state.exists ? nil : suggestion(for: agent.type, among: catalog.types(of: .systemd))
            let problem = state.exists ? "is masked or invalid" : "does not exist"
            return warnings + [
                "\(id): the unit \(agent.unitName) \(problem) on this node, so the resource cannot start here."
                    + (near.map { " " + $0 } ?? "")
            ]
        }
        let operations = definitions.flatMap { $0.child("operations")?.children("op") ?? [] }
        let defaults = draft.configuration.child("op_defaults")?.values(in: "meta_attributes") ?? []
        for (name, own, consequence) in [
            ("start", state.startTimeout, "counts as a failure"), ("stop", state.stopTimeout, "gets the node fenced"),
        ] {
            let operation = operations.first { $0["name"] == name }
            let values = (operation?.values(in: "meta_attributes") ?? []) + defaults
            guard let text = operation?["timeout"] ?? values.first(where: { $0.name == "timeout" })?.value,
                let timeout = Duration(timeText: text), let own, timeout < own
            else { continue }
            let advised = state.timeLimit(of: name == "start" ? .start : .stop).components.seconds
            warnings.append(
                "\(id): the \(name) timeout of \(text) is shorter than the \(own.components.seconds)s that systemd allows "
                    + "\(agent.unitName), so a slow \(name) \(consequence). Remove the timeout to use the unit's own, "
                    + "or set: op \(name) timeout=\(advised)s")
        }
        return warnings
    }
}
