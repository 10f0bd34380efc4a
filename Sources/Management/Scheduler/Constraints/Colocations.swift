import Basics
import CIBReading
import XMLTree

extension ConstraintReader {
    mutating func readColocation(_ original: XMLElement) {
        var element = original
        let id = original.id ?? ""
        if let expanded = expandSets(original) { element = expanded }
        if element.child("resource_set") == nil, let dependent = element["rsc"], let primary = element["with-rsc"] {
            if isTag(dependent), isTag(primary) {
                shared.complain("Ignoring constraint \(id) because two templates or tags cannot be colocated")
                return
            }
            if isTag(dependent) || isTag(primary) {
                for (attribute, roleAttribute) in [("rsc", "rsc-role"), ("with-rsc", "with-rsc-role")] {
                    guard let replaced = replaceByTagSet(&element, attribute, always: true) else { return }
                    if let position = replaced, let role = element[roleAttribute] {
                        element.children[position]["role"] = role
                        element[roleAttribute] = nil
                    }
                }
            }
        }
        var score = Score.zero
        if let text = element["score"] {
            guard let value = TextValue.score(text, health: state.options.health) else {
                shared.complain("Ignoring colocation \(id) because \(text) is not a valid score")
                return
            }
            score = value
        }
        var last: XMLElement?
        for child in element.children("resource_set") {
            let set = state.references.resolve(child)
            readColocationSet(set, score, id, element["influence"])
            if let last { colocateSets(last, set, score, id, element["influence"]) }
            last = set
        }
        if last == nil { readSimpleColocation(element, id, score) }
    }

    private mutating func readSimpleColocation(_ element: XMLElement, _ id: String, _ score: Score) {
        guard let dependent = constraintResource(element["rsc"]), let primary = constraintResource(element["with-rsc"])
        else {
            shared.complain("Ignoring constraint \(id) because a resource does not exist")
            return
        }
        colocate(
            id, dependent, primary, score, attribute: element["node-attribute"], dependentRole: element["rsc-role"],
            primaryRole: element["with-rsc-role"], flags: influence(dependent, element["influence"]))
    }

    private func influence(_ dependent: ResourceIndex, _ text: String?) -> Colocation.Flags {
        let has = TextValue.boolean(text) ?? state.resources[dependent].flags.contains(.critical)
        return has ? [.explicit, .influence] : .explicit
    }

    // MARK: - Sets

    /// Adds the colocations within one resource set. With a positive score, each member is colocated with the previous
    /// member. With a negative score, each member is kept apart from all previous members.
    ///
    /// - Parameter outer: The constraint's score, which applies if the set has no score of its own.
    private mutating func readColocationSet(_ set: XMLElement, _ outer: Score, _ id: String, _ influenceText: String?) {
        var score = outer
        if let text = set["score"] {
            guard let value = TextValue.score(text, health: state.options.health) else { return }
            score = value
        }
        guard score != .zero, TextValue.boolean(set["sequential"]) != false else { return }
        let withPrevious = set["ordering"].map { $0.lowercased() == "group" } ?? true
        let setID = set.id ?? id
        let references = set.children("resource_ref")
        var previous: ResourceIndex?
        for reference in references {
            guard let resource = constraintResource(reference.id) else { return }
            let flags = influence(resource, influenceText)
            func add(_ dependent: ResourceIndex, _ primary: ResourceIndex) {
                colocate(
                    setID, dependent, primary, score, attribute: nil, dependentRole: set["role"],
                    primaryRole: set["role"], flags: flags)
            }
            if score > .zero {
                if let previous {
                    if withPrevious { add(resource, previous) } else { add(previous, resource) }
                }
            } else {
                // Stop at the member's own ID. A clone referenced by its primitive's ID never matches, so it is kept
                // apart from all members, including itself.
                for other in references.prefix(while: { $0.id != state.resources[resource].id }) {
                    if let primary = constraintResource(other.id) { add(resource, primary) }
                }
            }
            previous = resource
        }
    }

    /// Colocates the resource set `first` (the dependents) with `second` (the primaries). If `first` is sequential,
    /// only its first member is used; if `second` is sequential, only its last.
    private mutating func colocateSets(
        _ first: XMLElement, _ second: XMLElement, _ score: Score, _ id: String, _ influenceText: String?
    ) {
        guard score != .zero else { return }
        func isSequential(_ set: XMLElement) -> Bool { TextValue.boolean(set["sequential"]) ?? true }
        let firstReferences = first.children("resource_ref")
        let secondReferences = second.children("resource_ref")
        let dependents = isSequential(first) ? Array(firstReferences.prefix(1)) : firstReferences
        let primaries = isSequential(second) ? Array(secondReferences.suffix(1)) : secondReferences
        for dependentReference in dependents {
            guard let dependent = constraintResource(dependentReference.id) else {
                if isSequential(first) { return }
                continue
            }
            for primaryReference in primaries {
                guard let primary = constraintResource(primaryReference.id) else { continue }
                colocate(
                    id, dependent, primary, score, attribute: nil, dependentRole: first["role"],
                    primaryRole: second["role"], flags: influence(dependent, influenceText))
            }
        }
    }

    // MARK: - Adding

    mutating func colocate(
        _ id: String, _ dependent: ResourceIndex, _ primary: ResourceIndex, _ score: Score, attribute: String?,
        dependentRole: String?, primaryRole: String?, flags: Colocation.Flags
    ) {
        guard let dependentRole = constraintRole(dependentRole), let primaryRole = constraintRole(primaryRole) else {
            shared.complain("Ignoring colocation \(id) because of an invalid role")
            return
        }
        if score == .zero { return }
        add(
            Colocation(
                id: id, nodeAttribute: attribute ?? "#uname", score: score, dependent: dependent, primary: primary,
                dependentRole: dependentRole, primaryRole: primaryRole, flags: flags))
        if score.isMinusInfinite {
            orderAntiColocated(dependent, dependentRole, primary, primaryRole)
            orderAntiColocated(primary, primaryRole, dependent, dependentRole)
        }
    }

    /// Orders anti-colocated resources, so that one leaves a node before the other arrives.
    private mutating func orderAntiColocated(
        _ first: ResourceIndex, _ firstRole: Role, _ then: ResourceIndex, _ thenRole: Role
    ) {
        let leaving: [Task] =
            firstRole == .promoted ? [.demote] : firstRole == .unpromoted ? [.stop, .promote] : [.stop]
        let coming: [Task] =
            thenRole == .promoted ? [.promote] : thenRole == .unpromoted ? [.start, .demote] : [.start]
        for firstTask in leaving {
            for thenTask in coming { order(first, firstTask, then, thenTask, .ifRequiredOnSameNode) }
        }
    }
}
