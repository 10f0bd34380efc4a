internal import CIBReading
internal import Scheduler
internal import XMLTree

/// A colocation between two resources: a simple constraint, or one pair from a constraint with resource sets.
///
/// - Source: the expansion of resource sets in Pacemaker 2.1.5, `colocate_rsc_sets()` and `unpack_colocation_set()`.
struct ColocatedPair {
    /// The ID of the constraint or, for a pair within a set, of the set.
    var id: String
    var score: String
    var dependent: String
    var primary: String
    /// The required role, or `nil` if the resource only has to be running.
    var dependentRole: String?
    var primaryRole: String?

    /// The pair as it appears in the XML output of `crm_resource`.
    var element: XMLElement {
        XMLElement(
            "rsc_colocation",
            [
                "id": id, "rsc": dependent, "with-rsc": primary, "score": score, "rsc-role": dependentRole,
                "with-rsc-role": primaryRole,
            ])
    }

    /// Expands a constraint into pairs.
    static func pairs(of constraint: XMLElement) -> [ColocatedPair] {
        let (id, score) = (constraint.id ?? "", constraint["score"] ?? "")
        let sets = constraint.children("resource_set")
        if sets.isEmpty, let dependent = constraint["rsc"], let primary = constraint["with-rsc"] {
            return [
                ColocatedPair(
                    id: id, score: score, dependent: dependent, primary: primary,
                    dependentRole: role(constraint["rsc-role"]), primaryRole: role(constraint["with-rsc-role"]))
            ]
        }
        var pairs: [ColocatedPair] = []
        for (index, set) in sets.enumerated() {
            pairs += within(set, score: set["score"] ?? score)
            if index > 0 { pairs += between(sets[index - 1], set, id: id, score: score) }
        }
        return pairs
    }

    /// Returns the colocations between the members of one sequential resource set. Each member is paired with the
    /// member before it. With a negative score, it is paired with all members before it.
    private static func within(_ set: XMLElement, score: String) -> [ColocatedPair] {
        guard isSequential(set) else { return [] }
        let members = set.children.compactMap(\.id)
        let common = role(set["role"])
        let isListed = set["ordering"] == "listed"
        var pairs: [ColocatedPair] = []
        for (index, member) in members.enumerated() where index > 0 {
            for earlier in score.hasPrefix("-") ? members[..<index] : members[(index - 1)..<index] {
                let isReversed = isListed && !score.hasPrefix("-")
                pairs.append(
                    ColocatedPair(
                        id: set.id ?? "", score: score, dependent: isReversed ? earlier : member,
                        primary: isReversed ? member : earlier, dependentRole: common, primaryRole: common))
            }
        }
        return pairs
    }

    /// Returns the colocations between two adjacent resource sets: each member of `first` is colocated with each member
    /// of `second`.
    ///
    /// If `first` is sequential, only its first member is used. If `second` is sequential, only its last member is
    /// used.
    private static func between(
        _ first: XMLElement, _ second: XMLElement, id: String, score: String
    ) -> [ColocatedPair] {
        var dependents = first.children.compactMap(\.id)
        var primaries = second.children.compactMap(\.id)
        if isSequential(first) { dependents = Array(dependents.prefix(1)) }
        if isSequential(second) { primaries = Array(primaries.suffix(1)) }
        var pairs: [ColocatedPair] = []
        for dependent in dependents {
            for primary in primaries {
                pairs.append(
                    ColocatedPair(
                        id: id, score: score, dependent: dependent, primary: primary,
                        dependentRole: role(first["role"]), primaryRole: role(second["role"])))
            }
        }
        return pairs
    }

    private static func isSequential(_ set: XMLElement) -> Bool {
        TextValue.boolean(set["sequential"]) ?? true
    }

    /// Normalizes a role name to its modern spelling, such as `Promoted` for `Master`. Returns `nil` for `Started`.
    private static func role(_ text: String?) -> String? {
        TextValue.role(text).flatMap { $0 == .started ? nil : $0.description }
    }
}
