internal import Agents
internal import ClusterTypes
internal import CommandLineSupport
internal import XMLTree

extension AgentMetadata {
    /// Operations of a resource that do something else than who wrote them will think.
    ///
    /// - Parameter id: that of the resource.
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
                warnings.append("\(id): \(agent) has no operation \"\(name)\", so it fails each time.\(near)")
            } else if ["start", "stop", "promote", "demote"].contains(name), interval(operation) > .zero {
                warnings.append(
                    "\(id): \(name) happens when it is needed; its interval=\(operation["interval"] ?? "") has no effect"
                )
            }
        }
        let monitors = operations.filter { $0["name"] == "monitor" }
        if !monitors.isEmpty, monitors.allSatisfy({ interval($0) == .zero }) {
            let advised = actions.first { $0.name == "monitor" && $0.interval > .zero }?.interval ?? .seconds(10)
            warnings.append(
                "\(id): its monitor has no interval, so nobody notices when it fails; expected for example "
                    + "op monitor interval=\(advised.milliseconds / 1000)s")
        }
        return warnings
    }
}
