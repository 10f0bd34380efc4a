internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// The form of one primitive, group, clone or bundle.
struct ResourceForm: ConfigurationForm {
    let title: String
    let sections: [FormSection]
    private let element: XMLElement
    private let session: Session

    /// Creates the form of an existing resource, or of a new one if the element has no ID.
    init(_ element: XMLElement, _ session: Session) throws {
        (self.element, self.session) = (element, session)
        let agent = AgentReference(of: element)
        title = element.id.map { "Edit \($0)" } ?? "New \(agent?.description ?? element.name)"
        let topLevel = try session.editor.draft().configuration.child("resources")?.children ?? []
        var fields = element.id == nil ? [FormField.id] : []
        if element.name == "group" {
            fields.append(
                FormField(
                    name: "members", label: "Members", isRequired: true,
                    value: element.children("primitive").compactMap(\.id).joined(separator: " "),
                    help: "Resource names in start order, separated by spaces. They run on the same node"))
        } else if element.id == nil, element.name == "clone" {
            fields.append(
                FormField(
                    name: "members", label: "Resource", format: .reference("standalone resource or group"),
                    isRequired: true,
                    suggestions: topLevel.filter { ["primitive", "group"].contains($0.name) }.compactMap(\.id)))
        } else if element.id == nil, let agent, agent.standard != .stonith {
            let isPromotable = session.agents.metadata(of: agent)?.supports("promote") == true
            fields += [
                FormField(
                    name: "group", label: "Add to group", format: .identifier,
                    help: "An existing group, or a name for a new one",
                    suggestions: topLevel.filter { $0.name == "group" }.compactMap(\.id)),
                FormField(
                    name: "clone", label: "Run as",
                    format: .option(.choice(isPromotable ? ["clone", "promotable clone"] : ["clone"])),
                    defaultValue: "single instance", help: "A clone runs on every node"),
            ]
        }
        sections = try [FormSection(fields: fields)] + ResourceFields(element, session).sections
    }

    /// Creates the form of a new primitive, with the operations that its agent advises.
    init(agent name: String, _ session: Session) throws {
        // Reading metadata runs the agent, so only names from the catalog are accepted.
        guard let agent = session.agents.catalog.agents.first(where: { $0.description == name }) else {
            throw CommandFailure.noSuchObject("agent \"\(name)\" is not installed on this node")
        }
        let metadata = session.agents.metadata(of: agent)
        guard metadata != nil || ![.ocf, .stonith].contains(agent.standard) else {
            throw CommandFailure.noSuchObject(
                "agent \(name) returned no valid metadata", advice: "To check it, run: crm ra info \(name)")
        }
        var element = XMLElement(
            "primitive", ["class": agent.standard.rawValue, "provider": agent.provider, "type": agent.type])
        element.children = [
            XMLElement("instance_attributes"),
            XMLElement("operations", children: Self.advisedOperations(metadata?.actions ?? [])),
        ]
        try self.init(element, session)
    }

    private static func advisedOperations(_ actions: [AgentMetadata.Action]) -> [XMLElement] {
        func operation(_ name: String, every interval: Duration, _ timeout: Duration?, role: String? = nil)
            -> XMLElement
        {
            XMLElement("op", ["name": name, "interval": interval.timeText, "timeout": timeout?.timeText, "role": role])
        }
        let monitors = actions.filter { $0.name == "monitor" && $0.interval > .zero }
        let promoted = monitors.first { ["Promoted", "Master"].contains($0.role) }
        let ordinary = monitors.first { $0 != promoted }
        let interval = ordinary?.interval ?? .seconds(60)
        var operations = [operation("monitor", every: interval, ordinary?.timeout)]
        if let promoted {
            // The monitors of a resource must have different intervals.
            let distinct = promoted.interval == interval ? interval + .seconds(1) : promoted.interval
            operations.append(operation("monitor", every: distinct, promoted.timeout, role: promoted.role))
        }
        for name in ["start", "stop", "promote", "demote"] {
            if let timeout = actions.first(where: { $0.name == name })?.timeout {
                operations.append(operation(name, every: .zero, timeout))
            }
        }
        return operations
    }

    func apply(_ values: [String: String], to draft: inout ConfigurationDraft) throws {
        var statement = ConfigurationStatement(.object(.resources), element)
        sections.store(values, in: &statement.element)
        if let members = values["members"] {
            statement.members = members.split(separator: " ").map(String.init)
            guard !statement.members.isEmpty, statement.members.uniqued == statement.members else {
                throw InvalidFields(reasons: ["members": "List at least one resource, and each only once."])
            }
            statement.element.removeChildren(where: isResource)
            try attributingFailure(to: "members") { try draft.add(statement, element.id == nil ? .refuse : .replace) }
        } else if element.id != nil {
            draft.update(statement.element)
        } else {
            try draft.addNewResource(statement, session)
            try Self.wrap(
                statement.element.id ?? "", group: values["group"] ?? "", clone: values["clone"] ?? "", in: &draft)
        }
    }

    /// Puts a new primitive into a group or clone, if the form asks for that.
    private static func wrap(_ id: String, group: String, clone: String, in draft: inout ConfigurationDraft) throws {
        guard group.isEmpty || clone.isEmpty else {
            throw InvalidFields(reasons: ["clone": "A member of a group cannot be cloned. Clone the group instead."])
        }
        try attributingFailure(to: clone.isEmpty ? "group" : "clone") {
            if draft.resource(group) != nil { return try draft.addMember(id, toGroup: group, nil) }
            guard !group.isEmpty || !clone.isEmpty else { return }
            var container = XMLElement(clone.isEmpty ? "group" : "clone", ["id": clone.isEmpty ? group : id + "-clone"])
            if clone == "promotable clone" {
                // Most promotable agents depend on notifications.
                let options = ["promotable", "notify"].map { XMLElement("nvpair", ["name": $0, "value": "true"]) }
                container.children = [XMLElement("meta_attributes", children: options)]
            }
            var statement = ConfigurationStatement(.object(.resources), container)
            statement.members = [id]
            try draft.add(statement)
        }
    }
}

extension ConfigurationDraft {
    /// Adds a resource from a form, with a note if systemd starts the same service at boot.
    mutating func addNewResource(_ statement: ConfigurationStatement, _ session: Session) throws {
        var statement = statement
        statement.element.removeChildren { $0.children.isEmpty }
        try attributingFailure(to: "id") { try add(statement) }
        notes += CompetingUnits(session).warnings(about: [statement.element])
    }
}
