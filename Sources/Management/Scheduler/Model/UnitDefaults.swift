internal import Agents
internal import ClusterTypes
package import XMLTree

/// Makes up for what the CIB does not set for a systemd resource: its timeouts, and a monitor.
///
/// The controller asks for this with an attribute of the `status` element in the scheduler's copy of the CIB. Without
/// it, the scheduler gives Pacemaker's result.
package struct UnitDefaults: Sendable {
    private static let attribute = "unit-defaults"

    private var areUsed = false

    init() {}

    init(in cib: XMLElement) { areUsed = cib.child("status")?[Self.attribute] == "true" }

    package static func request(in cib: inout XMLElement) { cib.withChild("status") { $0[attribute] = "true" } }

    /// Completes the meta-attributes of an operation. Only the node that runs it knows the unit's timeouts.
    func apply(to meta: inout [String: String], standard: String?, isRecurring: Bool, isMonitored: () -> Bool) {
        guard areUsed, standard == "systemd" || standard == "service" else { return }
        if !isRecurring, !isMonitored() { meta[UnitOperation.unmonitoredFlag] = "true" }
        guard meta["timeout"] == nil else { return }
        meta[UnitOperation.unitTimeoutFlag] = "true"
        // This is for remote nodes and older releases. The timeout of a recurring operation is part of its digest.
        if !isRecurring { meta["timeout"] = String(UnitOperation.defaultTimeout.milliseconds) }
    }
}
