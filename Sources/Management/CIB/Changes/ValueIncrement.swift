internal import XMLTree

/// An increment of an existing value, written `NAME++` or `NAME+=N`, where NAME is the name of the value being changed.
///
/// It is sent unevaluated and applied by every member in agreed order, so concurrent increments are never lost.
///
/// - Source: Pacemaker Administration, "crm_attribute"; the behavior of Pacemaker 2.1.5.
package struct ValueIncrement: Sendable, Equatable {
    private static let infinity = 1_000_000
    package var step: Int

    /// Parses `NAME++` or `NAME+=N`, where NAME is `subject`. Returns `nil` if the text is an ordinary value.
    package init?(_ text: String, of subject: String) {
        guard text.utf8.count > subject.utf8.count + 1, text.utf8.starts(with: subject.utf8) else { return nil }
        let rest = text.dropFirst(subject.count)
        guard let step = rest == "++" ? 1 : rest.hasPrefix("+=") ? Int(rest.dropFirst(2)) : nil else { return nil }
        self.step = step
    }

    /// The increment as written in the `value` attribute of a CIB element.
    package var text: String { "value+=\(step)" }

    /// Returns the new value of the attribute named `subject`, whose current value is `present`. If `text` is an
    /// increment, it is added to the current value; otherwise `text` itself is the new value.
    package static func value(_ text: String, of subject: String, from present: String?) -> String {
        ValueIncrement(text, of: subject)?.applied(to: present) ?? text
    }

    /// Adds the step to the current value, treating a non-numeric value as 0. The result is capped at INFINITY.
    package func applied(to present: String?) -> String {
        if present == "INFINITY" || step >= Self.infinity { return "INFINITY" }
        let (sum, overflow) = (present.flatMap { Int($0) } ?? 0).addingReportingOverflow(step)
        return overflow || sum >= Self.infinity ? "INFINITY" : String(sum)
    }
}

extension XMLElement.Attribute {
    /// Returns the value to store for this attribute, given its current value `present`. An increment such as `value++`
    /// is added to the current value; any other value replaces it.
    func counted(from present: String?) -> String { ValueIncrement.value(value, of: name, from: present) }
}

extension XMLElement {
    private var hasIncrement: Bool {
        attributes.contains { ValueIncrement($0.value, of: $0.name) != nil } || children.contains(where: \.hasIncrement)
    }

    /// The element with each increment, such as `value++`, evaluated as if the current value were 0. This is used when
    /// the element is newly created.
    ///
    /// An element without increments is returned without being copied, because this runs for every new operation
    /// history entry.
    var withIncrementsEvaluated: XMLElement {
        guard hasIncrement else { return self }
        var result = self
        for index in attributes.indices { result.attributes[index].value = attributes[index].counted(from: nil) }
        for index in children.indices { result.children[index] = children[index].withIncrementsEvaluated }
        return result
    }
}
