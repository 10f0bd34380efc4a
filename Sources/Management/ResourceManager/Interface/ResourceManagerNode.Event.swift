package import APIMessages
package import Agents
package import CIB
package import ClusterTypes
package import Executor
package import Fencing
package import RemoteExecution
package import XMLTree

extension ResourceManagerNode {
    /// What happens to the resource manager of one node.
    package enum Event: Sendable, Equatable {
        /// The first event. `document` is the stored CIB (newest undamaged copy) or `nil` on a new node, `lineage` what was
        /// stored with it; `incarnation` differs at every start of the daemon (for example the wall clock in nanoseconds).
        case started(document: CIBDocument?, lineage: CIBLineage = .none, incarnation: UInt64)
        case messaging(MessagingEvent)
        case timerFired(Timer)
        /// The document of that `.store` is on disk and will survive a power cut.
        case documentStored(CIBStoreID)
        /// It is not, for a reason in words.
        case storeFailed(CIBStoreID, String)
        /// A run of `.runAgent` ended.
        case agentFinished(AgentRun, AgentOutcome)
        case scheduleComputed(ScheduleID, ScheduleOutcome)
        case remoteLineChanged(RemoteLineEvent)
        /// What a program on a remote node is to be told.
        case remoteProgramTold(XMLElement, of: String)
        /// The answer to `.readSecrets` of a node that has some.
        case secretsRead([Secret])
        /// The answer to `.changeFiles`: `nil`, or why this node cannot do it.
        case filesChanged(ClusterFileOrder, refusal: String?)
        case clientRequested(RequestID, ClientRequest, by: ClientIdentity)
        /// The node list of the configuration was read again, ascending by id. Nodes that it no longer has stay in the document until
        /// somebody deletes them.
        case nodesConfigured([NamedNode])
        /// corosync.conf was read again, on a node with `watchdog_fencing`.
        case watchdogConfigured(WatchdogLimits)
        /// How many processes wanted to run in the last minute, on average; about twice a minute.
        case loadMeasured(Double)
        /// The operator asked the daemon to stop (SIGTERM, service manager): resources move away, then `.exit(.shutDown)`.
        case shutdownRequested
    }

    /// What the driver must do, in order.
    package enum Effect: Sendable, Equatable {
        case messaging(MessagingRequest)
        /// Arms a timer, replacing an armed one that is equal.
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// Writes the document (if there is one), then its lineage, durably and in this order; answered by
        /// `.documentStored` or `.storeFailed`. One is under way at a time.
        case store(CIBStoreID, CIBDocument?, CIBLineage)
        /// Runs a program; answered by `.agentFinished`, always.
        case runAgent(AgentRun, AgentInvocation)
        /// Ends a run before its time; its outcome still comes.
        case terminateAgent(AgentRun)
        /// A line to a remote node; what happens to it comes as `.remoteLineChanged`.
        case remoteLine(RemoteLineRequest)
        /// What a program on a remote node says, as the daemon there passes it on; answered by `.remoteProgramTold`.
        case remoteProgramSaid(XMLElement, of: String)
        /// The connection to a remote node has ended, and with it those of its programs.
        case remoteProgramsEnded(of: String)
        /// Runs the scheduler on a snapshot. Answers with `.scheduleComputed`; a newer request supersedes an older one,
        /// whose answer is then ignored (and need not come).
        case computeSchedule(ScheduleID, snapshot: XMLElement, now: WallTime)
        /// Keeps a secret in this node's files, and answers the request that waits for that. `isCopy`: only if the one there is older.
        case storeSecret(Secret, isCopy: Bool, for: RequestID?)
        /// Reads the secrets of this node; answered by `.secretsRead` when there are any.
        case readSecrets
        /// Changes this node's files and reads them again, or only tries; answered by `.filesChanged`.
        case changeFiles(ClusterFileOrder)
        case respond(RequestID, ClientResponse)
        case publish(ClusterEvent)
        case report(LogLevel, String)
        /// The daemon must end; nothing else follows.
        case exit(ExitReason)
    }

    /// The timers of a resource manager; the driver keeps at most one of each value armed.
    package enum Timer: Hashable, Sendable {
        /// Ends the wait for configured nodes after a cold start.
        case startWait
        /// A new transition is due by time: `cluster-recheck-interval`, or what the scheduler asked for.
        case recheck
        /// An action sent to a node did not report back in its timeout plus `cluster-delay`.
        case action(key: String)
        /// The next heartbeat to the other members is due.
        case heartbeat
        /// Pacemaker stopped on a node, and has not come back.
        case pacemakerGrace
        /// This node asked to leave the group and has not seen that it did.
        case departure
        /// Of an operation on this node, or on a remote node that it is connected to.
        case executor(OperationExecutor.Timer, remote: String? = nil)
        /// Of the connection to a remote node.
        case remote(String, RemoteConnection.Timer)
        case fencer(Fencer.Timer)
        /// The clean shutdown takes longer than `shutdown-escalation`.
        case shutdownEscalation
        /// A failed fencing is tried again, or a failed computation.
        case retry
        /// Nothing new has asked for a schedule for as long as `transition-delay`.
        case transitionDelay
        /// Schedules that repeat themselves have waited long enough.
        case pause
        /// Nobody has changed this node attribute for as long as its delay.
        case attribute(String)
        /// A write of the CIB takes too long, or one that failed is due to be tried again.
        case store
    }
}

/// Names a run of an agent's program: executor, fencer and alerts number theirs independently.
package enum AgentRun: Hashable, Sendable, CustomStringConvertible {
    case executor(AgentRunID)
    case fencer(AgentRunID)
    /// Of a program that is told of an event: it should see its end, also when the daemon ends.
    case alert(AgentRunID)

    package var description: String {
        switch self {
        case .executor(let id): "executor \(id)"
        case .fencer(let id): "fencer \(id)"
        case .alert(let id): "alert \(id)"
        }
    }
}

/// The number of a scheduler run, growing.
package struct ScheduleID: Hashable, Sendable, CustomStringConvertible {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package var description: String { String(rawValue) }
}

/// The number that the edge gave a client's request; unique among the open requests of this node.
package struct RequestID: Hashable, Sendable, CustomStringConvertible {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package var description: String { String(rawValue) }
}

extension RequestID {
    /// The local API counts from 1, programs written for Pacemaker from here.
    package static let firstOfPrograms = RequestID(1 << 62)

    package var isOfPrograms: Bool { rawValue >= Self.firstOfPrograms.rawValue }
    package var next: RequestID { RequestID(rawValue &+ 1) }
}

/// Why the daemon must end.
package enum ExitReason: Sendable, Equatable, CustomStringConvertible {
    /// A clean shutdown is complete: the exit status is 0 and the service manager must not restart the daemon.
    case shutDown
    /// This node was fenced by a peer, yet still runs: it must stop at once and not restart by itself. `resetsMachine`: the machine
    /// must be reset before anything else.
    case fenced(by: String, resetsMachine: Bool)
    /// This node cannot go on (its document cannot be stored, it violates the protocol); it may be restarted.
    case failed(String)
    /// This node's software cannot work with that of the other nodes. Restarting it would not help.
    case incompatible(String)

    package var description: String {
        switch self {
        case .shutDown: "clean shutdown"
        case .fenced(let peer, _): "this node was fenced by \(peer)"
        case .failed(let reason), .incompatible(let reason): reason
        }
    }
}
