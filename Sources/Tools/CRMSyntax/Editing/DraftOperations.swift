package import CIB
internal import XMLTree

/// The CIB operations that apply a draft's changes to the cluster.
package struct DraftPlan: Sendable, Equatable {
    package var operations: [CIBOperation]
    /// Whether the configuration must be unchanged since the draft was read, as when whole sections are replaced.
    package var needsSameVersion: Bool
}

extension ConfigurationDraft {
    /// The smallest set of edits, which preserves concurrent changes to other objects.
    package var plan: DraftPlan { plan(editLimit: .max) }

    /// A plan that replaces a section if it would need more than `editLimit` edits.
    package func plan(editLimit: Int) -> DraftPlan {
        var plan = DraftPlan(operations: [], needsSameVersion: false)
        // A user whose ACLs hide the version cannot name it in a request.
        plan.needsSameVersion = replaysSavedState && isChanged && base.root["epoch"] != nil
        let old = base.configuration
        for section in configuration.children {
            guard let before = old.child(section.name) else {
                plan.operations.append(.create(section, in: .section(.configuration)))
                continue
            }
            guard before != section else { continue }
            if let edits = Self.edits(from: before, to: section), edits.count <= editLimit {
                plan.operations += edits
            } else {
                plan.operations.append(.replace(section, in: .section(.configuration)))
                plan.needsSameVersion = true
            }
        }
        for section in old.children where configuration.child(section.name) == nil {
            plan.operations.append(.delete(XMLElement(section.name), in: .section(.configuration)))
        }
        return plan
    }

    /// Returns `nil` if the section must be replaced as a whole.
    private static func edits(from old: XMLElement, to new: XMLElement) -> [CIBOperation]? {
        let keys = { (element: XMLElement) in element.children.map { $0.name + " " + ($0.id ?? "") } }
        let (oldKeys, newKeys) = (keys(old), keys(new))
        let oldSet = Set(oldKeys)
        let newSet = Set(newKeys)
        let hasIDs = (old.children + new.children).allSatisfy { $0.id != nil }
        let staying = oldKeys.filter(newSet.contains)
        // Per-object edits work only if appending the new objects gives the right order, and if IDs are unique.
        let isAppended = newKeys == staying + newKeys.filter { !oldSet.contains($0) }
        guard let section = CIBSection(rawValue: new.name), hasIDs, isAppended, oldSet.count == oldKeys.count,
            old.comments == new.comments
        else { return nil }
        var operations: [CIBOperation] = []
        for child in old.children where !newSet.contains(child.name + " " + (child.id ?? "")) {
            operations.append(.delete(XMLElement(child.name, ["id": child.id]), in: .section(section)))
        }
        let present = Dictionary(zip(oldKeys, old.children)) { first, _ in first }
        for (key, child) in zip(newKeys, new.children) {
            let before = present[key]
            if let before, before != child {
                operations += child.edits(from: before, in: section) ?? [.replace(child, in: .section(section))]
            }
            if before == nil { operations.append(.create(child, in: .section(section))) }
        }
        return operations
    }
}
