internal import AISServices
internal import Basics

/// One object of the cluster configuration, in crmsh syntax.
struct Statement {
    let id: String
    let text: String

    /// - Parameter clauses: The first continues the line that starts with the kind and the ID. The others get their own lines.
    init(_ kind: String, _ id: String, _ clauses: [String]) {
        self.id = id
        text = "\(kind) \(id) " + clauses.joined(separator: " \\\n    ")
    }
}

// Each component becomes a clone with an instance in every service unit, and each workload a promotable clone.
extension ServiceGroup {
    /// Time for the agent itself, in addition to the timeouts that the AMF service enforces.
    private static let margin = Duration.seconds(20)

    var statements: [Statement] {
        let names = units[0].components.map { "\(id)-\($0.entry.value)" }
        var result: [Statement] = []
        for (index, name) in names.enumerated() {
            result += component(name, units.map { $0.components[index].parameters })
            for (earlier, other) in zip(names, units[0].components) where other.level < units[0].components[index].level
            {
                result.append(
                    Statement(
                        "order", "\(name)-after-\(other.entry.value)", ["Optional: \(earlier)-clone \(name)-clone"]))
            }
        }
        for (index, forms) in workloads.enumerated() {
            let name = forms[0].resource
            result += workload(name, forms)
            for (resource, component) in zip(names, units[0].components.map(\.entry.value)) {
                result.append(
                    Statement("colocation", "\(name)-with-\(component)", ["inf: \(name)-clone \(resource)-clone"]))
                // With a mandatory ordering, restarting a component would also demote the workload.
                result.append(
                    Statement("order", "\(name)-after-\(component)", ["Optional: \(resource)-clone \(name)-clone"]))
            }
            for (number, other) in workloads.enumerated() where number != index {
                let isOccupied = "\(PromotionScore.attribute(of: other[0].resource)) eq \(PromotionScore.active)"
                let rule = "\(name)-clone rule $role=Promoted \(PromotionScore.occupied): \(isOccupied)"
                result.append(Statement("location", "\(name)-avoids-\(number + 1)", [rule]))
                guard number < index else { continue }
                let roles = "-inf: \(name)-clone:Promoted \(other[0].resource)-clone:Promoted"
                result.append(Statement("colocation", "\(name)-apart-from-\(number + 1)", [roles]))
            }
        }
        return result
    }

    private func component(_ name: String, _ forms: [ComponentParameters]) -> [Statement] {
        let timeout = Self.timeout(forms.map(\.longestOperation).max() ?? .zero)
        let operations = ["op start \(timeout)", "op stop \(timeout)", "op monitor interval=1s"]
        return clone(name, "AMFComponent", forms.map(\.values), operations, "clone-max=\(units.count)")
    }

    private func workload(_ name: String, _ forms: [Workload]) -> [Statement] {
        // Each CSI can need two callbacks, and any component may be starting or may have to be cleaned up.
        let components = units.flatMap(\.components).map(\.parameters)
        let callback = components.map { max($0.definition.setTimeout, $0.definition.removeTimeout) }.max() ?? .zero
        let csis = workloads.map { $0[0].csis.count }.reduce(0, +)
        let cleanup = (components.map(\.longestOperation).max() ?? .zero) * units[0].components.count
        let timeout = Self.timeout(callback * (2 * csis) + cleanup)
        let operations =
            ["start", "stop", "demote"].map { "op \($0) \(timeout)" } + [
                "op promote \(timeout) on-fail=demote", "op monitor interval=1s role=Promoted on-fail=demote",
                "op monitor interval=10s role=Unpromoted",
            ]
        let rules = zip(units, forms).map { unit, form in
            "rule $role=Promoted \(PromotionScore.location(rank: form.rank)): #uname eq \(quotedWord(unit.node[...]))"
        }
        return clone(name, "AMFWorkload", forms.map(\.values), operations, "promotable=true clone-max=\(copies)")
            + zip(forms, rules).map { Statement("location", "\(name)-rank-\($0.rank)", ["\(name)-clone \($1)"]) }
    }

    /// Returns a clone that runs only on the group's nodes, with the given parameters on each of them.
    private func clone(
        _ name: String, _ agent: String, _ parameters: [Parameters], _ operations: [String], _ options: String
    ) -> [Statement] {
        func words(_ values: Parameters) -> String {
            values.sorted { $0.key < $1.key }.map { "\($0.key)=\(quotedWord($0.value[...]))" }.joined(separator: " ")
        }
        let nodes = units.map { quotedWord($0.node[...]) }
        let shared = parameters[0].filter { pair in parameters.allSatisfy { $0[pair.key] == pair.value } }
        var clauses = ["ocf:lockstep:\(agent)"]
        for (node, values) in zip(nodes, parameters) where values != shared {
            clauses.append("params rule #uname eq \(node) " + words(values.filter { shared[$0.key] == nil }))
        }
        if !shared.isEmpty { clauses.append("params " + words(shared)) }
        let elsewhere = nodes.map { "#uname ne \($0)" }.joined(separator: " and ")
        return [
            Statement("primitive", name, clauses + operations),
            Statement("clone", name + "-clone", ["\(name) meta \(options) interleave=true"]),
            Statement("location", name + "-nodes", ["\(name)-clone resource-discovery=never rule -inf: \(elsewhere)"]),
        ]
    }

    private static func timeout(_ time: Duration) -> String {
        "timeout=\(min(time + margin, ComponentLimits.duration).milliseconds / 1000)s"
    }
}

extension ComponentParameters {
    /// How long a start or a stop can take. A stop waits for the terminate callback, and then for the process to exit.
    fileprivate var longestOperation: Duration {
        max(definition.instantiateTimeout, definition.terminateTimeout * 2) + cleanupTimeout
    }
}
