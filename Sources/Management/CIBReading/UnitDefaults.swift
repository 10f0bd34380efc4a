package import XMLTree

/// Makes up for what the CIB does not set for a systemd resource: its timeouts, and a monitor.
///
/// A running cluster asks for this with an attribute of the `status` element in the scheduler's copy of the CIB. Without
/// it, the scheduler gives Pacemaker's result.
package struct UnitDefaults: Sendable {
    private static let attribute = "unit-defaults"

    package private(set) var areUsed = false

    package init() {}

    package init(in cib: XMLElement) { areUsed = cib.child("status")?[Self.attribute] == "true" }

    package static func request(in cib: inout XMLElement) { cib.withChild("status") { $0[attribute] = "true" } }
}
