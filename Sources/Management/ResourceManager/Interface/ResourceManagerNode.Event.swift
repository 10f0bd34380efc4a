package import APIMessages
package import Agents
package import CIB
package import ClusterTypes
package import Executor
package import Fencing
package import RemoteExecution
package import XMLTree

extension ResourceManagerNode {
    /// An input to the resource manager of one node.
    package enum Event: Sendable, Equatable {
        /// The first event. `document` is the newest undamaged stored CIB, or `nil` on a new node, and `lineage` was
        /// stored with it. `incarnation` must differ at every start of the daemon; the wall clock in nanoseconds will
        /// do.
        case started(document: CIBDocument?, lineage: CIBLineage = .none, incarnation: UInt64)
        case messaging(MessagingEvent)
        case timerFired(Timer)
        /// The CIB of a `.store` effect is on disk and will survive a power failure.
        case documentStored(CIBStoreID)
        /// A `.store` effect failed for the given reason.
        case storeFailed(CIBStoreID, String)
        /// The agent of a `.runAgent` effect has finished.
        case agentFinished(AgentRun, AgentOutcome)
        case scheduleComputed(ScheduleID, ScheduleOutcome)
        case remoteLineChanged(RemoteSocketEvent)
        /// A message to deliver to a client on a remote node.
        case remoteClientReply(XMLElement, of: String)
        /// The answer to `.readSecrets`, if this node has any secrets.
        case secretsRead([Secret])
        /// The answer to `.changeFiles`: `nil` on success, or the reason why this node cannot make the change.
        case filesChanged(ClusterFileRequest, refusal: String?)
        case clientRequested(RequestID, ClientRequest, by: ClientIdentity)
        /// The node list was reloaded; it is sorted by ID. Removed nodes stay in the CIB until an administrator deletes
        /// them.
        case nodesConfigured([NamedNode])
        /// corosync.conf was reloaded on a node with `watchdog_fencing`.
        case watchdogConfigured(WatchdogLimits)
        /// The one-minute load average. It is reported about twice a minute.
        case loadMeasured(Double)
        /// The daemon was asked to stop (SIGTERM or the service manager). Resources move away, and then
        /// `.exit(.shutDown)` follows.
        case shutdownRequested
    }

    /// An action that the driver must perform. Effects must be performed in order.
    package enum Effect: Sendable, Equatable {
        case messaging(MessagingRequest)
        /// Arms a timer, replacing an equal one that is already armed.
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// Durably writes the CIB (if given) and then its lineage. It is answered by `.documentStored` or
        /// `.storeFailed`. Only one write is in progress at a time.
        case store(CIBStoreID, CIBDocument?, CIBLineage)
        /// Runs an agent. It is always answered by `.agentFinished`.
        case runAgent(AgentRun, AgentInvocation)
        /// Terminates an agent early. `.agentFinished` still follows.
        case terminateAgent(AgentRun)
        /// Controls the connection to a remote node. Its state changes arrive as `.remoteLineChanged`.
        case remoteLine(RemoteSocketRequest)
        /// A message from a client on a remote node, forwarded by the daemon there. It is answered by
        /// `.remoteClientReply`.
        case remoteClientMessage(XMLElement, of: String)
        /// The connection to a remote node has ended, and so have the connections of its clients.
        case remoteClientsDisconnected(of: String)
        /// Runs the scheduler on a snapshot. It is answered by `.scheduleComputed`. A newer request supersedes an older
        /// one, whose answer is then ignored and may be omitted.
        case computeSchedule(ScheduleID, snapshot: XMLElement, now: WallTime)
        /// Stores a secret on this node and answers the waiting request. With `isCopy`, it is stored only if the
        /// existing one is older.
        case storeSecret(Secret, isCopy: Bool, for: RequestID?)
        /// Reads this node's secrets. It is answered by `.secretsRead` if there are any.
        case readSecrets
        /// Changes and reloads this node's files, or does a dry run. It is answered by `.filesChanged`.
        case changeFiles(ClusterFileRequest)
        case respond(RequestID, ClientResponse)
        case publish(ClusterEvent)
        case report(LogLevel, String)
        /// The daemon must exit. This is the last effect.
        case exit(ExitReason)
    }

    /// The timers of a resource manager. The driver keeps at most one timer armed for each value.
    package enum Timer: Hashable, Sendable {
        /// Ends the wait for configured nodes after a cold start.
        case startWait
        /// A new transition is due because of `cluster-recheck-interval` or a time that the scheduler specified.
        case recheck
        /// A node did not report an action's result within its timeout plus `cluster-delay`.
        case action(key: String)
        /// The next heartbeat to the other members is due.
        case heartbeat
        /// Pacemaker stopped on a node and has not restarted.
        case pacemakerGrace
        /// This node asked to leave the group and has not received confirmation.
        case departure
        /// A timer of this node's executor, or of the executor for a connected remote node.
        case executor(OperationExecutor.Timer, remote: String? = nil)
        /// A timer of the connection to a remote node.
        case remote(String, RemoteConnection.Timer)
        case fencer(Fencer.Timer)
        /// The clean shutdown has taken longer than `shutdown-escalation`.
        case shutdownEscalation
        /// A failed fencing or scheduler run is due to be retried.
        case retry
        /// No event has requested a transition for `transition-delay`.
        case transitionDelay
        /// The backoff after repeated identical transitions is over.
        case pause
        /// This node attribute has been unchanged for its dampening delay.
        case attribute(String)
        /// A CIB write is taking too long, or a failed one is due to be retried.
        case store
    }
}

/// Identifies one run of an agent. The executor, the fencer and alerts number their runs independently.
package enum AgentRun: Hashable, Sendable, CustomStringConvertible {
    case executor(AgentRunID)
    case fencer(AgentRunID)
    /// A run of an alert agent. It should be allowed to finish even if the daemon exits.
    case alert(AgentRunID)

    package var description: String {
        switch self {
        case .executor(let id): "executor \(id)"
        case .fencer(let id): "fencer \(id)"
        case .alert(let id): "alert \(id)"
        }
    }
}

/// The sequence number of a scheduler run.
package struct ScheduleID: Hashable, Sendable, CustomStringConvertible {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package var description: String { String(rawValue) }
}

/// The number that the I/O layer gave a client's request. It is unique among this node's open requests.
package struct RequestID: Hashable, Sendable, CustomStringConvertible {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package var description: String { String(rawValue) }
}

extension RequestID {
    /// The first number for requests from Pacemaker-compatible clients. The local API counts from 1.
    package static let firstOfPacemakerClients = RequestID(1 << 62)

    package var isOfPacemakerClient: Bool { rawValue >= Self.firstOfPacemakerClients.rawValue }
    package var next: RequestID { RequestID(rawValue &+ 1) }
}

/// The reason why the daemon must exit.
package enum ExitReason: Sendable, Equatable, CustomStringConvertible {
    /// A clean shutdown is complete. The exit status is 0, and the service manager must not restart the daemon.
    case shutDown
    /// This node was fenced by a peer but is still running. The daemon must stop at once and must not restart
    /// automatically. With `resetsMachine`, the node must be reset before anything else.
    case fenced(by: String, resetsMachine: Bool)
    /// This node cannot continue, for example because it cannot store the CIB or has violated the protocol. The daemon
    /// may be restarted.
    case failed(String)
    /// This node's software is incompatible with that of the other nodes. Restarting it would not help.
    case incompatible(String)

    package var description: String {
        switch self {
        case .shutDown: "clean shutdown"
        case .fenced(let peer, _): "this node was fenced by \(peer)"
        case .failed(let reason), .incompatible(let reason): reason
        }
    }
}
