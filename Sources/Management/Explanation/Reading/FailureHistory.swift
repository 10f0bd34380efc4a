import Agents
import Basics
import XMLTree

/// The failed operations and fail counts recorded in the CIB status section.
struct FailureHistory {
    struct Failure {
        /// The resource's ID in the status section, which usually has no instance number for an anonymous clone.
        var resource: String
        var node: String
        var operation: String
        var interval: String
        var result: ResultCode
        var reason: String?

        var text: String {
            let name = interval == "0" ? (operation == "monitor" ? "probe" : operation) : operation
            return "\(name) failed (\(result), \(result.rawValue))"
        }
    }

    let failures: [Failure]
    /// The fail counts on each node, keyed by node name. Each entry is the resource name and the value of one
    /// `fail-count-*` attribute.
    private let failCounts: [String: [(name: String, value: String)]]

    init(_ cib: XMLElement) {
        var failures: [Failure] = []
        var counts: [String: [(name: String, value: String)]] = [:]
        for state in cib.child("status")?.children("node_state") ?? [] {
            let node = state["uname"] ?? state.id ?? ""
            state.child("transient_attributes")?.forEachDescendant { pair in
                if pair.name == "nvpair", let name = FailureAttribute.parse(pair["name"] ?? ""), name.kind == .count {
                    counts[node, default: []].append((String(name.resource), pair["value"] ?? ""))
                }
            }
            for entry in state.child("lrm")?.child("lrm_resources")?.children("lrm_resource") ?? [] {
                for operation in entry.children("lrm_rsc_op") where Self.isFailure(operation) {
                    failures.append(
                        Failure(
                            resource: entry.id ?? "", node: node, operation: operation["operation"] ?? "",
                            interval: operation["interval"] ?? "0",
                            result: ResultCode(rawValue: operation["rc-code"].flatMap { Int32($0) } ?? 0),
                            reason: operation["exit-reason"].flatMap { $0.isEmpty ? nil : $0 }))
                }
            }
        }
        self.failures = failures
        failCounts = counts
    }

    /// Returns a resource's failures on a node. Clone instances match with or without their instance number.
    func failures(of resource: String, on node: String) -> [Failure] {
        failures.filter { $0.node == node && Self.isSame($0.resource, resource) }
    }

    /// Returns a resource's total fail count on a node, such as `3` or `INFINITY`, or `nil` if it is zero.
    func failCount(of resource: String, on node: String) -> String? {
        let counts = (failCounts[node] ?? []).filter {
            Self.isSame($0.name, resource) && $0.value != "0"
        }
        if counts.contains(where: { $0.value.uppercased().contains("INFINITY") }) { return "INFINITY" }
        let sum = counts.compactMap { Int32($0.value) }.reduce(Int64(0)) { $0 + Int64($1) }
        return sum > 0 ? String(sum) : nil
    }

    static func isSame(_ recorded: String, _ resource: String) -> Bool {
        return recorded == resource || baseName(recorded) == baseName(resource)
    }

    /// Whether a history entry records a failure.
    static func isFailure(_ operation: XMLElement) -> Bool {
        operation["rc-code"] != nil && OperationEvaluation(recorded: operation).isFailure
    }
}
