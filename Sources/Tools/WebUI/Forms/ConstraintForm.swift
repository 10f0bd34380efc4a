internal import Basics
internal import CIB
internal import CRMSyntax
internal import ToolSupport
internal import XMLTree

/// The form of a constraint. One with rules, resource sets or a ticket is edited in crm shell syntax.
struct ConstraintForm: ConfigurationForm {
    let title: String
    let sections: [FormSection]
    private let element: XMLElement

    /// Creates the form of an existing constraint, or of a new one if the element has no ID.
    init(_ element: XMLElement, _ draft: ConfigurationDraft) {
        self.element = element
        title = element.id.map { "Edit \($0)" } ?? "New \(element.name.dropFirst("rsc_".count)) constraint"
        if let fields = Self.fields(of: element, draft) {
            sections = [FormSection(fields: (element.id == nil ? [.id] : []) + fields)]
            return
        }
        var bare = element
        bare.comments = []
        let definition = FormField(
            name: "definition", label: "Definition", format: .statement, isRequired: true,
            value: element.id == nil ? "" : ConfigurationText(of: draft.configuration, breaksLines: false).render(bare),
            help: "One constraint in crm shell syntax, such as: location connected web rule -inf: pingd lte 0")
        sections = [FormSection(fields: [definition])]
    }

    /// Returns one field per attribute, or `nil` if such fields cannot express the constraint.
    private static func fields(of element: XMLElement, _ draft: ConfigurationDraft) -> [FormField]? {
        guard element.children.isEmpty, element["rsc-pattern"] == nil else { return nil }
        func field(
            _ name: String, _ label: String, _ kind: ConfigurationOption.Kind, _ standard: String?, _ help: String = ""
        ) -> FormField {
            FormField(
                name: name, label: label, storage: .attribute(name), format: .option(kind), isRequired: standard == nil,
                value: element[name] ?? "", defaultValue: standard, help: help,
                suggestions: name == "score" ? ["INFINITY", "100", "-INFINITY"] : [])
        }
        let resources = draft.resourceIDs + (draft.configuration.child("tags")?.children.compactMap(\.id) ?? [])
        func reference(_ name: String, _ label: String) -> FormField {
            var result = field(name, label, .text, nil)
            result.format = .reference(name == "node" ? "node" : "resource")
            result.suggestions = name == "node" ? draft.allNodeNames : resources
            return result
        }
        let roles = ConfigurationOption.Kind.choice(["Started", "Promoted", "Unpromoted"])
        let actions = ConfigurationOption.Kind.choice(["start", "promote", "demote", "stop"])
        let score = field(
            "score", "Score", .score, nil, "INFINITY means always, -INFINITY means never, and a number is a preference")
        switch element.name {
        case "rsc_location":
            return [
                reference("rsc", "Resource"), reference("node", "Node"), score, field("role", "Role", roles, "any"),
            ]
        case "rsc_colocation":
            return [
                reference("rsc", "Resource"), reference("with-rsc", "Runs with"), score,
                field("rsc-role", "Role of the resource", roles, "any"),
                field("with-rsc-role", "Role of the other", roles, "any"),
            ]
        case "rsc_order" where element["score"] == nil:
            return [
                reference("first", "First"), field("first-action", "First action", actions, "start"),
                reference("then", "Then"), field("then-action", "Then action", actions, "same as the first action"),
                field("kind", "Kind", .choice(["Mandatory", "Optional", "Serialize"]), "Mandatory"),
                field("symmetrical", "Stop in reverse order", .flag, "true"),
            ]
        default: return nil
        }
    }

    func apply(_ values: [String: String], to draft: inout ConfigurationDraft) throws {
        if let definition = values["definition"] {
            return try attributingFailure(to: "definition") {
                var statement = try parseStatement(splitLines(definition).first?.words ?? [])
                guard statement.kind == .object(.constraints) else {
                    throw CommandFailure.usage("expected a location, colocation, order or rsc_ticket constraint")
                }
                guard element.id == nil || statement.element.id == element.id else {
                    throw CommandFailure.usage("the constraint must keep the name \(element.id ?? "")")
                }
                statement.element.comments = element.comments
                try draft.add(statement, element.id == nil ? .refuse : .replace)
            }
        }
        var edited = element
        sections.store(values, in: &edited)
        for (one, other) in [("rsc", "with-rsc"), ("first", "then")]
        where edited[one] != nil && edited[one] == edited[other] {
            throw InvalidFields(reasons: [other: "Choose two different resources."])
        }
        guard element.id == nil else { return draft.update(edited) }
        try attributingFailure(to: "id") { try draft.add(ConfigurationStatement(.object(.constraints), edited)) }
    }
}
