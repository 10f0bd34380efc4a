internal import APIMessages
internal import Basics
internal import CIBReading
package import CRMSyntax
package import ToolSupport
internal import XMLTree

/// A `node` element in the configuration.
package struct NodeElement {
    package var id: String
    package var name: String
    private var element: XMLElement

    init(_ element: XMLElement) {
        self.element = element
        id = element.id ?? ""
        name = element["uname"] ?? ""
    }

    /// Returns the values in the node's `instance_attributes` or `utilization`.
    package func values(in setName: String) -> [NameValue] { element.values(in: setName) }
}

/// Finds nodes by the names that commands are given, and reads their transient attributes.
package struct NodeLookup {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns the local node name: from the agent's environment, or from the daemon, or else the host name.
    package func localName() throws(CommandFailure) -> String {
        if let name = session.environment["OCF_RESKEY_CRM_meta_on_node"], !name.isEmpty { return name }
        return try session.connection().activity()?.node ?? session.facilities.hostName
    }

    /// Returns the node whose attributes a tool works on, given the value of its `--node` option.
    ///
    /// `localhost`, `auto` and no value mean the local node. For an agent with `container-attribute-target=host`, they
    /// mean the node that hosts its container.
    package func attributeTarget(_ given: String?) throws(CommandFailure) -> String {
        if let given, !["localhost", "auto"].contains(given.lowercased()) { return given }
        if session.environment["OCF_RESKEY_CRM_meta_container_attribute_target"]?.lowercased() == "host",
            let host = session.environment["OCF_RESKEY_CRM_meta_physical_host"]
        {
            return host
        }
        return try localName()
    }

    /// Returns the node given by `--node` or `--host-uname`, using the cluster's spelling if the node is known.
    package func option(_ arguments: Arguments) -> String? {
        (arguments.value("node") ?? arguments.value("host-uname")).map { name in
            NodeName(name).spelling(among: (try? [element(name).name]) ?? [])
        }
    }

    /// Returns the configured node with this name or ID.
    package func element(_ name: String) throws(CommandFailure) -> NodeElement {
        let nodes = try session.connection().query(xpath: "/cib/configuration/nodes/node").map(NodeElement.init)
        if let node = nodes.first(where: { NodeName(name).matches($0.name) }) ?? nodes.first(where: { $0.id == name }) {
            return node
        }
        let places = try session.connection().query(
            xpath: "/cib/configuration/resources | " + StatusPath.remoteNodes)
        if let name = remoteNodeNames(in: places).first(where: NodeName(name).matches) {
            return NodeElement(XMLElement("node", ["id": name, "type": "remote", "uname": name]))
        }
        throw CommandFailure(.noSuchObject, "Could not map name=\(name) to a UUID")
    }

    /// Returns the transient attributes of a node, or of all nodes in order if `node` is `nil`.
    package func transientAttributes(node: String?) throws(CommandFailure) -> [TransientAttribute] {
        try knownAttributes().filter { !$0.isRemoved && (node == nil || NodeName($0.node).matches(node)) }
    }

    /// Returns all transient attributes, including deleted ones.
    package func knownAttributes() throws(CommandFailure) -> [TransientAttribute] {
        try session.connection().transientAttributes().compactMap(RecordedNode.init).flatMap { node in
            node.listedAttributes.map {
                TransientAttribute(
                    node: node.name ?? "", name: $0.name, value: $0.value ?? "", id: $0.id, isRemoved: $0.value == nil,
                    isUtilization: $0.isUtilization)
            }
        }
    }
}

package struct TransientAttribute {
    package var node: String
    package var name: String
    package var value: String
    /// The nvpair ID, which exists only in a CIB file.
    package var id: String?
    package var isRemoved = false
    /// Whether this is a utilization attribute.
    package var isUtilization = false

    package init(
        node: String, name: String, value: String, id: String? = nil, isRemoved: Bool = false,
        isUtilization: Bool = false
    ) {
        self.node = node
        self.name = name
        self.value = value
        self.id = id
        self.isRemoved = isRemoved
        self.isUtilization = isUtilization
    }
}
