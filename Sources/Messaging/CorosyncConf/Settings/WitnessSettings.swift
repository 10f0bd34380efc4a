internal import Basics

/// The `witness` section of corosync.conf, which is Lockstep's own. See docs/how-to/witness.md.
package struct WitnessSettings: Sendable, Equatable {
    package enum Location: Sendable, Equatable, CustomStringConvertible {
        /// A host that runs `lockstep witness`, with its UDP port.
        case server(host: String, port: UInt16)
        /// The absolute path of a directory that both nodes mount from a third machine.
        case directory(String)

        package var description: String {
            switch self {
            case .server(let host, let port): port == defaultPort ? host : "\(host) port \(port)"
            case .directory(let path): path
            }
        }
    }

    package static let defaultPort: UInt16 = 7631
    package static let defaultWatchdogDevice = "/dev/watchdog"
    /// The accepted values of `watchdog_timeout`, in seconds.
    package static let watchdogTimeouts = 1...600

    package var location: Location
    /// The name of this cluster's record on the witness; see `isValid(id:)`.
    package var id: String
    package var watchdogDevice = defaultWatchdogDevice
    /// The timeout of both nodes' watchdogs, or `nil` to derive it from the token timeout.
    package var watchdogTimeout: Duration?

    package init(location: Location, id: String) {
        self.location = location
        self.id = id
    }

    /// Returns whether a text can be a cluster's ID, which a witness uses as a file name: 1 to 64 ASCII letters,
    /// digits, hyphens and underscores.
    package static func isValid(id: String) -> Bool {
        (1...64).contains(id.utf8.count)
            && id.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || "-_".contains($0)) }
    }

    /// Returns the timers of a cluster with this witness and the given effective token timeout.
    package func timeouts(token: Duration) -> WitnessTimeouts {
        WitnessTimeouts(watchdog: watchdogTimeout ?? .seconds((token.milliseconds + 999) / 1000))
    }
}

/// The timers of a pair with a witness, which all follow from the watchdog timeout.
///
/// - Source: docs/how-to/witness.md, "Why it is safe".
package struct WitnessTimeouts: Sendable, Equatable {
    /// How long the watchdog waits for a ping before it resets the node. A node survives a slightly shorter pause.
    package let watchdog: Duration

    package init(watchdog: Duration) { self.watchdog = watchdog }

    /// How long a node may keep pinging its watchdog after it has last passed the token to its peer.
    package var lease: Duration { watchdog / 3 }

    /// How much later the node with fewer resources claims the witness's record, so that the other node wins.
    package var headStart: Duration { max(lease / 2, .milliseconds(300)) }

    /// How long after the winner has last seen the token its peer has certainly been reset.
    ///
    /// The watchdog timeout counts twice: a ping can be delayed by almost one timeout after the lease was checked, and
    /// it then starts another. The clocks and watchdogs of the nodes may differ in speed by 5%.
    package var takeover: Duration {
        .milliseconds(((lease + watchdog * 2) * 105 / 100 + .microseconds(999)).milliseconds)
    }
}

extension ClusterSettings {
    /// The timers for the witness, or `nil` if there is none.
    package var witnessTimeouts: WitnessTimeouts? { witness?.timeouts(token: effectiveToken) }
}

// What `crm fencing setup witness` and the daemons that carry it out have in common.
extension WitnessSettings {
    /// The name under which the kernel lists `softdog`.
    package static let softdogIdentity = "Software Watchdog"

    /// The lines of the section in corosync.conf. Default values are omitted.
    package var lines: [String] {
        var lines: [String]
        switch location {
        case .server(let host, let port):
            lines = ["address: \(host)"] + (port == Self.defaultPort ? [] : ["port: \(port)"])
        case .directory(let path): lines = ["directory: \(path)"]
        }
        lines.append("id: \(id)")
        if watchdogDevice != Self.defaultWatchdogDevice { lines.append("watchdog_device: \(watchdogDevice)") }
        if let watchdogTimeout { lines.append("watchdog_timeout: \(watchdogTimeout.milliseconds / 1000)") }
        return lines
    }
}
