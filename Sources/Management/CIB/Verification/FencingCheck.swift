internal import ClusterTypes
internal import XMLTree

/// Says when nothing can be started because there is no way to make a failed node safe.
enum FencingCheck {
    static func problems(in configuration: XMLElement) -> [CIBProblem] {
        let options = configuration.child("crm_config")?.children("cluster_property_set").flatMap {
            $0.children("nvpair")
        }
        let enabled =
            options?.first { $0["name"] == "fencing-enabled" } ?? options?.first { $0["name"] == "stonith-enabled" }
        guard !["false", "no", "off", "n", "0"].contains(enabled?["value"]?.lowercased() ?? "true") else { return [] }
        var hasResource = false
        var hasDevice = false
        configuration.child("resources")?.forEachDescendant { element in
            guard element.name == "primitive" else { return }
            if element["class"] == "stonith" { hasDevice = true } else { hasResource = true }
        }
        guard hasResource, !hasDevice else { return [] }
        return [
            CIBProblem(
                .error,
                "there is no fence device, so nothing is started: crm fencing setup gives each node one. For a cluster without "
                    + "shared data set \(enabled?["name"] ?? "stonith-enabled")=false")
        ]
    }
}
