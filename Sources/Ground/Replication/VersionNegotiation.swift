import Basics

/// The frame that every member sends first after each membership change, so that the members can agree on a protocol
/// version.
package struct Greeting: Sendable, Equatable {
    /// The protocol versions that the sender supports.
    package var versions: ClosedRange<ProtocolVersion>
    /// The time since the sender finished joining the group (see `GroupChannel.beginServing`), in milliseconds; 0 if it
    /// is still joining.
    package var seniority: UInt64 = 0
    /// The sender's software release, for display only.
    package var release = ""
    /// The sender's key for the ``ViewEncryption`` of this view, or `nil` if it does not encrypt.
    var publicKey: [UInt8]?

    var isServing: Bool { seniority > 0 }
}

/// Chooses the protocol version of a group from each member's ``Greeting``. Every member must calculate the same
/// result, so the rule must never change.
///
/// If all members have a version in common, they use the highest one. Otherwise, the versions are ranked by these
/// criteria, in order:
///
/// 1. The number of established members (those that have finished joining) that support the version.
/// 2. The total number of members that support it.
/// 3. The longest time for which one of those members has been established.
/// 4. The higher version number.
///
/// A joining node can therefore never cause the members of a working cluster to be excluded.
struct VersionNegotiation: Equatable {
    let version: ProtocolVersion
    /// The exclusions of the members that do not support `version`.
    let refused: [Exclusion]

    /// Negotiates the version from one greeting per member. There must be at least one member.
    init(_ greetings: [(member: GroupMember, report: Greeting)]) {
        func speakers(_ version: ProtocolVersion) -> [Greeting] {
            greetings.map(\.report).filter { $0.versions.contains(version) }
        }
        func rank(_ version: ProtocolVersion) -> (Int, Int, UInt64, ProtocolVersion) {
            let speakers = speakers(version)
            return (speakers.count(where: \.isServing), speakers.count, speakers.map(\.seniority).max() ?? 0, version)
        }
        let version = Set(greetings.map(\.report.versions.upperBound)).map(rank).max(by: <)?.3 ?? 0
        let lowest = speakers(version).map(\.versions.lowerBound).max() ?? version
        self.version = version
        refused = greetings.filter { !$0.report.versions.contains(version) }.map {
            Exclusion($0.member, .incompatible($0.report, others: lowest...version))
        }
    }
}
