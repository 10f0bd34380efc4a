extension RingSettings {
    /// The minimum time between two join messages from this node, so that one message covers several changes. Without
    /// this limit, each node of a large cluster would broadcast one join message for every join message that it
    /// receives.
    var minimumJoinInterval: Duration {
        peers.count <= Self.smallRing ? .zero : .microseconds(500) * peers.count
    }

    /// The interval at which a gathering node repeats its join message. It is longer in large clusters, which would
    /// otherwise spend all their time on join messages.
    var joinInterval: Duration {
        peers.count <= Self.smallRing
            ? timeouts.join : max(timeouts.join, .milliseconds(2) * peers.count)
    }

    static let smallRing = 16
}
