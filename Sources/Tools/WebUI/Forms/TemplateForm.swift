internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import ServiceSetup
internal import ToolSupport
internal import XMLTree

/// The form for a template of `crm script`, which creates a service in a group with the resources that it needs.
///
/// Unlike `crm script run`, it never passes the values to the agent's `validate-all` action. Agents run programs that
/// parameters name, so that would let a restricted user run commands as the web server.
struct TemplateForm: ConfigurationForm {
    /// One resource of the template.
    private struct Part {
        var dependency: ServiceScript.ScriptDependency?
        /// The field that includes an optional resource.
        var toggle: FormField?
        var sections: [FormSection]
    }

    private static let singleNode = FormField(
        name: "single-node", label: "Run on one node only", format: .option(.flag),
        help: "Otherwise, a server without a file system runs on all nodes, and only its address moves.",
        isCheckbox: true)

    private static let data = FormField(
        name: "data", label: "Data", format: .option(.choice(ServiceScript.dataAnswers)),
        help: "Data is not copied. none: it has none, not even uploads. per-node: each node keeps its own. "
            + "Otherwise, create a file system too, or use “Protect an application”.")

    private let script: ServiceScript
    private let session: Session
    /// The resources in start order.
    private let parts: [Part]

    init(_ name: String, _ session: Session) throws {
        self.session = session
        let script = try ServiceScript.named(name)
        self.script = script
        parts =
            try script.needs.map { try Self.part(.named($0.script), $0, session) } + [Self.part(script, nil, session)]
    }

    private static func part(_ script: ServiceScript, _ dependency: ServiceScript.ScriptDependency?, _ session: Session)
        throws -> Part
    {
        let element = try parseStatement(script.line(script.name, [])).element
        var part = Part(dependency: dependency, sections: try ResourceFields(element, session).sections)
        if dependency?.isOptional == true {
            part.toggle = FormField(name: script.name, label: script.summary, format: .option(.flag), isCheckbox: true)
        } else {
            try AgentChecks(session).requireAgent(of: element)
        }
        for index in part.sections.indices {
            part.sections[index].condition = part.toggle?.name
            for field in part.sections[index].fields.indices {
                part.sections[index].fields[field].name = "\(script.name):\(part.sections[index].fields[field].name)"
            }
        }
        part.sections[0].title = dependency == nil ? "Service (\(script.agent))" : script.summary
        return part
    }

    var title: String { script.summary }

    var sections: [FormSection] {
        let (required, optional) = (parts.filter { $0.toggle == nil }, parts.filter { $0.toggle != nil })
        let toggles = FormSection(title: "Also create", fields: optional.compactMap(\.toggle))
        let first = FormSection(fields: [.id] + (script.isStateless ? [Self.singleNode] : []))
        let data = FormSection(fields: script.isService ? [Self.data] : [])
        return Array(
            [[first], required.flatMap(\.sections), [data, toggles], optional.flatMap(\.sections)]
                .joined())
    }

    func apply(_ values: [String: String], to draft: inout ConfigurationDraft) throws {
        let id = values["id"] ?? ""
        let included = parts.filter { part in part.toggle.map { values[$0.name] == "true" } ?? true }
        let ids = included.compactMap(\.dependency).map { "\($0.script):id=\(id)-\($0.ending)" }
        let placement = values[Self.singleNode.name] == "true" ? ["all-nodes=false"] : []
        let data = values[Self.data.name].flatMap { $0.isEmpty ? nil : ["data=" + $0] } ?? []
        var isDataOpen = false
        let lines = try script.lines(["id=\(id)"] + ids + placement + data) { _, _ in isDataOpen = true }
        if isDataOpen { throw InvalidFields(reasons: [Self.data.name: "Say where its data is."]) }
        for (index, line) in lines.enumerated() {
            var statement = try parseStatement(line)
            if index < included.count {
                statement.element.children.insert(XMLElement("instance_attributes"), at: 0)
                included[index].sections.store(values, in: &statement.element)
            }
            do { try ServiceScript.requireSameDevice(statement.element) } catch {
                throw InvalidFields(reasons: ["filesystem:params.device": "\(error.message). \(error.advice ?? "")"])
            }
            try attributingFailure(to: "id") { try draft.addNewResource(statement, session) }
        }
    }
}
