internal import CRMSyntax
internal import CommandSession
internal import JSONText
internal import ToolSupport
internal import XMLTree

/// A form that creates or edits configuration objects.
///
/// The server builds the same form twice: to describe it to the browser, and to check the submitted values.
protocol ConfigurationForm {
    var title: String { get }
    var sections: [FormSection] { get }
    /// Makes the change. Each value has been checked by its field, and fields without a value are unchanged.
    func apply(_ values: [String: String], to draft: inout ConfigurationDraft) throws
}

/// The form that a request selects: that of an existing `object`, or that for a new `template`, `agent` or `kind`.
struct RequestedForm {
    private let form: any ConfigurationForm
    private let session: Session
    /// A digest of the object as the user may read it, to detect concurrent edits. It is `nil` for a new object.
    private let revision: String?

    init(_ request: JSON, _ session: Session) throws {
        self.session = session
        let draft = try session.editor.draft()
        let existing = try request["object"].map { try draft.requireEditableObject(WebAction.name($0)) }
        revision = existing.map { md5Digest(of: Array($0.compact().utf8)) }
        if let existing {
            form = isResource(existing) ? try ResourceForm(existing, session) : ConstraintForm(existing, draft)
        } else if let name = request["template"]?.string {
            form = try TemplateForm(name, session)
        } else if let name = request["agent"]?.string {
            form = try ResourceForm(agent: name, session)
        } else if let kind = request["kind"]?.string, ["group", "clone"].contains(kind) {
            form = try ResourceForm(XMLElement(kind), session)
        } else if let kind = request["kind"]?.string, ["location", "colocation", "order", "advanced"].contains(kind) {
            form = ConstraintForm(XMLElement("rsc_" + kind), draft)
        } else {
            throw CommandFailure.usage("the request does not name an object, template, agent or kind of object")
        }
    }

    var json: JSON {
        .object([
            "title": .string(form.title), "revision": revision.map(JSON.string),
            "sections": .array(form.sections.filter { !$0.fields.isEmpty }.map(\.json)),
        ])
    }

    /// Checks the `values` of a request and commits the change.
    ///
    /// - Throws: `InvalidFields`, or a `CommandFailure` if the object has changed or the cluster refuses the result.
    func submit(_ request: JSON) throws {
        guard request["revision"]?.string == revision else {
            throw CommandFailure(
                .outdated, "someone else changed this object after you opened the form",
                advice: "Nothing was changed. Open the form again to see the current values.")
        }
        let values = try form.sections.checkedValues(of: request, isNew: revision == nil)
        var draft = try session.editor.draft()
        try form.apply(values, to: &draft)
        try session.editor.commit(draft)
    }
}

extension [FormSection] {
    /// Returns the `values` of a request by field name, or throws `InvalidFields`.
    func checkedValues(of request: JSON, isNew: Bool) throws -> [String: String] {
        guard case .object(let members) = request["values"], members.allSatisfy({ $0.value.string != nil }) else {
            throw CommandFailure.usage("the request must contain \"values\", an object of strings")
        }
        let values = Dictionary(members.map { ($0.name, $0.value.string ?? "") }) { _, last in last }
        var reasons = values.mapValues { _ in "The form has no such field." }
        for section in self where section.condition.map({ values[$0] == "true" }) ?? true {
            for field in section.fields {
                // An existing object may get a required value from a template, or have one that ACLs hide.
                let text = values[field.name] ?? (isNew ? field.value : nil)
                reasons[field.name] = text.flatMap(field.problem)
            }
        }
        guard reasons.isEmpty else { throw InvalidFields(reasons: reasons) }
        return values
    }
}

extension FormField {
    /// The ID of a new object.
    static let id = FormField(
        name: "id", label: "Name", storage: .attribute("id"), format: .identifier, isRequired: true)
}

/// Runs `body`, and reports its failure at a field.
func attributingFailure(to field: String, _ body: () throws -> Void) throws {
    do { try body() } catch let failure as CommandFailure {
        throw InvalidFields(reasons: [failure.code == .exists && field == "members" ? "id" : field: failure.message])
    }
}

extension ConfigurationDraft {
    /// Returns the resource or constraint with this ID, or throws `.noSuchObject`.
    func requireEditableObject(_ id: String) throws(CommandFailure) -> XMLElement {
        if let element = resource(id), isResource(element) { return element }
        if let element = configuration.child("constraints")?.children.first(where: { $0.id == id }) { return element }
        throw .noSuchObject("there is no resource or constraint \"\(id)\"")
    }

    /// Replaces an object with an edited copy, and gives IDs to its new parts.
    mutating func update(_ edited: XMLElement) {
        var (element, identifiers) = (edited, IDGenerator(configuration))
        identifiers.fill(&element, prefix: edited.id ?? "")
        configuration.editDescendant(edited.name, id: edited.id ?? "") { $0 = element }
    }
}
