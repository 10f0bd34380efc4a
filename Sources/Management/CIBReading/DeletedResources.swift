internal import Agents
package import XMLTree

/// What is needed to stop deleted resources as they were defined: the settings of their stops and demotions, and their
/// order. The parameters are not here, because they may be secret; each node's inventory has them.
///
/// Every member learns this from the change of its own CIB, keeps it in its journal, and tells the others after a
/// membership change. The scheduler gets it as one of the `ControllerFacts`.
///
/// - Source: docs/development/joining.md, "Deleted resources".
package struct DeletedResources: Sendable, Equatable {
    package static let elementName = "deleted_resources"

    /// The `operations` element of each primitive, with templates and defaults applied.
    private var definitions: [String: XMLElement] = [:]
    package private(set) var order = StopOrder()

    package init() {}

    /// Reads what `element` has written. Anything malformed is ignored.
    package init(_ element: XMLElement) {
        for operations in element.children("operations") { definitions[operations.id ?? ""] = operations }
        order = StopOrder(element.children("order"))
    }

    /// Reads what `write` has put into a CIB.
    package init(in cib: XMLElement) {
        self = cib.child("status")?.child(Self.elementName).map { DeletedResources($0) } ?? DeletedResources()
    }

    package var element: XMLElement {
        XMLElement(Self.elementName, children: definitions.sorted { $0.key < $1.key }.map(\.value) + order.elements)
    }

    package func write(to cib: inout XMLElement) {
        cib.withChild("status") { $0.children.insert(element, at: 0) }
    }

    package var isEmpty: Bool { definitions.isEmpty }

    /// Returns a deleted primitive's `operations` element, which has only its stop and its demotion.
    package func operations(of primitive: String) -> XMLElement? { definitions[primitive] }

    /// Follows a change of the configuration.
    package mutating func resourcesChanged(
        from former: ConfigurationReader, to present: ConfigurationReader, isConfigured: (String) -> Bool
    ) {
        rememberDeleted(from: former, isConfigured: isConfigured)
        rememberFormerAgents(from: former, to: present)
    }

    /// Remembers the primitives of a former configuration that are no longer configured, and forgets those that are back.
    private mutating func rememberDeleted(from former: ConfigurationReader, isConfigured: (String) -> Bool) {
        forget(where: isConfigured)
        let gone = former.primitives { !isConfigured($0.id ?? "") }
        if gone.isEmpty { return }
        for primitive in gone { remember(primitive, as: primitive.id, in: former) }
        order.formUnion(StopOrder(configuration: former.configuration).part(concerning: gone.map(\.id)))
    }

    /// Remembers the primitives that have kept their IDs but have got other agents, each under its `name(of:)`.
    private mutating func rememberFormerAgents(from former: ConfigurationReader, to present: ConfigurationReader) {
        var agents: [String: [String?]] = [:]
        func agent(_ element: XMLElement) -> [String?] { [element["class"], element["provider"], element["type"]] }
        _ = present.primitives { element in
            agents[element.id ?? ""] = agent(element)
            if !definitions.isEmpty { definitions[Self.name(of: element)] = nil }
            return false
        }
        for primitive in former.primitives(where: { agents[$0.id ?? "", default: agent($0)] != agent($0) }) {
            remember(primitive, as: Self.name(of: primitive.element), in: former)
        }
    }

    /// Returns the name for the definition that a `primitive` or `lrm_resource` has with its agent. No ID looks like it.
    package static func name(of element: XMLElement) -> String {
        [element["class"], element["provider"], element["type"], element.id.map(baseName)].map { $0 ?? "" }.joined(
            separator: " ")
    }

    private mutating func remember(_ primitive: ConfiguredPrimitive, as name: String, in former: ConfigurationReader) {
        let operations = ["demote", "stop"].map { former.operation($0, of: primitive) }
        definitions[name] = XMLElement("operations", ["id": name], children: operations)
    }

    /// Adds what another member remembers. This node's own definitions are kept.
    package mutating func merge(_ other: DeletedResources) {
        definitions.merge(other.definitions) { own, _ in own }
        order.formUnion(other.order)
    }

    package mutating func forget(where isObsolete: (String) -> Bool) {
        let obsolete = definitions.keys.filter(isObsolete)
        if obsolete.isEmpty { return }
        for id in obsolete { definitions[id] = nil }
        order = order.part(concerning: definitions.keys)
    }
}

extension ConfigurationReader {
    /// Returns an `op` element with the timeout and `on-fail` that are in effect for an operation that does not recur.
    fileprivate func operation(_ name: String, of primitive: ConfiguredPrimitive) -> XMLElement {
        let element = primitive.element
        let definition = element.child("operations")?.children.first { $0["name"] == name }
        var (context, evaluator, meta) = (RuleContext(), evaluator, [String: String]())
        context.agent = (element["class"] ?? "", element["provider"], element["type"] ?? "")
        context.operationName = name
        evaluator.collectPairs(definition, "meta_attributes", context, into: &meta)
        evaluator.collectPairs(configuration.child("op_defaults"), "meta_attributes", context, into: &meta)
        return XMLElement(
            "op",
            [
                "id": "\(primitive.id)-\(name)", "name": name, "interval": "0",
                "timeout": definition?["timeout"] ?? meta["timeout"],
                "on-fail": definition?["on-fail"] ?? meta["on-fail"],
            ])
    }
}
