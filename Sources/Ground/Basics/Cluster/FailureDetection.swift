// The part of the messaging interface that detects failed nodes. See docs/explanation/failure-detection.md.

/// A member that has stopped answering, but has not been silent for the token timeout yet.
package struct Suspicion: Sendable, Equatable {
    package var node: NodeID
    /// Distinguishes this suspicion from earlier ones, so that evidence that arrives late is not applied to it.
    package var number: UInt64

    package init(_ node: NodeID, number: UInt64) {
        self.node = node
        self.number = number
    }
}

/// Proof that a suspected node is down. It ends the wait for the token timeout, but does not replace fencing.
package enum FailureEvidence: Sendable, Equatable, CustomStringConvertible {
    /// These fence devices, which together control the node's power, all report that it is off.
    case poweredOff(devices: [String])
    /// This fence_kdump device has received a message from the node's crash kernel.
    case kernelPanic(device: String)

    package var description: String {
        switch self {
        case .poweredOff(let devices):
            "fence device\(devices.count == 1 ? "" : "s") \(devices.joined(separator: ", ")) reported that its power was off"
        case .kernelPanic(let device): "fence device \(device) received a message from its crash kernel"
        }
    }
}

/// A period in which a node did not take part in the ring, but which ended before the token timeout.
package struct NodePause: Sendable, Equatable {
    package enum Kind: String, Sendable {
        /// The node's own measurement: its daemon was not scheduled.
        case stall
        /// Another node's measurement: the node did not answer. The cause may be a stall or the network.
        case silence
    }

    package var node: NodeID
    package var kind: Kind
    package var duration: Duration

    package init(_ node: NodeID, _ kind: Kind, _ duration: Duration) {
        self.node = node
        self.kind = kind
        self.duration = duration
    }
}

/// What the messaging layer reports about the health of other nodes. These reports are local: unlike messages, they
/// are not delivered on other nodes.
package enum FailureDetectionEvent: Sendable, Equatable {
    /// A ring was installed or its settings changed. Each member watches the member that it passes the token to.
    /// `successor` is that member, or `nil` if this node is alone.
    case watching(successor: NodeID?, tokenTimeout: Duration)
    /// The successor is now suspected or, if the value is `nil`, no longer suspected.
    case suspicionChanged(Suspicion?)
    case paused(NodePause)
    /// A node is no longer a member. `cause` says how that was determined, as in "all links to it are down".
    case departed(NodeID, cause: String)
    /// Why this node cannot rely on the witness, as in "its watchdog does not work"; `nil` if it can again.
    case witnessProblem(String?)
    /// The link matrix has changed or was refreshed. Only the built-in kronosnet transport reports this.
    case linksMeasured(LinkMatrix)
}
