internal import Agents
internal import Basics
internal import ToolSupport
internal import XMLTree

extension AgentMetadata {
    /// Returns warnings about operations that will not behave as their author probably expects.
    ///
    /// - Parameter id: The resource ID.
    func operationWarnings(of element: XMLElement, id: String, _ agent: AgentReference) -> [String] {
        let operations = (element.child("operations")?.children("op") ?? []).filter { $0["enabled"] != "false" }
        func interval(_ operation: XMLElement) -> Duration {
            Duration(intervalText: operation["interval"] ?? "0") ?? .zero
        }
        var warnings: [String] = []
        for operation in operations {
            guard let name = operation["name"] else { continue }
            let isOfEveryAgent = ["start", "stop", "monitor"].contains(name)
            if !isOfEveryAgent, !actions.isEmpty, !supports(name) {
                let near = suggestion(for: name, among: actions.map(\.name)).map { " " + $0 } ?? ""
                warnings.append(
                    "\(id): \(agent) does not support the operation \"\(name)\", so it will always fail.\(near)")
            } else if ["start", "stop", "promote", "demote"].contains(name), interval(operation) > .zero {
                warnings.append(
                    "\(id): \(name) is not a recurring operation, so interval=\(operation["interval"] ?? "") has no effect"
                )
            }
        }
        let monitors = operations.filter { $0["name"] == "monitor" }
        if !monitors.isEmpty, monitors.allSatisfy({ interval($0) == .zero }) {
            let advised = actions.first { $0.name == "monitor" && $0.interval > .zero }?.interval ?? .seconds(10)
            warnings.append(
                "\(id): the monitor operation has no interval, so failures will not be detected; use, for example: "
                    + "op monitor interval=\(advised.milliseconds / 1000)s")
        }
        return warnings
    }
}
