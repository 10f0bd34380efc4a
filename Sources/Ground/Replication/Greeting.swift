import ClusterTypes

/// The first frame that every member sends in every view.
package struct Greeting: Sendable, Equatable {
    /// The protocol versions that the sender can speak.
    package var versions: ClosedRange<ProtocolVersion>
    /// How long the sender has been serving, in milliseconds; 0 for a newcomer.
    package var seniority: UInt64
    /// The sender's software release, for display only.
    package var release: String

    package init(versions: ClosedRange<ProtocolVersion>, seniority: UInt64 = 0, release: String = "") {
        self.versions = versions
        self.seniority = seniority
        self.release = release
    }

    var isServing: Bool { seniority > 0 }
}

/// The outcome of a round of greetings. Every member calculates the same one, so the rule must never change.
///
/// If all members have a version in common, they use the highest one. Otherwise the version is chosen that keeps, in order of
/// importance, the most serving members, the most members, and the most senior member; the highest version breaks a tie. So a
/// newcomer can never displace a working cluster.
struct Negotiation: Equatable {
    let version: ProtocolVersion
    /// The members that cannot speak `version`.
    let refused: [Exclusion]

    /// - Parameter greetings: one from each member of the view; at least one.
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
