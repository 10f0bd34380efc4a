internal import AccessControl
internal import Agents
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import JSONText
internal import ToolSupport
internal import XMLTree

/// Keeps passwords and keys out of the forms, definitions and diffs that are sent to the browser.
struct SecretMask {
    private var names: Set<String>
    private let redaction = Redaction()

    /// Creates a mask for the values that `crm report` masks, and for the parameters in `names`.
    init(names: Set<String> = []) { self.names = names }

    /// Returns the names of the parameters whose values are stored outside the CIB.
    static func storedSecrets(in configuration: XMLElement) -> Set<String> {
        var names: Set<String> = []
        configuration.forEachDescendant {
            if $0["value"] == Secret.placeholder, let name = $0["name"] { names.insert(name) }
        }
        return names
    }

    func hides(_ name: String, _ value: String) -> Bool {
        names.contains(name) || SecretValues.isSensitive(name) || redaction.text(value) != value
            || CommandSecrets.isCommand(name) && !CommandSecrets.passwords(in: value).isEmpty
    }

    /// Returns an object in crm shell syntax.
    func definition(of element: XMLElement, _ session: Session) throws -> String {
        let draft = try session.editor.draft()
        var (mask, element) = (self, element)
        mask.addPrivateParameters(of: [element], in: draft, session)
        mask.hide(in: &element, previous: [:])
        return ConfigurationText(of: draft.configuration).render(element)
    }

    /// Returns the `removed` and `added` lines that `crm history changes` would print.
    func difference(from old: CIBDocument, to new: CIBDocument, _ session: Session) throws -> JSON {
        var (mask, before, after) = (self, ConfigurationDraft(old), ConfigurationDraft(new))
        let objects = [old, new].map { Set(orderedObjects(of: $0.configuration).map(\.element)) }
        mask.addPrivateParameters(of: objects[0].subtracting(objects[1]), in: before, session)
        mask.addPrivateParameters(of: objects[1].subtracting(objects[0]), in: after, session)
        var previous: [String?: String] = [:]
        old.configuration.forEachDescendant { if let value = $0["value"] { previous[$0.id] = value } }
        mask.hide(in: &before.configuration, previous: [:])
        mask.hide(in: &after.configuration, previous: previous)
        let difference = try ObjectDifference(from: CIBDocument(before.edited), to: CIBDocument(after.edited))
        return .object(["removed": .strings(difference.removed), "added": .strings(difference.added)])
    }

    private mutating func addPrivateParameters(
        of objects: Set<XMLElement>, in draft: ConfigurationDraft, _ session: Session
    ) {
        for object in objects {
            object.forEachDescendant { element in
                let parameters = draft.agent(of: element).flatMap(session.agents.metadata)?.parameters ?? []
                names.formUnion(parameters.filter(\.isPrivate).map(\.name))
            }
        }
    }

    /// Masks the secrets in a subtree. One that differs from its `previous` value is marked, so that a diff shows it.
    private func hide(in element: inout XMLElement, previous: [String?: String], isInAlert: Bool = false) {
        let isInAlert = isInAlert || element.name == "alert"
        if let value = element["value"], value != Secret.placeholder,
            hides(element["name"] ?? "", value) || isInAlert && SecretValues.isWebURL(value)
        {
            element["value"] = previous[element.id, default: value] == value ? "******" : "****** (changed)"
        }
        if let text = element["description"] { element["description"] = redaction.text(text) }
        for index in element.children.indices {
            hide(in: &element.children[index], previous: previous, isInAlert: isInAlert)
        }
    }
}
