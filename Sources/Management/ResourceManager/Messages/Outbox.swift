import ClusterTypes

/// Keeps this node's messages until they came back in the agreed order, and sends them again when the group changed
/// under them.
///
/// A message that is delivered in another group configuration than it was sent in is void at every member alike, so it
/// takes effect once or, when its sender dies, everywhere or nowhere.
struct Outbox: Sendable {
    /// Of the group configuration that this node is in; `nil` outside the group.
    private(set) var tag: UInt64?
    private var open: [ManagerMessage] = []

    /// Whether this node asked for a new schedule, and the members have not heard of it yet.
    var hasOpenReconsider: Bool { open.contains { if case .reconsider = $0 { true } else { false } } }

    /// The payload to multicast now, if this node is in the group; the message stays open in any case.
    mutating func send(_ message: ManagerMessage) -> [UInt8]? {
        open.append(message)
        return tag.map { message.encoded(in: $0) }
    }

    /// A new configuration: what is open must be sent again, in its order, after `hello`. Greetings and announcements of
    /// an older configuration mean nothing in a new one, and a controller's orders were made for its members: a new
    /// schedule replaces them.
    mutating func groupChanged(_ configuration: GroupConfiguration, isMember: Bool) -> [[UInt8]] {
        open.removeAll {
            switch $0 {
            case .hello, .activity, .execute, .shutDown, .load, .processors, .clock: true
            case .reported, .forget, .reconsider, .attribute, .attributeNoted, .fencingRegistered, .fencingWanted,
                .fencingStepRequested, .fencingStepFinished, .fencingFinished, .fencingForgotten, .secret,
                .changeFiles, .changedFiles, .deviceCheckWanted, .deviceChecked:
                false
            }
        }
        guard isMember else {
            tag = nil
            return []
        }
        let tag = Self.tag(of: configuration)
        self.tag = tag
        return open.map { $0.encoded(in: tag) }
    }

    /// Whether a delivered message counts; one of this node's own is then no longer open.
    mutating func accept(_ message: ManagerMessage, tag: UInt64, isOwn: Bool) -> Bool {
        guard tag == self.tag else { return false }
        if isOwn, let index = open.firstIndex(of: message) { open.remove(at: index) }
        return true
    }

    /// The name of a group configuration: equal exactly where ring and members are.
    static func tag(of configuration: GroupConfiguration) -> UInt64 {
        var digest = FNV1a()
        digest.add(configuration.ring.representative.rawValue)
        digest.add(configuration.ring.sequence)
        for member in configuration.members {
            digest.add(member.node.rawValue)
            digest.add(member.processID)
        }
        return digest.value
    }
}
