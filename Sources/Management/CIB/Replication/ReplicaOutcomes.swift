package import Basics

/// Identifies a change request. The requester chooses it, and it is unique on its node while the request is pending.
package struct CIBRequestID: Hashable, Sendable, RawRepresentable {
    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Identifies a disk write.
package struct CIBStoreID: Hashable, Sendable, RawRepresentable {
    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// The result of a change request.
package enum CIBOutcome: Sendable, Equatable {
    /// The change was applied on all members. A configuration change has also been written to disk by every member,
    /// except those in `CIBReplica.diskFailures`.
    ///
    /// `isDurable` is true if the change is durable: no disk has failed, and the change is certain to survive when
    /// partitions merge (see docs/explanation/cib-durability.md). If it is false, the change is lost if the cluster
    /// later adopts the CIB of nodes that are unreachable now.
    case done(CIBChangeSummary, isDurable: Bool)
    case refused(CIBFailure)
}

/// A replication event to log.
package enum CIBReport: Sendable, Equatable, CustomStringConvertible {
    /// This node is replacing its CIB with that of the member `from`. The first value is the version of the new CIB,
    /// and `instead` is the version of the discarded one.
    case adopting(CIBVersion, instead: CIBVersion, from: GroupMember)
    /// The CIB could not be written to disk.
    case notStored(String)
    /// A write succeeded after one had failed or was stuck.
    case storedAgain

    package var description: String {
        switch self {
        case .adopting(let version, let own, let sender):
            "replacing this node's CIB (version \(own)) with version \(version) from member \(sender)"
        case .notStored(let reason): "CIB could not be written to disk: \(reason)"
        case .storedAgain: "CIB can be written to disk again"
        }
    }
}
