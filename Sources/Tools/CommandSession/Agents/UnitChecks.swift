internal import Agents
internal import Basics
internal import CRMSyntax
internal import ResourceHost
internal import ToolSupport
package import XMLTree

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
            if agent.unitName.contains("@.") {
                let example = agent.type.replacing("@", with: "@NAME")
                return warnings + [
                    "\(id): the unit \(agent.unitName) is a template, which cannot start. Name an instance, as in \(example)."
                ]
            }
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
