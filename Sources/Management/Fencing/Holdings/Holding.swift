/// Identifies the host on which a daemon runs. Both values are digests.
package struct HostIdentity: Sendable, Hashable {
    /// The hardware. It survives a reboot, but differs in a copy of a virtual machine.
    package var machine: UInt64
    /// The current boot.
    package var boot: UInt64

    package init(machine: UInt64, boot: UInt64) {
        self.machine = machine
        self.boot = boot
    }

    /// Whether both are the same host. A network card that is replaced while the host is up changes only `machine`.
    func isSameHost(as other: HostIdentity) -> Bool { machine == other.machine || boot == other.boot }
}

/// What one node may still hold: resources, actions in flight and lock holders. See docs/development/holdings.md.
package struct Holding: Sendable, Hashable {
    /// The reason why a node is known to have stopped its work.
    package enum Proof: UInt8, Sendable, Comparable {
        /// Its daemon has stopped everything, except for `leftRunning`, and has said so.
        case stopped
        /// It was cut off from shared storage or the network. Its processes, and so its lock holders, may still run.
        case storageFenced
        /// Its watchdog was armed and has expired, or the witness knows that it has stopped everything.
        case watchdog
        case poweredOff
        /// An administrator has confirmed that it is down.
        case confirmed

        package static func < (left: Proof, right: Proof) -> Bool { left.rawValue < right.rawValue }
    }

    /// For one run of a daemon, a later case is newer knowledge.
    package enum State: Sendable, Hashable, Comparable {
        /// The node is absent, and only the CIB can tell how it left.
        case unknown
        case member
        /// The node has disappeared without proof.
        case lost
        case down(Proof)
    }

    package let node: String
    /// The latest known run of the node's daemon, or `nil` if the node was never seen.
    package var incarnation: UInt64?
    /// The sequence number of the last quorate ring in which the node was a member, or 0. It orders what different
    /// partitions know about the node.
    package var ring: UInt64 = 0
    package var state = State.unknown
    /// The host that does the node's work, or `nil` if that is not known.
    package var host: HostIdentity?
    /// Whether the daemon was seen as a member, so that it would have announced its departure.
    package var announcesDeparture = false
    /// `false` if the daemon is known to run without a watchdog that other nodes may rely on.
    package var mayHaveWatchdog = true
    package var mayHoldLocks = true
    /// The resources that were active when the daemon exited and disarmed its watchdog.
    package var leftRunning: [String] = []
    /// The resources that were deleted while they were running on the node, and still ran when its daemon exited. They
    /// matter only if they are configured again.
    package var deleted: [String] = []

    package init(_ node: String, incarnation: UInt64? = nil) {
        self.node = node
        self.incarnation = incarnation
    }

    package var proof: Proof? { if case .down(let proof) = state { proof } else { nil } }

    /// Whether resources or actions may be running on the node.
    package var mayHoldResources: Bool { proof == nil || !leftRunning.isEmpty }

    package var holdsNothing: Bool { !mayHoldResources && !mayHoldLocks }

    /// Whether the node was fenced or confirmed to be down, as opposed to having shut down by itself.
    package var isFenced: Bool { proof != nil && proof != .stopped }

    /// Whether this record is newer than another record of the same node.
    func supersedes(_ other: Holding) -> Bool {
        (ring, incarnation ?? 0, state, leftRunning.count)
            > (other.ring, other.incarnation ?? 0, other.state, other.leftRunning.count)
    }
}

/// Summarizes a list of resources for a message, as in `web, db and 3 other resources`.
package func resourceSummary(_ names: [String]) -> String {
    let shown = names.count > 4 ? names.prefix(3) + ["\(names.count - 3) other resources"] : names
    guard let last = shown.last, shown.count > 1 else { return shown.first ?? "" }
    return shown.dropLast().joined(separator: ", ") + " and " + last
}
