internal import Agents
internal import ClusterTypes
package import XMLTree

/// Gives the operations of systemd resources their unit's own timeouts if the CIB sets none.
///
/// The controller asks for this with an attribute of the `status` element in the scheduler's copy of the CIB. Without
/// it, the scheduler uses Pacemaker's default.
package struct UnitTimeouts: Sendable {
    private static let attribute = "unit-timeouts"

    private var areUsed = false

    init() {}

    init(in cib: XMLElement) { areUsed = cib.child("status")?[Self.attribute] == "true" }

    package static func request(in cib: inout XMLElement) { cib.withChild("status") { $0[attribute] = "true" } }

    /// Completes the meta-attributes of an operation. Only the node that runs it knows the unit's timeouts.
    func apply(to meta: inout [String: String], standard: String?, isRecurring: Bool) {
        guard areUsed, meta["timeout"] == nil, standard == "systemd" || standard == "service" else { return }
        meta[UnitOperation.unitTimeoutFlag] = "true"
        // This is for remote nodes and older releases. The timeout of a recurring operation is part of its digest.
        if !isRecurring { meta["timeout"] = String(UnitOperation.defaultTimeout.milliseconds) }
    }
}
