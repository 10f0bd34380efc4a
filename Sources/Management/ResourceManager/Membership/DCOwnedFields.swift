import Basics
import CIB
import XMLTree

/// The parts of the CIB that the DC always keeps correct: `have-quorum` and `dc-uuid` on the root element, and the
/// cluster properties that identify the cluster software.
enum DCOwnedFields {
    /// The value of `dc-version`.
    static let version = "\(lockstepVersion)-lockstep"

    static func corrections(in cluster: ClusterView) -> [ComponentEffect] {
        // The scheduler need not wait for the properties: changing them triggers a new transition.
        [.change(rootCorrections(in: cluster), for: .controller), .change(propertyCorrections(in: cluster))]
    }

    private static func rootCorrections(in cluster: ClusterView) -> [CIBOperation] {
        let quorum = cluster.isQuorate ? "1" : "0"
        let controller = String(cluster.settings.node.rawValue)
        if cluster.document.root["have-quorum"] == quorum, cluster.document.root["dc-uuid"] == controller { return [] }
        return [.modify(XMLElement("cib", ["have-quorum": quorum, "dc-uuid": controller]))]
    }

    private static func propertyCorrections(in cluster: ClusterView) -> [CIBOperation] {
        let set = cluster.document.section(.clusterOptions)?.children.first { $0.id == "cib-bootstrap-options" }
        func current(_ name: String) -> String? { set?.children.first { $0["name"] == name }?["value"] }
        var wanted = [
            ("have-watchdog", cluster.settings.watchdog == nil ? "false" : "true"), ("dc-version", version),
            ("cluster-infrastructure", "corosync"),
        ]
        if let name = cluster.settings.clusterName, current("cluster-name") == nil {
            wanted.append(("cluster-name", name))
        }
        let pairs = wanted.filter { name, value in current(name) != value }.map { name, value in
            XMLElement("nvpair", ["id": "cib-bootstrap-options-\(name)", "name": name, "value": value])
        }
        if pairs.isEmpty { return [] }
        let properties = XMLElement("cluster_property_set", ["id": "cib-bootstrap-options"], children: pairs)
        return [.modify(properties, in: .section(.clusterOptions), allowsCreation: true)]
    }
}
