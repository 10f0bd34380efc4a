internal import Basics
internal import CIBReading
internal import XMLTree

/// Detects that no resources can start because fencing is enabled but neither a fence device nor a watchdog is
/// configured.
enum FencingCheck {
    static func problems(in configuration: XMLElement) -> [CIBProblem] {
        let reader = ConfigurationReader(configuration)
        // With `watchdog_fencing`, the cluster sets `have-watchdog`, and starts resources without a fence device.
        guard reader.isFencingEnabled, !TextValue.isTrue(reader.option("have-watchdog")) else { return [] }
        var (hasResource, hasDevice) = (false, false)
        _ = reader.primitives { element in
            if element["class"] == "stonith" { hasDevice = true } else { hasResource = true }
            return false
        }
        guard hasResource, !hasDevice else { return [] }
        let option = reader.options["fencing-enabled"] == nil ? "stonith-enabled" : "fencing-enabled"
        return [
            CIBProblem(
                .error,
                "no fence device is configured, so no resources will be started. To configure fencing, run: crm fencing setup. "
                    + "If (and only if) the cluster has no shared or replicated data and no addresses, you can set \(option)=false instead"
            )
        ]
    }
}
