internal import AISNode
internal import Basics
internal import Linux

extension Node {
    /// Passes an event of the built-in messaging layer to the threads that it concerns.
    static func deliver(
        _ event: MessagingEvent, ais: Mailbox<AISDriver.Message>, manager: Mailbox<ManagerDriver.Message>?
    ) {
        switch event {
        case .messageDelivered(let message) where message.group == .ais: ais.post(.event(.messaging(event)))
        case .groupChanged(let change) where change.group == .ais: ais.post(.event(.messaging(event)))
        case .quorumChanged:
            manager?.post(.messaging(event))
            ais.post(.event(.messaging(event)))
        case .messageDelivered, .groupChanged, .flowControlChanged, .packetsUnreadable, .pacemakerNodesChanged,
            .failureDetection:
            manager?.post(.messaging(event))
        }
    }
}

extension MessagingEvent {
    /// Whether the event is a reason to look at the carrier of this node's links. A suspicion comes well before fencing.
    var mayFollowCarrierChange: Bool {
        switch self {
        case .failureDetection(.suspicionChanged), .failureDetection(.departed), .quorumChanged: true
        default: false
        }
    }
}
