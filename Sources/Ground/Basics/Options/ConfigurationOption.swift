/// An option that can be set in the CIB: its names, type and default value.
package struct ConfigurationOption: Sendable {
    /// The type of an option's value.
    package enum Kind: Sendable {
        /// A boolean, such as `true`, `yes`, `off` or `0`.
        case flag
        /// A duration: a number with an optional unit, such as `30s`, or an ISO 8601 duration, such as `PT5M`.
        case interval
        /// A duration: a number with an optional unit, such as `30s`. Unlike `interval`, it cannot be an ISO 8601
        /// duration.
        case timeout
        case number
        /// An integer, `INFINITY`, `-INFINITY`, or a node health color.
        case score
        /// One of a fixed list of values, compared ignoring case.
        case choice([String])
        case text
    }

    package var name: String
    /// Legacy names for the option. The current name takes precedence.
    package var formerNames: [String]
    package var kind: Kind
    /// The default, or `nil` if there is none or it depends on other options.
    package var defaultValue: String?
    /// A description for the help and the reference, without a final period.
    package var purpose: String

    init(
        _ name: String, _ kind: Kind, _ defaultValue: String? = nil, formerly formerNames: [String] = [],
        for purpose: String
    ) {
        self.purpose = purpose
        self.name = name
        self.kind = kind
        self.defaultValue = defaultValue
        self.formerNames = formerNames
    }

    package var names: [String] { [name] + formerNames }
}

extension ConfigurationOption.Kind {
    package func accepts(_ text: String) -> Bool {
        switch self {
        case .flag: Bool(flagText: text) != nil
        case .interval: Duration(intervalText: text) != nil
        case .timeout: Duration(timeText: text) != nil
        case .number: Int(text) != nil
        case .score: Score(parsing: text) != nil || ["red", "yellow", "green"].contains(text)
        case .choice(let words): words.contains { $0.lowercased() == text.lowercased() }
        case .text: true
        }
    }

    /// A description of the valid values, for error messages.
    package var description: String {
        switch self {
        case .flag: "true or false"
        case .interval, .timeout: "a time such as 30s"
        case .number: "a whole number"
        case .score: "a whole number, INFINITY or -INFINITY"
        case .choice(let words): words.joined(separator: ", ")
        case .text: "a string"
        }
    }
}

/// A set of related options, such as the cluster options or the resource meta-attributes. An option can be looked up by
/// its current name or by a legacy name.
package struct OptionTable: Sendable {
    package let options: [ConfigurationOption]
    private let indices: [String: Int]

    init(_ options: [ConfigurationOption]) {
        self.options = options
        let named = options.enumerated().flatMap { index, option in option.names.map { ($0, index) } }
        indices = Dictionary(named, uniquingKeysWith: { first, _ in first })
    }

    package subscript(name: String) -> ConfigurationOption? { indices[name].map { options[$0] } }

    package var names: [String] { options.flatMap(\.names) }

    /// Returns the effective value of the option `name`, given the configured `values`. The option's current name is
    /// tried first, then its legacy names, and the first value found is used. If there is none, or that value is
    /// invalid, the result is the option's default.
    package func value(_ name: String, in values: [String: String]) -> String? {
        guard let option = self[name] else { return values[name] }
        let given = option.names.lazy.compactMap { values[$0] }.first
        return given.flatMap { option.kind.accepts($0) ? $0 : nil } ?? option.defaultValue
    }
}
