/// Writes metrics in the common subset of the Prometheus text format and OpenMetrics 1.0.
struct MetricsText {
    enum Kind: String {
        case gauge, histogram
        /// A metric without a type: `untyped` in Prometheus, `unknown` in OpenMetrics. Its `TYPE` line is omitted,
        /// which both formats accept.
        case unknown
    }

    typealias Labels = KeyValuePairs<String, String>

    private(set) var text = ""

    /// Starts a metric family. Its samples must be added next.
    mutating func begin(_ name: String, _ kind: Kind, _ help: String) {
        text += "# HELP \(name) \(help)\n"
        if kind != .unknown { text += "# TYPE \(name) \(kind.rawValue)\n" }
    }

    mutating func add(_ name: String, _ labels: Labels, _ value: Double) {
        text += name
        if !labels.isEmpty {
            text += "{" + labels.map { "\($0.key)=\"\(Self.escaped($0.value))\"" }.joined(separator: ",") + "}"
        }
        text += " \(Self.number(value))\n"
    }

    mutating func add(_ name: String, _ labels: Labels, _ value: Bool) { add(name, labels, value ? 1 : 0) }
    mutating func add(_ name: String, _ value: Double) { add(name, [:], value) }
    mutating func add(_ name: String, _ value: Bool) { add(name, [:], value) }

    /// Adds a histogram of `values`.
    ///
    /// - Parameters:
    ///   - label: The name and value of a label to put on every sample.
    ///   - limits: The upper bounds of the buckets, in ascending order.
    mutating func add(_ name: String, _ label: (String, String), _ values: [Double], limits: [Double]) {
        for limit in limits + [.infinity] {
            add(
                name + "_bucket", [label.0: label.1, "le": limit.isInfinite ? "+Inf" : "\(limit)"],
                Double(values.count { $0 <= limit }))
        }
        add(name + "_sum", [label.0: label.1], values.reduce(0, +))
        add(name + "_count", [label.0: label.1], Double(values.count))
    }

    mutating func finish() { text += "# EOF\n" }

    private static func number(_ value: Double) -> String {
        if value.isInfinite { return value > 0 ? "+Inf" : "-Inf" }
        return Int64(exactly: value).map { String($0) } ?? "\(value)"
    }

    private static func escaped(_ text: String) -> String {
        text.reduce(into: "") { result, character in
            switch character {
            case "\\": result += "\\\\"
            case "\"": result += "\\\""
            case "\n": result += "\\n"
            default: result.append(character)
            }
        }
    }
}
