package import Basics
package import CorosyncConf
package import WitnessProtocol

/// The witness settings of one node, with what follows from the rest of corosync.conf.
package struct WitnessConfiguration: Sendable, Equatable {
    package var settings: WitnessSettings
    /// The effective token timeout.
    package var token: Duration
    package var peer: NodeID

    package init(settings: WitnessSettings, token: Duration, peer: NodeID) {
        self.settings = settings
        self.token = token
        self.peer = peer
    }

    /// Returns `nil` if the cluster has no witness.
    package init?(_ cluster: ClusterSettings, localNode: NodeID) {
        guard let settings = cluster.witness,
            let peer = cluster.nodes.first(where: { $0.id != localNode })
        else { return nil }
        self.init(settings: settings, token: cluster.effectiveToken, peer: peer.id)
    }

    var timeouts: WitnessTimeouts { settings.timeouts(token: token) }

    /// A digest of the settings that must be the same on both nodes. It is never 0. The location is included because two
    /// witnesses could each choose a different winner.
    var digest: UInt32 {
        var digest = FNV1a()
        digest.add("\(settings.id) \(settings.location) \(timeouts.watchdog.milliseconds)".utf8)
        return max(1, UInt32(truncatingIfNeeded: digest.value ^ digest.value >> 32))
    }
}

/// What a daemon knows about the witness when it starts.
package struct WitnessStart: Sendable {
    package var configuration: WitnessConfiguration?
    package var memory = WitnessMemory()
    /// A random number that identifies this run of the daemon.
    package var author: UInt64 = 0
    /// A digest of the host's hardware. A copy of a node's disk on another host does not inherit its right to claim.
    package var machine: UInt32 = 0
    /// Whether an earlier daemon exited without disarming the watchdog, and the node has not been reset since.
    package var wasLeftArmed = false

    package init() {}
}

package enum WitnessEvent: Sendable, Equatable {
    /// corosync.conf was reloaded. The change takes effect once both nodes are in one ring.
    case configured(WitnessConfiguration?)
    /// The witness has replied to the `exchange` with this number.
    case replied(UInt64, WitnessRecord?)
    case failed(UInt64, reason: String)
    /// The `store` with this number is on disk.
    case memoryStored(UInt64)
    /// The daemon has finished its shutdown sequence and is about to leave the ring. `WitnessTask.leave` follows, unless the
    /// disk or the ring is stuck.
    case shutdownRequested
}

package enum WitnessTask: Sendable, Equatable {
    /// Sends a request to the witness. `replied` or `failed` must follow, with the same number.
    case exchange(UInt64, WitnessRequest, WitnessSettings)
    /// Writes to this node's disk. `memoryStored` follows, with the same number.
    case store(UInt64, WitnessMemory)
    /// Passes to the resource manager why this node cannot rely on the witness, or `nil` if it can again.
    case problemChanged(String?)
    /// The daemon may now leave the ring.
    case leave
}

extension ServiceEffect {
    static func witness(_ task: WitnessTask) -> ServiceEffect { .daemon(.witness(task)) }
}
