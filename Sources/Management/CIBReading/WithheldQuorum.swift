package import XMLTree

/// Makes the scheduler act as if a partition had no quorum, although it has. That is the only way to freeze a cluster
/// that Pacemaker's tools understand too. The status still tells the truth.
package enum WithheldQuorum {
    private static let attribute = "quorum-withheld"

    package static func apply(to cib: inout XMLElement) {
        guard TextValue.isTrue(cib["have-quorum"]) else { return }
        cib["have-quorum"] = "0"
        cib.withChild("status") { $0[attribute] = "true" }
    }

    package static func isApplied(to cib: XMLElement) -> Bool { cib.child("status")?[attribute] == "true" }
}
