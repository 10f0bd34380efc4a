import Basics
import CIBReading
import XMLTree

extension ConstraintReader {
    mutating func readConstraints(in section: XMLElement?) {
        constraints.tickets = state.tickets
        applyHealth()
        for element in section?.children ?? [] where element.id != nil && isWithinLifetime(element) {
            switch element.name {
            case "rsc_location": readLocation(element)
            case "rsc_colocation": readColocation(element)
            case "rsc_order": readOrdering(element)
            case "rsc_ticket": readTicketConstraint(element)
            default: shared.complain("Ignoring constraint \(element.id ?? "") of unknown type \(element.name)")
            }
        }
    }

    /// Whether a constraint is in effect now, according to its `lifetime`.
    private mutating func isWithinLifetime(_ constraint: XMLElement) -> Bool {
        guard let lifetime = constraint.child("lifetime") else { return true }
        var evaluator = RuleEvaluator(clock: state.clock, references: state.references)
        let holds = lifetime.children("rule").contains { evaluator.passes($0, RuleContext()) }
        if let change = evaluator.nextChange { shared.recheck(at: change) }
        return holds
    }

    /// Returns the resource that a constraint refers to by `id`, or `nil` if there is none. If `id` is not a resource's
    /// own ID but the ID that a clone instance has in the status section, returns the whole clone.
    func constraintResource(_ id: String?) -> ResourceIndex? {
        guard let id else { return nil }
        if let index = state.resourceByID[id] { return index }
        guard let match = state.resources.indices.first(where: { state.resources[$0].historyID == id }) else {
            return nil
        }
        return state.resources[match].root
    }

    /// Returns the resources that a template or tag stands for, or `nil` if the ID is neither or is an unused template.
    func members(ofTag id: String) -> [String]? {
        if let users = state.templates[id] { return users.isEmpty ? nil : users }
        return state.tags[id]
    }

    // MARK: - Tags

    /// Returns a copy of the constraint in which each tag or template in a resource set is replaced by the resources
    /// that it stands for. Returns `nil` if a set refers to an unknown ID.
    func expandSets(_ constraint: XMLElement) -> XMLElement? {
        var result = constraint
        for position in result.children.indices where result.children[position].name == "resource_set" {
            let set = state.references.resolve(result.children[position])
            var expanded: [XMLElement] = []
            for reference in set.children {
                guard reference.name == "resource_ref", let id = reference.id, constraintResource(id) == nil else {
                    expanded.append(reference)
                    continue
                }
                guard let members = members(ofTag: id) else { return nil }
                expanded.append(contentsOf: members.map { XMLElement("resource_ref", ["id": $0]) })
            }
            result.children[position] = set
            result.children[position].children = expanded
        }
        return result
    }

    /// Rewrites a constraint that refers to a tag or template so that it uses a resource set of the tag's or template's
    /// resources instead.
    ///
    /// - Parameters:
    ///   - attribute: The XML attribute that holds the reference, such as `rsc`.
    ///   - always: Whether to replace a reference to a plain resource too, with a set of one.
    /// - Returns: The index of the new set among the constraint's children; `.some(nil)` if nothing was replaced; `nil`
    ///   if the attribute refers to an unknown ID.
    mutating func replaceByTagSet(_ constraint: inout XMLElement, _ attribute: String, always: Bool) -> Int?? {
        guard let id = constraint[attribute] else { return .some(nil) }
        let isResource = constraintResource(id) != nil
        let members: [String]
        if isResource {
            guard always else { return .some(nil) }
            members = [id]
        } else {
            guard let known = self.members(ofTag: id) else {
                shared.complain(
                    "Ignoring constraint \(constraint.id ?? "") because \(id) is not a resource, template or tag")
                return nil
            }
            members = known
        }
        var set = XMLElement(
            "resource_set", ["id": id], children: members.map { XMLElement("resource_ref", ["id": $0]) })
        if !isResource { set["sequential"] = "false" }
        constraint[attribute] = nil
        constraint.children.append(set)
        return .some(constraint.children.count - 1)
    }

    func isTag(_ id: String?) -> Bool { id.map { constraintResource($0) == nil && members(ofTag: $0) != nil } ?? false }

    // MARK: - Roles

    /// Parses the role of a colocation or ticket constraint, where `Started` means any role. Returns `nil` if it is
    /// invalid.
    func constraintRole(_ text: String?) -> Role? {
        guard let text else { return .unknown }
        guard let role = TextValue.role(text), role != .unknown || text.lowercased() == "unknown" else { return nil }
        return role == .started ? .unknown : role
    }

    // MARK: - Node health

    private mutating func applyHealth() {
        let strategy = state.options.healthStrategy
        guard strategy != .none else { return }
        let base = strategy == .progressive ? state.options.healthBase : .zero
        for node in state.nodeOrder {
            let health = state.nodes[node].attributes.filter { $0.key.hasPrefix("#health") }
                .compactMap { TextValue.score($0.value, health: state.options.health) }.reduce(base, +)
            guard health != .zero else { continue }
            for resource in placement.topLevel {
                if health < .zero, TextValue.isTrue(state.resources[resource].meta["allow-unhealthy-nodes"]) {
                    continue
                }
                addLocation(
                    LocationConstraint(id: "node-health", resource: resource, nodes: [(node, health)]), discovery: nil)
            }
        }
    }
}
