internal import Agents
internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// The operations of a resource to trace, and the directory for the traces.
struct TraceRequest {
    var resource: String
    /// The operation name, or `nil` for all operations.
    var operation: String?
    var interval: Duration?
    var directory: String?

    /// Parses `RESOURCE [OPERATION [INTERVAL] [DIRECTORY]]`. A probe is a monitor with an interval of zero.
    init(_ words: [String], usage: String) throws(CommandFailure) {
        guard let first = words.first, words.count <= 4 else { throw .usage("expected \(usage)") }
        resource = first
        operation = words.count > 1 ? words[1] : nil
        var rest = words.dropFirst(2)
        if operation == "probe" { (operation, interval) = ("monitor", .zero) }
        if let word = rest.first, !word.hasPrefix("/") {
            guard let time = Duration(intervalText: word) else {
                throw .usage("invalid interval \"\(word)\", expected a time such as 10s")
            }
            interval = time
            rest.removeFirst()
        }
        directory = rest.popFirst()
        guard rest.isEmpty, directory?.hasPrefix("/") != false else { throw .usage("expected \(usage)") }
    }

    private func concerns(_ element: XMLElement) -> Bool {
        guard element.name == "op", operation == nil || element["name"] == operation else { return false }
        return interval == nil || interval == element.operationInterval
    }
}

func traceResource(_ session: Session, _ arguments: Arguments) throws {
    let request = try TraceRequest(arguments.words, usage: "RESOURCE [OPERATION [INTERVAL] [DIRECTORY]]")
    let draft = try session.editor.draft()
    let agent = draft.agent(of: try draft.requireResource(request.resource, ofKind: "primitive"))
    if let agent, !session.options.forces, session.agents.writesTraces(agent) == false {
        throw CommandFailure(
            .unavailable, "\(agent) does not support tracing, which requires an OCF agent that uses ocf-shellfuncs",
            advice: "Nothing was changed. To enable tracing anyway, use --force.")
    }
    // This reports any resources that the change restarts.
    try session.editor.edit(checks: false, consequences: .show) { draft throws(CommandFailure) in
        try request.enable(in: &draft)
    }
    let what = request.resource + (request.operation.map { ":" + $0 } ?? "")
    let directory = request.directory ?? "/var/lib/heartbeat/trace_ra"
    session.console.note("Trace for \(what) is written to \(directory)/\(agent?.type ?? "")")
}

func untraceResource(_ session: Session, _ arguments: Arguments) throws {
    let request = try TraceRequest(arguments.words, usage: "RESOURCE [OPERATION [INTERVAL]]")
    _ = try session.editor.draft().requireResource(request.resource, ofKind: "primitive")
    try session.editor.edit(checks: false, consequences: .show) { draft throws(CommandFailure) in
        request.disable(in: &draft)
    }
    session.console.note(
        "Stop tracing \(request.resource)" + (request.operation.map { " for operation \($0)" } ?? ""))
}

private let traceParameters: Set<String> = ["trace_ra", "trace_dir"]

extension TraceRequest {
    /// Adds the tracing parameters to the selected operations.
    ///
    /// A recurring monitor must already be configured. Other operations are added if they are missing.
    fileprivate func enable(in draft: inout ConfigurationDraft) throws(CommandFailure) {
        let present =
            try draft.requireResource(resource, ofKind: "primitive").child("operations")?.children("op") ?? []
        var missing: [String] = []
        if operation == nil {
            missing = ["start", "stop"].filter { name in !present.contains { $0["name"] == name } }
        } else if let name = operation, !present.contains(where: concerns) {
            guard name != "monitor" || interval == .zero else {
                throw .noSuchObject("No monitor operation configured for \(resource)")
            }
            missing = [name]
        }
        var identifiers = IDGenerator(draft.configuration)
        edit(&draft) { resource in
            resource.withChild("operations") { operations in
                let new = missing.map { XMLElement("op", ["name": $0, "interval": "0"]) }
                operations.children.insert(contentsOf: new, at: 0)
                for index in operations.children.indices where concerns(operations.children[index]) {
                    operations.children[index].withChild("instance_attributes") { set in
                        set.setPair("trace_ra", "1")
                        if let directory = directory { set.setPair("trace_dir", directory) }
                    }
                }
            }
            identifiers.fill(&resource, prefix: self.resource)
        }
    }

    /// Removes the tracing parameters, and any operations that have no other settings.
    fileprivate func disable(in draft: inout ConfigurationDraft) {
        edit(&draft) { resource in
            guard let list = resource.childIndex("operations") else { return }
            resource.children[list].children = resource.children[list].children.compactMap { operation in
                guard concerns(operation) else { return operation }
                var operation = operation
                var hadTrace = false
                for index in operation.children.indices where operation.children[index].name == "instance_attributes" {
                    operation.children[index].children.removeAll { pair in
                        let isTrace = traceParameters.contains(pair["name"] ?? "")
                        hadTrace = hadTrace || isTrace
                        return isTrace
                    }
                }
                guard hadTrace else { return operation }
                operation.children.removeAll { $0.name == "instance_attributes" && $0.children.isEmpty }
                let hasNoOtherSettings =
                    operation.children.isEmpty && operation.operationInterval == .zero
                    && operation.attributes.allSatisfy { ["id", "name", "interval"].contains($0.name) }
                return hasNoOtherSettings ? nil : operation
            }
            if resource.children[list].children.isEmpty { resource.children.remove(at: list) }
        }
    }

    private func edit(_ draft: inout ConfigurationDraft, _ body: (inout XMLElement) -> Void) {
        draft.configuration.withChild("resources") { resources in _ = resources.editResource(resource, body) }
    }
}

extension XMLElement {
    /// Sets the nvpair `name` in this attribute set. If there is none, appends a new nvpair that has no ID yet.
    mutating func setPair(_ name: String, _ value: String) {
        if let index = children.firstIndex(where: { $0["name"] == name }) {
            children[index]["value"] = value
        } else {
            children.append(XMLElement("nvpair", ["name": name, "value": value]))
        }
    }

    /// The interval of an `op` element, or zero if it is not recurring.
    var operationInterval: Duration { self["interval"].flatMap { Duration(intervalText: $0) } ?? .zero }
}
