package import AISServices
package import Basics
package import Replication

extension AISNode {
    package struct Settings: Sendable {
        package var member: GroupMember
        /// A random number that distinguishes this run of the daemon from all others, on any node.
        package var incarnation: UInt64
        /// The services that this node provides. The replicated ones must be the same on all nodes.
        package var services: [any Service.Type]
        /// Whether `Event.fencingChanged` will arrive. If not, no node is ever known to have been fenced.
        package var hasResourceManager = true
        /// Whether the messaging layer can deliver multicasts safely, and reports that with `Event.deliveriesSafe`.
        package var hasSafeDelivery = false
        /// The last number that `Effect.storeReservation` stored, or 0 on a new node.
        package var storedReservation: UInt64 = 0
        package var replication = ReplicationSettings(versions: AISMessage.versions)

        package init(member: GroupMember, incarnation: UInt64, services: [any Service.Type]) {
            self.member = member
            self.incarnation = incarnation
            self.services = services
        }
    }

    package enum Event: Sendable {
        /// A quorum change, or an event of the process group `GroupName.ais`. The caller has joined that group.
        case messaging(MessagingEvent)
        /// The messaging layer of every member has all messages that were delivered so far, and will deliver them unless
        /// its node fails. This follows each safe multicast, unless a new ring forms first.
        case deliveriesSafe
        case fencingChanged(FencingState)
        case nodesConfigured(clusterName: String, [NodeList.Node])
        case reservationStored(UInt64)
        /// An authorized client has connected. Its ID must differ from those of earlier runs of the daemon.
        case connected(SessionID)
        case requested(ClientFrame, by: SessionID)
        /// A client has closed its end of the connection, or has exited.
        case disconnected(SessionID)
        /// The node is about to shut down: commands that run under a lock must stop. See `hasRevokedSessions`.
        case shutdownRequested
        /// All clients have been disconnected, and the node is about to leave the cluster. See `hasLeft`.
        case leaveRequested
    }

    package enum Effect: Sendable, Equatable {
        /// Multicast this payload to `GroupName.ais`. With `isSafe`, it needs Totem's safe delivery.
        case multicast([UInt8], isSafe: Bool)
        case send(ServerFrame, to: SessionID)
        /// Resume (`true`) or pause (`false`) reading requests from a client.
        case setReading(SessionID, Bool)
        /// Close a connection, and report `Event.disconnected` once the client has closed its end too.
        case disconnect(SessionID)
        /// Report `Event.disconnected` once the client of a former connection has closed its end.
        case awaitClose(SessionID)
        /// Store this number durably, then report `Event.reservationStored`.
        case storeReservation(UInt64)
        case log(LogLevel, String)
        /// The other nodes consider this one failed, so the daemon must exit. The payload is the reason.
        case exit(String)
    }
}
