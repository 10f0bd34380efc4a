internal import Agents
internal import Basics
internal import CRMSyntax
internal import Glibc
internal import JSONText
internal import XMLTree

/// The reasons why the values of a form were rejected, by field name.
struct InvalidFields: Error, Equatable {
    var reasons: [String: String]
}

/// One input of a form: what it accepts, and where its value is stored in a configuration object.
struct FormField {
    /// The maximum length of a value, in bytes.
    private static let lengthLimit = 8192

    enum Storage {
        case attribute(String)
        /// An `nvpair` in a set such as `instance_attributes`.
        case pair(set: String, name: String)
        /// An attribute of an operation. `index` is its position, or `nil` if the operation does not exist yet.
        case operation(String, index: Int?, attribute: String)
        /// The form interprets the value itself.
        case none
    }

    enum Format {
        case option(ConfigurationOption.Kind)
        case identifier
        /// The name of an existing object, which must be among the field's `suggestions`.
        case reference(String)
        case address
        case netmask
        /// A statement in crm shell syntax.
        case statement
    }

    /// The key of the field's value in a request.
    var name: String
    var label: String
    var storage = Storage.none
    var format = Format.option(.text)
    var isRequired = false
    /// The current value, or the proposed one for a new object.
    var value = ""
    /// The value that applies if the field is empty.
    var defaultValue: String?
    var help = ""
    var longHelp = ""
    var suggestions: [String] = []
    /// Whether the value is withheld from the browser.
    var isSecret = false
    /// Why a form cannot change the value, or `nil` if it can.
    var readOnlyReason: String?
    /// Whether the field is a checkbox, whose value is `true` or absent.
    var isCheckbox = false

    /// Returns why a value is not acceptable, or `nil` if it is. An empty value removes the setting.
    func problem(with text: String) -> String? {
        if let readOnlyReason { return readOnlyReason }
        if text.isEmpty { return isRequired ? "Enter a value." : nil }
        if text.utf8.count > Self.lengthLimit { return "Enter at most \(Self.lengthLimit) bytes." }
        // Fence agents read one parameter per line, so a line break could add a parameter.
        if text.unicodeScalars.contains(where: {
            $0.properties.generalCategory == .control || $0.properties.isNoncharacterCodePoint
        }) {
            return "Remove the line breaks and control characters."
        }
        switch format {
        case .option(.choice(let words)):
            return words.contains(text) ? nil : "Choose one of: \(words.joined(separator: ", "))."
        case .option(let kind): return kind.accepts(text) ? nil : "Enter \(kind.description)."
        case .identifier:
            return isIdentifier(text) && text.utf8.count <= 128
                ? nil : "Begin with a letter, and use up to 128 letters, digits, hyphens, underscores and periods."
        case .reference(let kind): return suggestions.contains(text) ? nil : "There is no \(kind) with this name."
        case .address:
            return Self.isAddress(text, AF_INET) || Self.isAddress(text, AF_INET6)
                ? nil : "Enter an IPv4 or IPv6 address, such as 10.0.0.10."
        case .netmask:
            return (1...128).contains(Int(text) ?? 0) || Self.isAddress(text, AF_INET)
                ? nil : "Enter a prefix length, such as 24."
        case .statement: return nil
        }
    }

    private static func isAddress(_ text: String, _ family: Int32) -> Bool {
        var address = in6_addr()
        return inet_pton(family, text, &address) == 1
    }

    /// Stores a value in an object, or removes the setting if `text` is empty. New elements have no IDs yet.
    func store(_ text: String, in element: inout XMLElement) {
        let value = text.isEmpty ? nil : text
        switch storage {
        case .none: break
        case .attribute(let name): element[name] = value
        case .pair(let set, let name): Self.storePair(name, value, set: set, in: &element)
        case .operation(let name, let index, let attribute):
            element.withChild("operations") { operations in
                let place = index ?? operations.children.firstIndex { $0["name"] == name }
                if place == nil { operations.children.append(XMLElement("op", ["name": name, "interval": "0s"])) }
                operations.children[place ?? operations.children.count - 1][attribute] = value
            }
        }
    }

    private static func storePair(_ name: String, _ value: String?, set: String, in element: inout XMLElement) {
        let sets = element.children.indices.filter {
            let child = element.children[$0]
            return child.name == set && child["id-ref"] == nil && child.child("rule") == nil
        }
        for index in sets {
            guard let pair = element.children[index].children.firstIndex(where: { $0["name"] == name }) else {
                continue
            }
            element.children[index].children[pair]["value"] = value
            if value == nil { element.children[index].removeChildren { $0["name"] == name } }
            return
        }
        guard let value else { return }
        if sets.isEmpty { element.children.append(XMLElement(set)) }
        element.children[sets.first ?? element.children.count - 1].children.append(
            XMLElement("nvpair", ["name": name, "value": value]))
    }

    var json: JSON {
        var (choices, isMultiline): ([String]?, Bool) = (nil, false)
        if case .option(.flag) = format { choices = ["true", "false"] }
        if case .option(.choice(let words)) = format { choices = words }
        if case .statement = format { isMultiline = true }
        return .object([
            "name": .string(name), "label": .string(label), "required": .bool(isRequired),
            "value": .string(isSecret ? "" : value), "secret": .bool(isSecret), "set": .bool(!value.isEmpty),
            "default": defaultValue.map(JSON.string), "help": .string(help), "long_help": .string(longHelp),
            "choices": choices.map(JSON.strings), "suggestions": .strings(suggestions),
            "checkbox": .bool(isCheckbox), "multiline": .bool(isMultiline),
            "read_only": readOnlyReason.map(JSON.string),
        ])
    }
}

/// The fields of a form that appear under one heading.
struct FormSection {
    var title = ""
    var fields: [FormField]
    /// Whether the fields are rarely needed, and therefore hidden at first.
    var isCollapsed = false
    /// The name of a field that must be `true` for this section to apply.
    var condition: String?

    var json: JSON {
        .object([
            "title": .string(title), "collapsed": .bool(isCollapsed), "condition": condition.map(JSON.string),
            "fields": .array(fields.map(\.json)),
        ])
    }
}

extension [FormSection] {
    /// Stores those of the submitted values that belong to these sections and have changed.
    func store(_ values: [String: String], in element: inout XMLElement) {
        for field in flatMap(\.fields) {
            if let text = values[field.name], text != field.value { field.store(text, in: &element) }
        }
    }
}

extension JSON {
    static func strings(_ values: [String]) -> JSON { .array(values.map(JSON.string)) }
}
