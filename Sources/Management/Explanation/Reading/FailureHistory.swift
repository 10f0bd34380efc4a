import Agents
import Basics
import CIBReading
import XMLTree

/// The failed operations, fail counts and live migrations recorded in the CIB status section.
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

    /// A primitive, without an instance number, on a named node.
    private struct Place: Hashable {
        let resource: String
        let node: String

        init(_ resource: String, on node: String) {
            self.resource = baseName(resource)
            self.node = node
        }
    }

    private(set) var failures: [Failure] = []
    /// The target of the first live migration in the history, by primitive.
    private(set) var migrationTargets: [String: String] = [:]
    private var failuresByPlace: [Place: [Failure]] = [:]
    /// The values of the fail count attributes, of which each operation has its own.
    private var failCounts: [Place: [String]] = [:]

    init(_ cib: XMLElement) {
        for recorded in RecordedNode.all(inCIB: cib) {
            let node = recorded.name ?? recorded.id ?? ""
            for attribute in recorded.attributes {
                guard let name = FailureAttribute.parse(attribute.name), name.kind == .count else { continue }
                failCounts[Place(String(name.resource), on: node), default: []].append(attribute.value ?? "")
            }
            for history in recorded.resources {
                guard let id = history.id else { continue }
                for entry in history.entries { add(entry, of: id, on: node) }
            }
        }
    }

    private mutating func add(_ entry: RecordedOperation, of resource: String, on node: String) {
        if entry.isMigrationStep, migrationTargets[baseName(resource)] == nil {
            migrationTargets[baseName(resource)] = entry.migrationTarget ?? "another node"
        }
        guard Self.isFailure(entry) else { return }
        let failure = Failure(
            resource: resource, node: node, operation: entry.name ?? "", interval: entry.intervalText ?? "0",
            result: entry.code, reason: entry.exitReason.flatMap { $0.isEmpty ? nil : $0 })
        failures.append(failure)
        failuresByPlace[Place(resource, on: node), default: []].append(failure)
    }

    /// Returns a resource's failures on a node. Clone instances match with or without their instance number.
    func failures(of resource: String, on node: String) -> [Failure] {
        failuresByPlace[Place(resource, on: node)] ?? []
    }

    /// Returns a resource's total fail count on a node, such as `3` or `INFINITY`, or `nil` if it is zero.
    func failCount(of resource: String, on node: String) -> String? {
        let counts = failCounts[Place(resource, on: node)] ?? []
        if counts.contains(where: { $0.uppercased().contains("INFINITY") }) { return "INFINITY" }
        let sum = counts.compactMap { Int32($0) }.reduce(Int64(0)) { $0 + Int64($1) }
        return sum > 0 ? String(sum) : nil
    }

    static func isSame(_ recorded: String, _ resource: String) -> Bool {
        return recorded == resource || baseName(recorded) == baseName(resource)
    }

    /// The scheduler ignores an entry without an exit code.
    static func isFailure(_ entry: RecordedOperation) -> Bool { entry.isFailure && entry.recordedCode != nil }
}
