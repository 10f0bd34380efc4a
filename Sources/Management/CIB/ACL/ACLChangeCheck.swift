internal import XMLTree

extension ACLPermissions {
    /// Checks that the user's ACLs permit the change from the CIB `old` to the CIB `new`.
    ///
    /// The user needs write access to:
    ///
    /// - every modified element;
    /// - the topmost element of every deleted subtree;
    /// - every created element, as evaluated in the new CIB. Outside the `acls` section, a container that has only an
    ///   `id` is exempt if the user may create its children.
    ///
    /// An ACL can depend on a value, as `//nvpair[@value='Stopped']` does, so access may differ between the two CIBs.
    /// For a modified element, the kind of edit decides which CIB counts (see `usesOldPermissions`). If an attribute
    /// other than `value` changes, both CIBs must grant access.
    ///
    /// - Parameters:
    ///   - change: The requested edits.
    ///   - before: The user's access to `old`.
    /// - Throws: `.forbidden`, naming the element that the user may not change.
    func check(_ change: CIBChange, from old: XMLElement, _ before: AccessTree, to new: XMLElement) throws(CIBFailure) {
        let raisesEpoch = change.operations.contains(.bump)
        guard old != new || raisesEpoch else { return }
        let comparison = CIBComparison(
            user: subject.user, checksResult: !change.operations.allSatisfy(\.usesOldPermissions))
        if raisesEpoch { try comparison.permit(before, to: "change", old, near: nil) }
        try comparison.compare(old, before, new, try access(to: new), near: nil, isInACLs: false)
    }
}

extension CIBOperation {
    /// Whether this edit is checked against the access that the user had before the change, rather than after it. This
    /// follows Pacemaker.
    fileprivate var usesOldPermissions: Bool {
        switch self {
        case .create, .modify, .delete, .deleteMatching, .bump: true
        case .replace, .erase, .upgrade, .patch: false
        }
    }
}

private struct CIBComparison {
    let user: String
    let checksResult: Bool

    /// Checks every difference between two versions of an element and its descendants against the user's access.
    ///
    /// - Parameters:
    ///   - place: The nearest ancestor that the user may read, for the error message.
    ///   - isRule: Whether the elements are in the `acls` section.
    func compare(
        _ old: XMLElement, _ oldAccess: AccessTree, _ new: XMLElement, _ newAccess: AccessTree, near place: XMLElement?,
        isInACLs: Bool
    ) throws(CIBFailure) {
        guard old != new else { return }
        let access = checksResult ? newAccess : oldAccess
        if Set(old.attributes) != Set(new.attributes) || old.text != new.text {
            try permit(access, to: "change", new, near: place)
            // Otherwise a user could rename any nvpair so that it matches a permission like
            // `//nvpair[@name='target-role']`, or stops matching it.
            if old.identifyingAttributes != new.identifyingAttributes {
                for access in [oldAccess, newAccess] { try permit(access, to: "change", new, near: place) }
            }
        }
        if old.comments != new.comments { try permit(access, to: "change", new, near: place) }
        let place = oldAccess.level > .none ? old : place
        let isInACLs = isInACLs || old.isACLSection
        var rest = Dictionary(grouping: old.children.indices.reversed()) { ElementKey(old.children[$0]) }
        var kept: [Int] = []
        for (child, childAccess) in zip(new.children, newAccess.children) {
            guard let index = rest[ElementKey(child)]?.popLast() else {
                try create(child, childAccess, near: place, isInACLs: isInACLs)
                continue
            }
            kept.append(index)
            try compare(
                old.children[index], oldAccess.children[index], child, childAccess, near: place, isInACLs: isInACLs)
        }
        for index in rest.values.joined().sorted() {
            try permit(oldAccess.children[index], to: "delete", old.children[index], near: place)
        }
        // Order matters, because group members start in the order they are listed.
        if !zip(kept, kept.dropFirst()).allSatisfy(<) {
            try permit(access, to: "reorder the children of", new, near: place)
        }
    }

    private func create(
        _ element: XMLElement, _ access: AccessTree, near place: XMLElement?, isInACLs: Bool
    ) throws(CIBFailure) {
        // An empty element such as a `resource_ref` can be meaningful. A container needs no permission itself, because
        // its children are checked next.
        let isContainer = element.isBare && !element.children.isEmpty
        if !isContainer || isInACLs { try permit(access, to: "create", element, near: place, isNew: true) }
        for (child, childAccess) in zip(element.children, access.children) {
            try create(child, childAccess, near: place, isInACLs: isInACLs || element.isACLSection)
        }
    }

    func permit(
        _ access: AccessTree, to verb: String, _ element: XMLElement, near place: XMLElement?, isNew: Bool = false
    ) throws(CIBFailure) {
        if access.level == .write { return }
        // Do not name an unreadable element, unless it came from the user's own request.
        let what = isNew || access.level > .none ? element.title : "an element that is hidden from this user"
        throw CIBFailure(
            .forbidden, "the ACLs do not permit user \"\(user)\" to \(verb) \(what)", elementID: place?.id)
    }
}

extension XMLElement {
    /// The attributes that identify the element, which are all except `value`.
    fileprivate var identifyingAttributes: Set<Attribute> { Set(attributes.filter { $0.name != "value" }) }

    fileprivate var isACLSection: Bool { name == CIBSection.accessRules.rawValue }
}
