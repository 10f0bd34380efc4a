internal import XMLTree

extension AccessRules {
    /// Finds out whether the user may make of a document what a change made of it.
    ///
    /// What stays is judged by its own permission, what goes by that of the uppermost element that goes, what comes by that of every
    /// element, as the new document gives it. An element with nothing but an `id` may be added around one that the user may
    /// create, except among the access rules.
    ///
    /// - Parameter change: only how it was asked for, which decides whether a condition on a value, as in
    ///   `//nvpair[@value='Stopped']`, is about the value before or after. Where more than a value changes, both count.
    /// - Throws: `.forbidden`, with the element that may not be changed.
    func judge(_ change: CIBChange, from old: XMLElement, _ before: AccessTree, to new: XMLElement) throws(CIBFailure) {
        let raisesEpoch = change.operations.contains(.bump)
        guard old != new || raisesEpoch else { return }
        let comparison = DocumentComparison(
            user: subject.user, judgesResult: !change.operations.allSatisfy(\.mergesValues))
        if raisesEpoch { try comparison.permit(before, to: "change", old, near: nil) }
        try comparison.compare(old, before, new, try access(to: new), near: nil, isRule: false)
    }
}

extension CIBOperation {
    /// Whether the incumbent judges the edit by what was there before.
    fileprivate var mergesValues: Bool {
        switch self {
        case .create, .modify, .delete, .deleteMatching, .bump: true
        case .replace, .erase, .upgrade, .patch: false
        }
    }
}

private struct DocumentComparison {
    let user: String
    let judgesResult: Bool

    /// - Parameters:
    ///   - place: the nearest element around these that the user may read.
    ///   - isRule: whether these are in the section `acls`.
    func compare(
        _ old: XMLElement, _ oldAccess: AccessTree, _ new: XMLElement, _ newAccess: AccessTree, near place: XMLElement?,
        isRule: Bool
    ) throws(CIBFailure) {
        guard old != new else { return }
        let access = judgesResult ? newAccess : oldAccess
        if Set(old.attributes) != Set(new.attributes) || old.text != new.text {
            try permit(access, to: "change", new, near: place)
            // Of any setting one could otherwise make one that a rule such as `//nvpair[@name='target-role']` is for, and back.
            if old.meaning != new.meaning {
                for access in [oldAccess, newAccess] { try permit(access, to: "change", new, near: place) }
            }
        }
        if old.comments != new.comments { try permit(access, to: "change", new, near: place) }
        let place = oldAccess.level > .none ? old : place
        let isRule = isRule || old.isRuleSection
        var rest = Dictionary(grouping: old.children.indices.reversed()) { ElementKey(old.children[$0]) }
        var kept: [Int] = []
        for (child, childAccess) in zip(new.children, newAccess.children) {
            guard let index = rest[ElementKey(child)]?.popLast() else {
                try create(child, childAccess, near: place, isRule: isRule)
                continue
            }
            kept.append(index)
            try compare(
                old.children[index], oldAccess.children[index], child, childAccess, near: place, isRule: isRule)
        }
        for index in rest.values.joined().sorted() {
            try permit(oldAccess.children[index], to: "delete", old.children[index], near: place)
        }
        // The order of a group's members is that of their starts.
        if !zip(kept, kept.dropFirst()).allSatisfy(<) { try permit(access, to: "reorder what is in", new, near: place) }
    }

    private func create(
        _ element: XMLElement, _ access: AccessTree, near place: XMLElement?, isRule: Bool
    ) throws(CIBFailure) {
        // An empty element can have a meaning, as a `resource_ref` has. A container is justified by its children, which are checked next.
        let isContainer = element.isBare && !element.children.isEmpty
        if !isContainer || isRule { try permit(access, to: "create", element, near: place, isNew: true) }
        for (child, childAccess) in zip(element.children, access.children) {
            try create(child, childAccess, near: place, isRule: isRule || element.isRuleSection)
        }
    }

    func permit(
        _ access: AccessTree, to verb: String, _ element: XMLElement, near place: XMLElement?, isNew: Bool = false
    ) throws(CIBFailure) {
        if access.level == .write { return }
        // What the user may not read is not named to him, unless he named it himself.
        let what = isNew || access.level > .none ? element.title : "something that is not shown to this user"
        throw CIBFailure(
            .forbidden, "the access rules do not permit user \"\(user)\" to \(verb) \(what)", elementID: place?.id)
    }
}

extension XMLElement {
    /// What the element is, whatever value it has.
    fileprivate var meaning: Set<Attribute> { Set(attributes.filter { $0.name != "value" }) }

    fileprivate var isRuleSection: Bool { name == CIBSection.accessRules.rawValue }
}
