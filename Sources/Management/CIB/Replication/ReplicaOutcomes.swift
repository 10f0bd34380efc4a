package import ClusterTypes

/// Names a request for a change; chosen by who asks, unique on its node while the request is open.
package struct CIBRequestID: Hashable, Sendable, RawRepresentable {
    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// Names a write to disk.
package struct CIBStoreID: Hashable, Sendable, RawRepresentable {
    package let rawValue: UInt64

    package init(rawValue: UInt64) { self.rawValue = rawValue }
}

/// How a request for a change ended.
package enum CIBOutcome: Sendable, Equatable {
    /// Applied everywhere; a change of the configuration is also on the disk of every member that is not among the replica's
    /// `diskFailures`. `isLasting`: there are none, and it was made in the
    /// primary membership, so that no copy without it can win when nodes meet (docs/acknowledged.md). Otherwise it is lost when
    /// the cluster goes on from the copy of nodes that are cut off now.
    case done(CIBChangeSummary, isLasting: Bool)
    case refused(CIBFailure)
}

/// What the operator may want to read in the log.
package enum CIBReport: Sendable, Equatable, CustomStringConvertible {
    /// This node replaces its document by the one of another member.
    case adopting(CIBVersion, instead: CIBVersion, from: GroupMember)
    /// A document could not be written.
    case notStored(String)
    /// A write succeeded after one had failed or was stuck.
    case storedAgain

    package var description: String {
        switch self {
        case .adopting(let version, let own, let sender):
            "CIB \(version) of member \(sender) replaces the CIB \(own) of this node"
        case .notStored(let reason): "CIB could not be written to disk: \(reason)"
        case .storedAgain: "CIB can be written to disk again"
        }
    }
}
