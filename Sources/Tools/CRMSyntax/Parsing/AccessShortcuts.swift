/// A crmsh shortcut for a common ACL XPath expression, such as `meta:web:target-role`.
///
/// - Source: the crmsh manual, "role"; the expressions are those that crmsh 4.4.1 generates.
package struct AccessShortcut {
    package var word: String
    /// The fragments of the XPath expression, one for each colon-separated argument of the shortcut. In each fragment,
    /// `%` stands for the argument.
    private var steps: [String]

    private init(_ word: String, _ steps: String...) {
        self.word = word
        self.steps = steps
    }

    package static let all = [
        AccessShortcut("meta", "//primitive[@id='%']/meta_attributes", "/nvpair[@name='%']"),
        AccessShortcut("params", "//primitive[@id='%']/instance_attributes", "/nvpair[@name='%']"),
        AccessShortcut("utilization", "//primitive[@id='%']/utilization"),
        AccessShortcut("location", "//rsc_location[@id='cli-prefer-%' and @rsc='%']"),
        AccessShortcut("property", "//crm_config/cluster_property_set", "/nvpair[@name='%']"),
        AccessShortcut("nodeattr", "//nodes/node/instance_attributes", "/nvpair[@name='%']"),
        AccessShortcut("nodeutil", "//nodes/node/utilization", "[../@uname='%']"),
        AccessShortcut("node", "//nodes/node", "[@uname='%']"), AccessShortcut("status", "/cib/status"),
        AccessShortcut("cib", "/cib"),
    ]

    /// Returns the XPath expression, or `nil` if the arguments are invalid or their number is wrong.
    package func expression(_ arguments: [String]) -> String? {
        var arguments = arguments[...]
        var expression = ""
        for (index, step) in steps.enumerated() where index == 0 || !arguments.isEmpty {
            let pieces = step.split(separator: "%", omittingEmptySubsequences: false)
            var argument = ""
            if pieces.count > 1 {
                guard let next = arguments.popFirst(), !next.isEmpty, !next.contains("'") else { return nil }
                argument = next
            }
            expression += pieces.joined(separator: argument)
        }
        return arguments.isEmpty ? expression : nil
    }

    /// Returns the arguments that produce this expression, or `nil` if it does not match the shortcut.
    package func arguments(of expression: String) -> [String]? {
        var rest = expression[...]
        var arguments: [String] = []
        for (index, step) in steps.enumerated() where index == 0 || !rest.isEmpty {
            let pieces = step.split(separator: "%", omittingEmptySubsequences: false)
            for (place, piece) in pieces.enumerated() {
                if place > 0 {
                    let value = rest.prefix { $0 != "'" }
                    if place == 1 { arguments.append(String(value)) }
                    guard !value.isEmpty, !value.contains(":"), arguments.last == String(value) else { return nil }
                    rest = rest.dropFirst(value.count)
                }
                guard rest.hasPrefix(piece) else { return nil }
                rest = rest.dropFirst(piece.count)
            }
        }
        return rest.isEmpty ? arguments : nil
    }
}
