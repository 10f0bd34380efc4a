internal import Basics
package import XMLTree

// The precedence of attribute sets. Source: Pacemaker Explained, "Using Rules to Control Resource Options"; behavior of
// Pacemaker 3.0.
extension RuleEvaluator {
    /// Adds the name/value pairs from the attribute sets of `element` to `values`. A name that already has a value keeps
    /// it, and the value `#default` removes it.
    ///
    /// The set with the highest score is read first and, among sets with equal scores, the last one. Among cluster
    /// options, `cib-bootstrap-options` precedes all others. A set whose rule is not satisfied is ignored.
    ///
    /// - Parameter kind: The kind of set to read, such as `meta_attributes`.
    package mutating func collectPairs(
        _ element: XMLElement?, _ kind: String, _ context: RuleContext = RuleContext(),
        into values: inout [String: String]
    ) {
        collect(element, kind, context, into: &values) { _, value in value }
    }

    /// Like `collectPairs`, but `make` turns an `nvpair` element and its value into what is stored.
    package mutating func collect<Value>(
        _ element: XMLElement?, _ kind: String, _ context: RuleContext = RuleContext(),
        into values: inout [String: Value], make: (XMLElement, String) -> Value
    ) {
        for set in rankedSets(element, kind) where set.child("rule").map({ passes($0, context) }) ?? true {
            let pairs = set.children.first.flatMap { $0.name == "attributes" ? $0 : nil } ?? set
            for child in pairs.children where child.name == "nvpair" {
                let pair = references.resolve(child)
                guard let name = pair["name"], let value = pair["value"] else { continue }
                if value.lowercased() == "#default" {
                    values[name] = nil
                } else if values[name] == nil {
                    values[name] = make(pair, value)
                }
            }
        }
    }

    private func rankedSets(_ element: XMLElement?, _ kind: String) -> [XMLElement] {
        guard let element else { return [] }
        let first = kind == "cluster_property_set" ? "cib-bootstrap-options" : nil
        return element.children(kind).reversed().map(references.resolve).mergeSorted { left, right in
            if let first {
                if left.id == first { return -1 }
                if right.id == first { return 1 }
            }
            let (a, b) = (TextValue.score(left["score"]) ?? .zero, TextValue.score(right["score"]) ?? .zero)
            return a > b ? -1 : a < b ? 1 : 0
        }
    }

    /// Adds a resource's meta-attributes to `meta`. Each value comes from the first of these that sets it: the resource
    /// itself, its ancestors, `rsc_defaults`, and finally the effective meta-attributes of its parent.
    ///
    /// - Parameters:
    ///   - resource: The resource, with its template applied.
    ///   - ancestors: Its group, clone or bundle, nearest first.
    package mutating func collectMeta(
        of resource: XMLElement, ancestors: [XMLElement], defaults: XMLElement?, parentMeta: [String: String],
        into meta: inout [String: String]
    ) {
        for attribute in resource.attributes where meta[attribute.name] == nil {
            if attribute.value.lowercased() != "#default" { meta[attribute.name] = attribute.value }
        }
        var context = RuleContext()
        context.agent = resource["class"].map { ($0, resource["provider"], resource["type"] ?? "") }
        collectPairs(resource, "meta_attributes", context, into: &meta)
        var inherited: [String: String] = [:]
        for ancestor in ancestors { collectPairs(ancestor, "meta_attributes", context, into: &inherited) }
        for (name, value) in inherited where meta[name] == nil { meta[name] = value }
        collectPairs(defaults, "meta_attributes", context, into: &meta)
        for (name, value) in parentMeta where meta[name] == nil { meta[name] = value }
    }
}

extension References {
    /// Returns whether `element` has an attribute set of the given kind, such as `instance_attributes`, with a rule.
    package func usesRules(_ element: XMLElement, in kind: String) -> Bool {
        element.children.contains { $0.name == kind && resolve($0).child("rule") != nil }
    }
}

extension XMLElement {
    /// Returns this resource with the agent and the children of its template. The template's attribute sets come first,
    /// and the usual precedence decides between them and the resource's own.
    package func applying(template: XMLElement) -> XMLElement {
        var element = template
        element.name = name
        element["id"] = id
        element.children.append(contentsOf: children)
        return element
    }
}
