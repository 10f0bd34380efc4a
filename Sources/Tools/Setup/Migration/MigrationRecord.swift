internal import Basics
internal import CIB
internal import XMLTree

/// What an interrupted migration cannot find out by looking at the nodes. Every node has a copy on disk until the
/// migration has ended.
struct MigrationRecord: Equatable {
    /// A node as it was before the migration.
    struct Node: Equatable {
        var id: String
        /// As in `MigrationNode.State`.
        var boot: String
        var wasEnabled: Bool
        /// The systemd units that stop together with the cluster stack, and must be started again.
        var companions: [String]
    }

    /// Increases with every write, so that the newest copy can be found.
    var serial = 0
    var origin: ClusterStack
    /// The value that `maintenance-mode` had before the migration, or `nil` if it was not set.
    var maintenanceMode: String?
    var nodes: [Node]
    /// The live CIB in maintenance mode. No daemon is stopped before every node has it.
    var cib: CIBDocument?

    var xml: XMLElement {
        var root = XMLElement("migration", ["serial": String(serial), "origin": origin.rawValue])
        root[StoredFormat.key] = String(StoredFormat.procedureRecord.version)
        root["maintenance-mode"] = maintenanceMode
        root.children = nodes.map { node in
            let companions = node.companions.joined(separator: " ")
            return XMLElement(
                "host",
                ["id": node.id, "boot": node.boot, "enabled": String(node.wasEnabled), "companions": companions])
        }
        if let cib { root.children.append(cib.root) }
        return root
    }
}

extension MigrationRecord {
    /// Returns `nil` if the text is not a complete record.
    init?(parsing text: String) {
        guard let root = try? XMLElement(parsing: text), let serial = UInt32(root["serial"] ?? ""),
            let origin = ClusterStack(rawValue: root["origin"] ?? "")
        else { return nil }
        let nodes = root.children("host").map { host in
            Node(
                id: host.id ?? "", boot: host["boot"] ?? "", wasEnabled: host["enabled"] == "true",
                companions: (host["companions"] ?? "").split(separator: " ").map(String.init))
        }
        self.init(serial: Int(serial), origin: origin, maintenanceMode: root["maintenance-mode"], nodes: nodes)
        do { cib = try root.child("cib").map { try CIBDocument($0) } } catch { return nil }
    }
}
