package import Agents
package import Basics
package import XMLTree

/// A primitive resource as the configuration defines it. A clone's primitive appears once, without an instance number.
package struct ConfiguredPrimitive: Sendable {
    package let id: String
    /// The `primitive` element, with its template applied.
    package let element: XMLElement
    /// Its group, clone or bundle, nearest first.
    package let ancestors: [XMLElement]
    /// The meta-attributes in effect, including inherited ones and defaults.
    package let meta: [String: String]
    let template: String?

    /// Whether it can have several instances, because it is part of a clone or a bundle.
    package var isCloned: Bool { ancestors.contains { $0.name != "group" } }

    /// Whether its `target-role` is `Stopped`.
    package var isDisabled: Bool { meta["target-role"]?.lowercased() == "stopped" }

    /// Whether its own settings let the cluster start and stop it. Nodes and the cluster can be in maintenance mode too.
    package var isManaged: Bool {
        let setting = meta["is-managed"] ?? "default"
        return (setting.lowercased() == "default" || TextValue.isTrue(setting))
            && !TextValue.isTrue(meta["maintenance"])
    }
}

/// Resolves the options, node attributes, parameters and meta-attributes of a CIB at a fixed time: references,
/// templates, inheritance, defaults, scores and rules. The scheduler is built on the same `RuleEvaluator`.
///
/// Nothing is cached, and each question costs time in proportion to the part of the configuration that it concerns. Any
/// XML is accepted, and what is malformed is ignored.
package struct ConfigurationReader: Sendable {
    /// The `configuration` element.
    package let configuration: XMLElement
    private let status: XMLElement?
    private let controller: String?
    private let clock: CivilClock?
    let references: References

    /// - Parameters:
    ///   - cib: The `cib` element, for transient node attributes and the DC. Its own configuration is not read.
    ///   - clock: The time for rules. Without one, every condition on the date is false.
    ///   - isExpanded: Whether every `id-ref` has been replaced already, which saves the search for them.
    package init(
        _ configuration: XMLElement, in cib: XMLElement? = nil, clock: CivilClock? = nil, isExpanded: Bool = false
    ) {
        self.configuration = configuration
        self.clock = clock
        (status, controller) = (cib?.child("status"), cib?["dc-uuid"])
        references = References(isExpanded ? XMLElement("configuration") : configuration)
    }

    package var evaluator: RuleEvaluator { RuleEvaluator(clock: clock, references: references) }

    /// Returns whether a rule is satisfied for a node with these attributes, or for none.
    package func passes(_ rule: XMLElement, nodeAttributes: [String: String]? = nil) -> Bool {
        var evaluator = evaluator
        return evaluator.passes(rule, RuleContext(nodeAttributes: nodeAttributes))
    }

    /// Returns the values in effect in the attribute sets of an element that inherits nothing, such as an alert.
    package func values(of element: XMLElement?, in kind: String) -> [String: String] {
        var (evaluator, values) = (evaluator, [String: String]())
        evaluator.collectPairs(element, kind, into: &values)
        return values
    }

    // MARK: - Options and nodes

    /// The cluster options that are set, by the names under which they are set.
    package var options: [String: String] { values(of: configuration.child("crm_config"), in: "cluster_property_set") }

    /// Returns the value of a cluster option under any of its names, or `nil` if it is not set.
    package func option(_ name: String) -> String? {
        let options = options
        return (OptionTable.cluster[name]?.names ?? [name]).lazy.compactMap { options[$0] }.first
    }

    /// Whether fencing is enabled, as it is by default.
    package var isFencingEnabled: Bool { TextValue.boolean(option("fencing-enabled")) ?? true }

    /// The `node` elements.
    package var nodes: [XMLElement] { configuration.child("nodes")?.children("node") ?? [] }

    /// Returns what rules see of a node: its transient and permanent attributes, and built-in ones such as `#uname`.
    package func attributes(ofNode name: String) -> [String: String] {
        let node = nodes.first { NodeName(name).matches($0["uname"]) }
        let id = node?.id ?? name
        let cluster = options["cluster-name"]
        let state = status?.children.first { $0.isKind(.node) && $0.id == id }.flatMap(RecordedNode.init)
        var attributes = [
            "#uname": node?["uname"] ?? name, "#id": id, "#is_dc": String(controller == id),
            "#kind": node?["type"]?.lowercased() == "remote" || state?.isRemote == true ? "remote" : "cluster",
        ]
        attributes["#cluster-name"] = cluster
        attributes.merge(values(of: node, in: "instance_attributes")) { builtIn, _ in builtIn }
        attributes["#site-name"] = attributes["#site-name"] ?? attributes["site-name"] ?? cluster
        return attributes.merging(values(of: state?.attributes.element(), in: "instance_attributes")) { $1 }
    }

    /// The words of the cluster option `acknowledged-risks`.
    package var acknowledgedRisks: [String] {
        option("acknowledged-risks")?.split(separator: " ").map(String.init) ?? []
    }

    /// Whether the node or the whole cluster is in maintenance mode.
    package func isInMaintenance(node: String) -> Bool {
        TextValue.isTrue(option("maintenance-mode")) || TextValue.isTrue(attributes(ofNode: node)["maintenance"])
    }

    // MARK: - Resources

    /// Returns primitives in configuration order. One whose template does not exist is left out.
    ///
    /// - Parameter isWanted: Selects primitives by their element, with its template applied.
    package func primitives(where isWanted: (XMLElement) -> Bool = { _ in true }) -> [ConfiguredPrimitive] {
        guard let section = configuration.child("resources") else { return [] }
        let templates = Dictionary(section.children("template").map { ($0.id ?? "", $0) }) { first, _ in first }
        var found: [ConfiguredPrimitive] = []
        func visit(_ resource: XMLElement, _ ancestors: [XMLElement]) {
            // A group in a clone is the deepest nesting that the schema allows.
            if ["group", "clone", "master", "bundle"].contains(resource.name), ancestors.count < 2 {
                for member in resource.children { visit(member, [resource] + ancestors) }
            }
            guard resource.name == "primitive", let id = resource.id else { return }
            var element = resource
            if let name = resource["template"] {
                guard let template = templates[name] else { return }
                element = resource.applying(template: template)
            }
            guard isWanted(element) else { return }
            found.append(
                ConfiguredPrimitive(
                    id: id, element: element, ancestors: ancestors, meta: meta(of: element, ancestors: ancestors),
                    template: resource["template"]))
        }
        for resource in section.children { visit(resource, []) }
        return found
    }

    /// Returns the meta-attributes in effect for a resource, whose template must have been applied.
    func meta(of resource: XMLElement, ancestors: [XMLElement]) -> [String: String] {
        let parentMeta = ancestors.first.map { self.meta(of: $0, ancestors: Array(ancestors.dropFirst())) } ?? [:]
        var (evaluator, meta) = (evaluator, [String: String]())
        evaluator.collectMeta(
            of: resource, ancestors: ancestors, defaults: configuration.child("rsc_defaults"), parentMeta: parentMeta,
            into: &meta)
        return meta
    }

    /// Returns the promotable clone that contains a primitive, with the meta-attributes in effect for that clone.
    package func promotableClone(of primitive: ConfiguredPrimitive) -> (id: String, meta: [String: String])? {
        guard let clone = primitive.ancestors.last, let id = clone.id else { return nil }
        let meta = meta(of: clone, ancestors: [])
        return clone.name == "master" || clone.name == "clone" && TextValue.isTrue(meta["promotable"])
            ? (id, meta) : nil
    }

    /// Returns a primitive's health check. It is not inherited, because the other members of a group would wait for it.
    package func healthCheck(of primitive: ConfiguredPrimitive) -> HealthCheck? {
        guard let target = values(of: primitive.element, in: "meta_attributes")["health-check"],
            primitive.element["class"] != "stonith", primitive.ancestors.last?.name != "bundle"
        else { return nil }
        return HealthCheck(meta: primitive.meta.merging(["health-check": target]) { _, own in own })
    }

    /// Whether a primitive's parameters can differ between nodes or times.
    package func usesRules(_ primitive: ConfiguredPrimitive) -> Bool {
        ([primitive.element] + primitive.ancestors).contains { references.usesRules($0, in: "instance_attributes") }
    }

    /// Returns a primitive's agent parameters, including inherited ones, in order of precedence.
    ///
    /// - Parameter node: The node for which to evaluate rules, or `nil` for none.
    package func parameters(of primitive: ConfiguredPrimitive, on node: String? = nil) -> [XMLElement.Attribute] {
        parameters(of: [primitive.element] + primitive.ancestors, node.map(attributes(ofNode:)))
    }

    func parameters(of lineage: [XMLElement], _ nodeAttributes: [String: String]?) -> [XMLElement.Attribute] {
        var (evaluator, values, count) = (evaluator, [String: (place: Int, value: String)](), 0)
        for element in lineage {
            evaluator.collect(
                element, "instance_attributes", RuleContext(nodeAttributes: nodeAttributes), into: &values
            ) {
                count += 1
                return (count, $1)
            }
        }
        return values.sorted { $0.value.place < $1.value.place }.map { XMLElement.Attribute($0.key, $0.value.value) }
    }
}
