/// The words of the crm shell for expressions that people need in access rules, such as `meta:web:target-role`.
///
/// - Source: the crm shell's manual, "role"; the expressions are those that crmsh 4.4.1 makes.
package struct AccessShortcut {
    package var word: String
    /// What the expression is made of, as far as there are arguments: `%` stands for the next one.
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

    /// The expression, `nil` when there are too few arguments or too many, or one that cannot stand in it.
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

    /// The arguments that make this expression, `nil` when none do.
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
