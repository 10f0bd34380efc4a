internal import Basics
internal import ToolSupport
package import XMLTree

/// Repeats a change on a part of the CIB that has been changed by others since, and keeps their changes.
///
/// The unit of merging is one setting: an nvpair, an XML attribute, or the place of a resource. A resource keeps its
/// identity when it moves into or out of a group or clone.
package struct ThreeWayMerge {
    /// The merged element. Where there is a conflict, it has the present value.
    package private(set) var result: XMLElement
    /// The later changes that contradict the repeated one, such as "priority of web was changed". They contain no
    /// values, which may be secret.
    package private(set) var conflicts: [String] = []

    /// Applies the difference between `base` and `wanted` to `present`, which also descends from `base`.
    package init(from base: XMLElement, to wanted: XMLElement, onto present: XMLElement) {
        result = present == base ? wanted : present
        guard present != base, wanted != base else { return }
        let versions = Versions(base: base, wanted: wanted, present: present).map(FlatForm.flatten)
        var form = FlatForm(merge(versions, in: nil))
        result = form.nest() ?? present
        conflicts = (conflicts + form.misplaced.map { "\($0) was moved or deleted" }).uniqued
    }

    /// Merges an element that may be missing from some versions. Returns `nil` if it is missing from the result.
    ///
    /// - Parameter owner: The name of the closest enclosing object, for messages.
    private mutating func merge(optional versions: Versions<XMLElement?>, in owner: String?) -> XMLElement? {
        let (base, wanted, present) = (versions.base, versions.wanted, versions.present)
        if wanted == base { return present }
        if present == base { return wanted }
        guard let element = present ?? wanted else { return nil }
        if let base, let wanted, let present {
            return merge(Versions(base: base, wanted: wanted, present: present), in: owner)
        }
        if versions.all.allSatisfy({ $0?.isPlainContainer ?? true }) {
            let empty = XMLElement(element.name, ["id": (base ?? element).id])
            let merged = merge(versions.map { $0 ?? empty }, in: owner)
            return merged.children.isEmpty && base != nil ? nil : merged
        }
        let meanings = versions.map { $0?.essence }
        if meanings.present == meanings.base { return wanted }
        if meanings.wanted != meanings.base, meanings.wanted != meanings.present {
            let event = present == nil ? "deleted" : base == nil && element.name != "nvpair" ? "created" : "changed"
            conflicts.append("\(element.label(in: owner)) was \(event)")
        }
        return present
    }

    private mutating func merge(_ versions: Versions<XMLElement>, in owner: String?) -> XMLElement {
        var merged = versions.present
        let label = merged.label(in: owner)
        let isPair = merged.name == "nvpair"
        for name in (versions.base.attributes + versions.wanted.attributes).map(\.name).uniqued {
            let values = versions.map { $0[name] }
            if values.present == values.base {
                merged[name] = values.wanted
            } else if values.isContested, name != "id" {
                conflicts.append(isPair ? "\(label) was changed" : "\(name) of \(label) was changed")
            }
        }
        let texts = versions.map(\.text)
        if texts.present == texts.base { merged.text = texts.wanted }
        if texts.isContested { conflicts.append("the text of \(label) was changed") }

        let inner = merged.id == nil || merged.isAttributeSet ? owner : label
        merged.children = mergeChildren(versions, in: inner)
        let counts = [merged, versions.wanted, versions.present].map(\.settingCounts)
        for (setting, count) in counts[0].sorted(by: { $0.key.lexicographicallyPrecedes($1.key) })
        where count > max(1, counts[1][setting] ?? 0, counts[2][setting] ?? 0) {
            conflicts.append("\(setting[1])\(inner.map { " of \($0)" } ?? "") was changed")
        }
        return merged
    }

    private mutating func mergeChildren(_ parents: Versions<XMLElement>, in owner: String?) -> [XMLElement] {
        // Tools choose different IDs for the same set, so an element's only set of a kind is matched without its ID.
        let distinguished = Set(parents.all.flatMap(\.kindsThatNeedIDs))
        let lists = parents.map { KeyedChildren(of: $0, matchingByID: distinguished) }
        var kept: [KeyedChildren.Key: XMLElement] = [:]
        for key in (lists.present.keys + lists.wanted.keys).uniqued {
            kept[key] = merge(optional: lists.map { $0.elements[key] }, in: owner)
        }
        let orders = lists.map { $0.keys.filter { kept[$0] != nil } }
        if ["group", "resource_set", "rsc_order", "rsc_colocation"].contains(parents.present.name),
            orders.map({ $0.filter { kept[$0]?.isOrderedMember == true } }).isAmbiguous
        {
            conflicts.append("the order in \(owner ?? parents.present.name) was changed")
        }
        return orders.merged.compactMap { kept[$0] }
    }
}

/// The children of an element, with the keys that identify them in all versions.
private struct KeyedChildren {
    struct Key: Hashable {
        var name: String
        var identity: String?
        /// Distinguishes siblings that have nothing else to tell them apart.
        var occurrence = 0
    }

    private(set) var keys: [Key] = []
    private(set) var elements: [Key: XMLElement] = [:]

    /// - Parameter distinguished: The kinds of attribute sets whose IDs are part of their keys.
    init(of parent: XMLElement, matchingByID distinguished: Set<String>) {
        for child in parent.children {
            var key = Key(name: child.name, identity: child.id ?? child["id-ref"])
            if child.name == "nvpair", let name = child["name"] { key.identity = name }
            if child.name == FlatForm.comment { key.identity = child.text }
            if child.isAttributeSet, !distinguished.contains(child.name) { key.identity = nil }
            while elements[key] != nil { key.occurrence += 1 }
            keys.append(key)
            elements[key] = child
        }
    }
}

extension XMLElement {
    fileprivate var isAttributeSet: Bool {
        ["meta_attributes", "instance_attributes", "utilization", "cluster_property_set"].contains(name)
    }

    /// Whether the element only holds others, so that being empty means the same as being absent.
    fileprivate var isPlainContainer: Bool {
        let lists = ["operations", "rsc_defaults", "op_defaults", "fencing-topology", "acls", "tags", "alerts"]
        return (isAttributeSet || lists.contains(name)) && attributes.allSatisfy { $0.name == "id" }
            && child("rule") == nil
    }

    fileprivate var isOrderedMember: Bool { [FlatForm.member, "resource_ref", "resource_set"].contains(name) }

    /// The kinds of attribute sets among the children that are repeated, or have a score, rule or reference.
    fileprivate var kindsThatNeedIDs: [String] {
        var seen: Set<String> = []
        return children.filter { $0.isAttributeSet && (!seen.insert($0.name).inserted || !$0.isPlainContainer) }
            .map(\.name)
    }

    /// The element without the details in which equivalent versions differ.
    fileprivate var essence: XMLElement {
        var copy = self
        if name == "nvpair" || isPlainContainer { copy["id"] = nil }
        copy.attributes.sort { $0.name < $1.name }
        copy.children = children.map(\.essence).filter { !$0.isPlainContainer || !$0.children.isEmpty }
        return copy
    }

    /// How often each setting or operation occurs in the containers among the children. A key begins with the kind of
    /// container and the name. A second occurrence would hide the first, or be hidden by it.
    fileprivate var settingCounts: [[String]: Int] {
        var counts: [[String]: Int] = [:]
        for container in children where container.isAttributeSet || container.name == "operations" {
            for entry in container.children where container.child("rule") == nil {
                guard var name = entry["name"] else { continue }
                if container.name == "cluster_property_set" { name = OptionTable.cluster[name]?.names.first ?? name }
                counts[[container.name, name, entry["interval"] ?? "", entry["role"] ?? ""], default: 0] += 1
            }
        }
        return counts
    }

    /// The name of the element in messages.
    fileprivate func label(in owner: String?) -> String {
        if name != "nvpair", let known = self["uname"] ?? id { return known }
        return (self["name"] ?? name) + (owner.map { " of \($0)" } ?? "")
    }
}
