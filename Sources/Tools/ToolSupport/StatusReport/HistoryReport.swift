internal import Agents
import Basics
import Scheduler
import XMLTree

extension ToolOutput {
    /// Reports the fail counts on each node and, with `.operations`, the operation history.
    mutating func reportHistories(
        _ histories: [NodeHistory], _ nodes: [NodeCondition], _ view: StatusView, _ clock: TimeText
    ) {
        let showsOperations = view.sections.contains(.operations)
        for node in histories {
            let resources = node.resources.filter {
                view.shows(resourceNamed: $0.names) && (showsOperations ? !$0.operations.isEmpty : $0.failCount > .zero)
            }
            guard !resources.isEmpty else { continue }
            begin(
                "Node: \(NodeLines(view: view).displayName(node.node, among: nodes))",
                XMLElement("node", ["name": node.node]))
            for resource in resources {
                if showsOperations {
                    reportOperations(resource, view, clock)
                } else {
                    item(line(resource, resource.recordedName, clock), element(resource, resource.recordedName, clock))
                }
            }
            end()
        }
    }

    private func line(_ resource: ResourceHistory, _ name: String, _ clock: TimeText) -> String {
        "\(name): migration-threshold=\(resource.threshold.value)"
            + (resource.failCount > .zero ? " fail-count=\(resource.failCount.value)" : "")
            + (resource.lastFailure > 0 ? " last-failure='\(clock.local(resource.lastFailure))'" : "")
    }

    private func element(_ resource: ResourceHistory, _ name: String, _ clock: TimeText) -> XMLElement {
        XMLElement(
            "resource_history",
            [
                "id": name, "orphan": "false", "removed": "false",
                "migration-threshold": String(resource.threshold.value),
                "fail-count": resource.failCount > .zero ? String(resource.failCount.value) : nil,
                "last-failure": resource.lastFailure > 0 ? clock.local(resource.lastFailure) : nil,
            ])
    }

    private mutating func reportOperations(_ resource: ResourceHistory, _ view: StatusView, _ clock: TimeText) {
        begin(line(resource, resource.name, clock), element(resource, resource.name, clock))
        for operation in resource.operations {
            let time = operation.changed.flatMap { $0 > 0 ? clock.local($0) : nil }
            let words = view.words(operation.code)
            var line = "(\(operation.call ?? "(null)")) \(operation.task)"
            let interval = operation.interval.map { " interval=\"\($0)ms\"" } ?? ""
            if view.showsTiming {
                line += ":" + interval + (time.map { " last-rc-change=\"\($0)\"" } ?? "")
                line += operation.duration.map { " exec-time=\"\($0)ms\"" } ?? ""
                line += operation.queued.map { " queue-time=\"\($0)ms\"" } ?? ""
                line += " rc=\(operation.code.rawValue) (\(words))"
            } else if operation.interval != nil {
                line += ":" + interval
            }
            item(
                line,
                XMLElement(
                    "operation_history",
                    [
                        "call": operation.call, "task": operation.task, "rc": String(operation.code.rawValue),
                        "rc_text": words, "interval": operation.interval.map { $0 + "ms" },
                        "last-rc-change": view.showsTiming ? time : nil,
                        "exec-time": view.showsTiming ? operation.duration.map { $0 + "ms" } : nil,
                        "queue-time": view.showsTiming ? operation.queued.map { $0 + "ms" } : nil,
                    ]))
        }
        end()
    }
}
