internal import ClusterTypes
internal import XMLTree

/// Detects that no resources can start because fencing is enabled but neither a fence device nor a watchdog is
/// configured.
enum FencingCheck {
    static func problems(in configuration: XMLElement) -> [CIBProblem] {
        let options = configuration.child("crm_config")?.children("cluster_property_set").flatMap {
            $0.children("nvpair")
        }
        let enabled =
            options?.first { $0["name"] == "fencing-enabled" } ?? options?.first { $0["name"] == "stonith-enabled" }
        guard !["false", "no", "off", "n", "0"].contains(enabled?["value"]?.lowercased() ?? "true") else { return [] }
        // With `watchdog_fencing`, the cluster sets this option, and starts resources without a fence device.
        let watchdog = options?.first { $0["name"] == "have-watchdog" }?["value"]
        guard watchdog.flatMap({ Bool(flagText: $0) }) != true else { return [] }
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
                "no fence device is configured, so no resources will be started. To configure fencing, run: crm fencing setup. "
                    + "If (and only if) the cluster has no shared data, you can set \(enabled?["name"] ?? "stonith-enabled")=false instead"
            )
        ]
    }
}
