internal import Agents
internal import CIB
internal import CIBReading
internal import ClusterSession
internal import CommandLineSupport
internal import SystemAccess
internal import XMLTree

/// The configuration and the running resources, as they apply to this node.
struct NodeView {
    let name: String
    let reader: ConfigurationReader
    /// The IDs of the primitives that may be running here.
    let active: Set<String>
    /// The names in this node's history by primitive. Those of a globally unique clone have an instance number.
    let instances: [String: [String]]

    /// - Parameter additions: Resources to treat as if they were configured.
    init(_ session: Session, adding additions: [XMLElement] = []) throws(CommandFailure) {
        let (root, name) = (try session.connection().root(), try session.localNodeName())
        var configuration = root.child("configuration") ?? XMLElement("configuration")
        configuration.withChild("resources") { $0.children += additions }
        self.name = name
        reader = ConfigurationReader(configuration, in: root)
        let state = root.child("status")?.children.first { $0["uname"] == name }
        active = Set(RecordedResource.active(in: state).map { baseName($0.id) })
        let recorded = state?.child("lrm")?.child("lrm_resources")?.children.compactMap(\.id) ?? []
        instances = Dictionary(grouping: recorded) { baseName($0) }
    }

    func parameters(of primitive: ConfiguredPrimitive) -> [String: String] {
        let pairs = reader.parameters(of: primitive, on: reader.usesRules(primitive) ? name : nil)
        return Dictionary(pairs.filter { !$0.value.isEmpty }.map { ($0.name, $0.value) }) { $1 }
    }
}

extension ConfigurationReader {
    /// Returns the paths in a primitive's own `required-files`.
    func requiredFiles(of primitive: ConfiguredPrimitive) -> [String] {
        guard primitive.meta["required-files"] != nil else { return [] }
        let paths = values(of: primitive.element, in: "meta_attributes")["required-files"]?.split(separator: " ") ?? []
        return paths.filter { $0.hasPrefix("/") }.map { normalizedPath(String($0)) }
    }
}

/// Returns whether a path is a directory or lies below it.
func isPath(_ path: String, within directory: String) -> Bool {
    path.split(separator: "/").starts(with: directory.split(separator: "/"))
}
