internal import APIMessages
import CIB
import XMLTree

/// Decides which changes must fail unless they are durable, because their client cannot show a warning.
///
/// Such a change is refused if the risk is known beforehand, so that a procedure of several steps stops before its first.
/// Otherwise the change is applied, and the client gets an error that says so.
///
/// - Source: docs/explanation/cib-durability.md, "Clients that cannot warn".
struct DurabilityRule {
    /// The cluster options through which an administrator recovers from a loss of quorum. `pcs quorum unblock` toggles
    /// the second.
    private static let recoveryOptions: Set<String?> = ["no-quorum-policy", "startup-fencing"]

    /// Why a change would not be durable now, as far as that is known.
    private let risk: ChangeRisk?
    /// The first node of a new cluster must be configurable before the others have ever started.
    private let isBeingSetUp: Bool

    init(_ replica: CIBReplica, diskFailures: [DiskFailure]) {
        risk = ChangeRisk(isDurable: replica.acceptsDurableChanges ?? true, diskFailures: diskFailures)
        isBeingSetUp = replica.isInNewCluster && replica.acceptsDurableChanges != true && diskFailures.isEmpty
    }

    /// Returns whether the answer to a change must be an error if the change turns out not to be durable.
    ///
    /// - Parameter changed: The result of the change's dry run on `present`, or `nil` if that is unknown.
    /// - Throws: `.notDurable` if it is certain not to be.
    func admit(_ changed: CIBDocument?, insteadOf present: CIBDocument, from client: ClientIdentity)
        throws(ClientFailure) -> Bool
    {
        guard client.requiresDurability, !isBeingSetUp else { return false }
        // A change without effect is not exempt, because it may repeat one that is still at risk.
        if let changed, changed.version != present.version, Self.essence(of: changed) == Self.essence(of: present) {
            return false
        }
        guard let risk else { return true }
        throw ClientFailure(
            .notDurable,
            "nothing was changed, because the change could be lost: \(risk.reason). To see how to fix that, run: "
                + "lockstep status. To make the change anyway, use the lockstep command")
    }

    /// Returns the configuration without the recovery options.
    private static func essence(of document: CIBDocument) -> XMLElement {
        var configuration = document.configuration
        configuration.withChild("crm_config") { options in
            for set in options.children.indices {
                options.children[set].children.removeAll { recoveryOptions.contains($0["name"]) }
            }
            options.children.removeAll { $0.children.isEmpty }
        }
        return configuration
    }
}
