/// The transient node attributes that record resource failures: `fail-count-RESOURCE#OPERATION_INTERVAL` and
/// `last-failure-RESOURCE#OPERATION_INTERVAL`. Old Pacemaker versions wrote them without the `#…` part.
///
/// - Source: Pacemaker Explained, "Handling Resource Failure".
package enum FailureAttribute: String, Sendable, CaseIterable {
    case count = "fail-count-"
    case lastFailure = "last-failure-"

    /// The prefix of every attribute name of this kind, such as `fail-count-`.
    package var prefix: String { rawValue }

    /// Returns the prefix of a resource's attribute names, such as `fail-count-web#`.
    package func prefix(resource: String) -> String { "\(prefix)\(resource)#" }

    package func name(resource: String, operation: String, milliseconds: some BinaryInteger) -> String {
        "\(prefix(resource: resource))\(operation)_\(milliseconds)"
    }

    /// Returns whether `name` is an attribute of this kind for a resource, with or without an operation.
    package func matches(_ name: String, resource: String) -> Bool {
        name == prefix + resource || name.hasPrefix(prefix(resource: resource))
    }

    /// Parses the name of a fail count or last-failure attribute. For `fail-count-web#start_0`, `suffix` is
    /// `web#start_0` and `resource` is `web`. Returns `nil` for any other attribute.
    package static func parse(_ name: String) -> (kind: FailureAttribute, suffix: Substring, resource: Substring)? {
        guard let kind = allCases.first(where: { name.hasPrefix($0.prefix) }) else { return nil }
        let suffix = name.dropFirst(kind.prefix.utf8.count)
        return (kind, suffix, suffix.prefix { $0 != "#" })
    }
}
