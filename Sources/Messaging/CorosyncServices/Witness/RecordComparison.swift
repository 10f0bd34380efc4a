/// Notices that the two nodes use different copies of the witness's record, as they do after a directory or a server has
/// been copied and only one node has been moved to the copy. Each could then win.
///
/// The nodes tell each other the version that they have read. One of them raises it every minute, so the other soon
/// finds that its own copy is behind.
struct RecordComparison: Sendable {
    private var ownVersion: UInt32 = 0
    private var announced: (version: UInt32, ring: UInt64)?
    /// The peer's version at the previous reply. The request for the next reply is sent later, and so must reflect it.
    private var expectedVersion: UInt32 = 0

    /// Whether the latest reply lacked a write that the peer had seen before the request was sent.
    private(set) var isBehind = false

    /// Records a reply from the witness.
    ///
    /// - Parameter version: The record's version, or `nil` if it is not trusted. That has its own remedy.
    mutating func received(version: UInt64?, peerVersion: UInt32) {
        ownVersion = UInt32(clamping: version ?? 0)
        isBehind = version != nil && ownVersion < min(expectedVersion, peerVersion)
        expectedVersion = peerVersion
    }

    /// Returns the version to announce in a ring of both nodes, or `nil` if the peer knows it.
    mutating func announcement(inRing ring: UInt64) -> UInt32? {
        guard announced?.version != ownVersion || announced?.ring != ring else { return nil }
        announced = (ownVersion, ring)
        return ownVersion
    }
}
