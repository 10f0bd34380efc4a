package import Basics

/// One node's record of the quorum device's state. A client on each node, such as corosync-qdevice, asks an external
/// arbitrator which partition gets the device's votes.
///
/// - Source: votequorum(5), corosync-qdevice(8); the rules of corosync's votequorum.c.
package struct QuorumDevice: Sendable, Equatable {
    /// The device's configuration.
    package struct Rules: Sendable, Equatable {
        package var votes: UInt32
        /// The device is considered lost if its client has not polled for this long.
        package var timeout: Duration
        /// `sync_timeout`: how long to wait for the device's vote after a membership change.
        package var synchronizationTimeout: Duration

        package init(
            votes: UInt32, timeout: Duration = .seconds(10), synchronizationTimeout: Duration = .seconds(30)
        ) {
            self.votes = votes
            self.timeout = timeout
            self.synchronizationTimeout = synchronizationTimeout
        }
    }

    /// The quorum device's status flags on one node, as reported by that node's client (such as corosync-qdevice).
    package struct StatusFlags: OptionSet, Sendable, Equatable {
        package let rawValue: UInt8
        package init(rawValue: UInt8) { self.rawValue = rawValue }

        package static let isRegistered = StatusFlags(rawValue: 1)
        /// The client has polled within the timeout.
        package static let isAlive = StatusFlags(rawValue: 2)
        /// This node's partition has the device's votes.
        package static let castsVote = StatusFlags(rawValue: 4)
        /// `master_wins`: the device's vote alone is enough for quorum.
        package static let wins = StatusFlags(rawValue: 8)

        /// Whether the device is alive and withholds its votes from this node's partition.
        package var denies: Bool { contains(.isAlive) && !contains(.castsVote) }
    }

    /// The device's name, as given by the first client that registered it on any node; empty if none has.
    package var name = ""
    package var votes: UInt32
    /// The device's status flags, as reported by the client on this node.
    package var statusFlags: StatusFlags = []
    /// Whether a new ring has formed, and its quorum decision is waiting for the device's vote.
    var isAwaited = false

    /// The maximum length of a name, in bytes.
    package static let nameLimit = 254
}

/// A request from the quorum device's client to the local daemon.
///
/// - Source: votequorum_qdevice_register(3), …_unregister(3), …_update(3), …_poll(3), …_master_wins(3).
package enum QuorumDeviceRequest: Sendable, Equatable {
    case register(name: String)
    case unregister(name: String)
    case rename(String, to: String)
    /// The client's periodic report that the quorum device is alive. `castsVote` is true if the device votes for this
    /// partition, and `ring` is the membership that the vote applies to.
    case poll(name: String, castsVote: Bool, ring: RingID)
    case setWins(name: String, Bool)
}

/// The reason why a quorum device request is rejected.
package enum QuorumDeviceRefusal: Error, Sendable, Equatable {
    /// The quorum settings are incompatible with a quorum device.
    case notWithTheseRules
    case notRegistered
    /// A different device is registered in this cluster.
    case otherDevice(String)
    /// The request refers to a ring other than the current one.
    case otherRing
}
