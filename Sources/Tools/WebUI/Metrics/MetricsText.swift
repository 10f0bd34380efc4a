internal import Basics

/// Writes metrics in the common subset of the Prometheus text format and OpenMetrics 1.0.
struct MetricsText {
    typealias Labels = KeyValuePairs<String, String>

    private(set) var text = ""
    /// The name of the current family.
    private var name = ""

    /// Starts a metric family. The samples that are added next belong to it.
    mutating func begin(_ metric: Metric) {
        name = metric.rawValue
        text += "# HELP \(name) \(metric.documentation.help)\n"
        if metric.kind != .untyped { text += "# TYPE \(name) \(metric.kind.rawValue)\n" }
    }

    mutating func add(suffix: String = "", _ labels: Labels, _ value: Double) {
        text += name + suffix
        if !labels.isEmpty {
            text += "{" + labels.map { "\($0.key)=\"\(Self.escaped($0.value))\"" }.joined(separator: ",") + "}"
        }
        text += " \(Self.number(value))\n"
    }

    mutating func add(_ labels: Labels, _ value: Bool) { add(labels, value ? 1 : 0) }
    mutating func add(_ value: Double) { add([:], value) }
    mutating func add(_ value: Bool) { add([:], value) }

    /// Adds a histogram of `values`.
    ///
    /// - Parameters:
    ///   - label: The name and value of a label to put on every sample.
    ///   - limits: The upper bounds of the buckets, in ascending order.
    mutating func add(_ label: (String, String), _ values: [Double], limits: [Double]) {
        for limit in limits + [.infinity] {
            add(
                suffix: "_bucket", [label.0: label.1, "le": limit.isInfinite ? "+Inf" : "\(limit)"],
                Double(values.count { $0 <= limit }))
        }
        add(suffix: "_sum", [label.0: label.1], values.reduce(0, +))
        add(suffix: "_count", [label.0: label.1], Double(values.count))
    }

    mutating func finish() { text += "# EOF\n" }

    private static func number(_ value: Double) -> String {
        if value.isInfinite { return value > 0 ? "+Inf" : "-Inf" }
        return Int64(exactly: value).map { String($0) } ?? "\(value)"
    }

    private static func escaped(_ text: String) -> String {
        text.escaping(["\\": "\\\\", "\"": "\\\"", "\n": "\\n"])
    }
}
