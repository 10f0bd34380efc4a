internal import Agents
internal import Basics
internal import CIBReading

extension UnitDefaults {
    /// Completes the meta-attributes of an operation. Only the node that runs it knows the unit's timeouts.
    func apply(to meta: inout [String: String], standard: String?, isRecurring: Bool, isMonitored: () -> Bool) {
        guard areUsed, standard == "systemd" || standard == "service" else { return }
        if !isRecurring, !isMonitored() { meta[UnitOperation.unmonitoredFlag] = "true" }
        guard meta["timeout"] == nil else { return }
        meta[UnitOperation.unitTimeoutFlag] = "true"
        // This is for remote nodes. The timeout of a recurring operation is part of its digest.
        if !isRecurring { meta["timeout"] = "\(UnitOperation.defaultTimeout.milliseconds)ms" }
    }
}

extension DelayedStarts {
    func contains(_ resource: Resource, on node: Node) -> Bool {
        !isEmpty && (contains(resource.id, on: node.name) || contains(resource.configurationID, on: node.name))
    }
}
