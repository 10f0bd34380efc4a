internal import Basics

/// A node's `fail-count-RESOURCE#OPERATION_INTERVAL` and `last-failure-…` attributes, indexed by resource name. An
/// attribute for `web:1` is listed under both `web:1` and `web`.
///
/// The index avoids scanning thousands of failures once per resource.
struct FailureAttributes: Sendable {
    struct Entry: Sendable {
        /// Whether this is a `last-failure` time rather than a count.
        var isTime: Bool
        /// The part of the name after `fail-count-` or `last-failure-`.
        var rest: String
        var value: String
    }

    private var entries: [String: [Entry]] = [:]
    /// Whether the node has any fail counts. Most nodes have none and can be skipped.
    private(set) var hasCounts = false

    init(_ attributes: [String: String] = [:]) {
        for (name, value) in attributes {
            guard let attribute = FailureAttribute.parse(name) else { continue }
            let isTime = attribute.kind == .lastFailure
            if !isTime { hasCounts = true }
            let entry = Entry(isTime: isTime, rest: String(attribute.suffix), value: value)
            for resource in Self.resources(entry.rest) { entries[resource, default: []].append(entry) }
        }
    }

    subscript(resource: String) -> [Entry] { entries[resource] ?? [] }

    /// Returns the resource names that a failure attribute could belong to. `rest` is the attribute's name without its
    /// prefix. For example, `web:1#monitor_10000` gives `web:1` and `web`.
    private static func resources(_ rest: String) -> [String] {
        var result: [String] = []
        for position in rest.utf8.indices where rest.utf8[position] == UInt8(ascii: "#") {
            let name = rest[..<position]
            result.append(String(name))
            let digits = name.utf8.reversed().prefix { $0 >= UInt8(ascii: "0") && $0 <= UInt8(ascii: "9") }.count
            let base = name.dropLast(digits)
            if digits > 0, base.utf8.last == UInt8(ascii: ":") { result.append(String(base.dropLast())) }
        }
        return result
    }
}
