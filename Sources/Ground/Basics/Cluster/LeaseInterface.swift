// The part of the messaging interface that concerns leased addresses. See docs/explanation/address-leases.md.

/// What the resource manager knows and wants about the leased addresses.
package struct LeasePlan: Sendable, Equatable {
    package struct Address: Sendable, Equatable {
        package let resource: String
        /// The parameters of `ocf:lockstep:VirtualIP`.
        package let parameters: [String: String]
        package let terms: LeaseTerms

        package init(resource: String, parameters: [String: String], terms: LeaseTerms) {
            self.resource = resource
            self.parameters = parameters
            self.terms = terms
        }
    }

    /// Further addresses wait for fencing.
    package static let addressLimit = 500

    package var addresses: [Address] = []
    /// The nodes that are certainly no successor: they are down, or their release has no leases.
    package var harmless: Set<NodeID> = []

    package init() {}
}

/// What the resource manager wants of one leased address on its node.
package struct LeaseTerms: Sendable, Hashable {
    package static let defaultLength = Duration.seconds(1)
    package static let lengths = Duration.milliseconds(100)...Duration.seconds(5)

    package var length = defaultLength
    /// The node that is to take over if this node is the owner and falls silent.
    package var successor: NodeID?
    /// Whether this node could serve the address's clients in place of the owner.
    package var isWilling = false
    /// Whether the address's interface has a carrier on this node.
    package var hasCarrier = true

    package init() {}
}

/// What a node that has a leased address knows about its lease.
package enum LeaseState: Sendable, Hashable {
    /// This node is the owner, and its successor is ready.
    case ready
    /// This node is the successor, and answers in place of the owner, which had been silent for this long.
    case standingIn(after: Duration)
    /// This node is the owner, but does not answer, because it has no lease.
    case silent
    /// This node is the owner and answers, but no other would before fencing. The text is a clause that says why.
    case unprotected(String)

    /// The node attribute with this prefix and a resource's ID has the `text` of the state.
    package static let attributePrefix = "lockstep-lease-"
    /// The DC gives a resource's successor the node attribute with this prefix and the resource's ID.
    package static let successorPrefix = "lockstep-successor-"

    package var text: String {
        switch self {
        case .ready: "ready"
        case .standingIn(let silence): Self.standingInPrefix + String(silence.milliseconds)
        case .silent: "silent"
        case .unprotected(let reason): reason
        }
    }

    package init(text: String) {
        if text.hasPrefix(Self.standingInPrefix), let milliseconds = UInt32(text.dropFirst(Self.standingInPrefix.count))
        {
            self = .standingIn(after: .milliseconds(milliseconds))
        } else {
            self = [.ready, .silent].first { $0.text == text } ?? .unprotected(text)
        }
    }

    /// Returns whether the value of a node attribute says that the node stands in.
    package static func isStandingIn(_ text: String?) -> Bool { text?.hasPrefix(standingInPrefix) == true }

    private static let standingInPrefix = "standing-in:"
}

/// What the leases of a node tell its resource manager.
package struct LeaseReport: Sendable, Equatable {
    /// The states of the leases that this node owns or holds, by resource.
    package let states: [String: LeaseState]
    /// Whether a successor could get a majority without the owner. Otherwise it is not worth naming one.
    package let hasEnoughVoters: Bool

    /// The default is what the resource manager assumes until the first report, so that a new DC keeps the successors.
    package init(states: [String: LeaseState] = [:], hasEnoughVoters: Bool = true) {
        (self.states, self.hasEnoughVoters) = (states, hasEnoughVoters)
    }
}
