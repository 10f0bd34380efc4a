/// The `VOTEQUORUM_INFO_…` flags that votequorum_getinfo(3) returns for a node.
package struct VoteQuorumFlags: OptionSet, Sendable {
    package let rawValue: UInt32
    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package static let twoNode = VoteQuorumFlags(rawValue: 1)
    package static let quorate = VoteQuorumFlags(rawValue: 2)
    package static let waitForAll = VoteQuorumFlags(rawValue: 4)
    package static let lastManStanding = VoteQuorumFlags(rawValue: 8)
    package static let autoTieBreaker = VoteQuorumFlags(rawValue: 16)
    package static let allowDownscale = VoteQuorumFlags(rawValue: 32)
    package static let deviceRegistered = VoteQuorumFlags(rawValue: 64)
    package static let deviceAlive = VoteQuorumFlags(rawValue: 128)
    package static let deviceCastsVote = VoteQuorumFlags(rawValue: 256)
    package static let deviceMasterWins = VoteQuorumFlags(rawValue: 512)
}
