package import APIMessages
package import Agents
package import Basics
package import CIB
package import Executor
package import Fencing
package import XMLTree

extension ResourceManagerNode {
    /// An input to the resource manager of one node.
    package enum Event: Sendable, Equatable {
        /// The daemon has started. This must be the first event.
        ///
        /// - `document`: the newest undamaged CIB on disk, or `nil` on a new node.
        /// - `lineage`: the generation number stored with that CIB, which decides whose CIB wins when partitions merge.
        /// - `incarnation`: a number that differs at every start of the daemon, such as the wall clock time in
        ///   nanoseconds.
        case started(document: CIBDocument?, lineage: CIBLineage = .none, incarnation: UInt64)
        case messaging(MessagingEvent)
        /// The messaging layer has formed a ring. See `ClusterEvent.Kind.ringFormed`.
        case ringFormed(description: String, interruption: Duration)
        case timerFired(Timer)
        /// The CIB write that a `.store` effect requested has completed. The data is on disk and will survive a power
        /// failure.
        case documentStored(CIBStoreID)
        /// The CIB write that a `.store` effect requested has failed. The string is the reason.
        case storeFailed(CIBStoreID, String)
        /// An agent process that was started by a `.runAgent` effect has finished.
        case agentFinished(AgentRun, AgentOutcome)
        /// Something has happened to a watched resource. `reason` is a phrase such as "process 815 exited".
        case resourceChanged(ResourceEvent)
        case scheduleComputed(ScheduleID, ScheduleOutcome)
        case remoteConnectionChanged(RemoteSocketEvent)
        /// A reply that must be forwarded to a client on a Pacemaker Remote node. `of` is the name of that node.
        case remoteClientReply(XMLElement, of: String)
        /// This node's stored secrets, as requested by `.readSecrets`. The event is omitted if there are none.
        case secretsRead([Secret])
        /// This node has finished changing corosync.conf or the authentication key, as requested by a `.changeFiles`
        /// effect. `refusal` is `nil` on success; otherwise it says why the change is not possible.
        case filesChanged(ClusterFileRequest, refusal: String?)
        case clientRequested(RequestID, ClientRequest, by: ClientIdentity)
        /// The node list in corosync.conf was reloaded. The payload is the new list, sorted by node ID. Removed nodes
        /// stay in the CIB until an administrator deletes them.
        case nodesConfigured([NamedNode])
        /// corosync.conf was reloaded on a node with `watchdog_fencing`. The payload is the watchdog timeouts that now
        /// apply.
        case watchdogConfigured(WatchdogLimits?)
        /// Reported before the start, and whenever this node begins to use another key.
        case linksProtected(LinkProtection)
        /// The one-minute load average. It is reported about twice a minute.
        case loadMeasured(Double)
        /// Whether any of this node's cluster links has a carrier. It is reported when a node is suspected or lost.
        case carrierRead(Bool)
        /// Whether systemd starts the daemon at boot. It is reported every few seconds, and never without systemd.
        case bootSettingRead(isEnabled: Bool)
        /// The conditions of the units from `.configureUnit`, by name. It is repeated every few seconds.
        case unitsRead([String: UnitCondition])
        /// The addresses from `.watchLinks` whose link has no carrier, by resource.
        case linksRead(dead: [String: LinkLoss])
        /// What has become of the leases from `.planLeases`.
        case leasesChanged(LeaseReport)
        /// The crashes and invariant violations of this node so far. It is repeated every few seconds.
        case defectsRead(NodeDefects)
        /// The daemon was asked to stop (SIGTERM or the service manager). Resources move away, and then
        /// `.exit(.shutDown)` follows.
        case shutdownRequested
        /// No command runs under a lock on this node any more, as `.stopLockHolders` requested.
        case lockHoldersStopped
        /// Applications have begun to use the AIS services, on any node.
        case applicationsConnected
    }

    /// An action that the resource manager asks its caller (the daemon or the simulator) to perform, such as sending a
    /// message or running an agent. Effects must be performed in order.
    package enum Effect: Sendable, Equatable {
        case messaging(MessagingRequest)
        /// Starts a timer. If the same timer is already running, it is restarted with the new delay.
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// Writes the CIB durably to disk, followed by its lineage (the generation number that decides whose CIB wins
        /// when partitions merge). If the CIB is `nil`, only the lineage is written.
        ///
        /// The result arrives as `.documentStored` or `.storeFailed` with the same ID. Only one write is in progress at
        /// a time.
        case store(CIBStoreID, CIBDocument?, CIBLineage)
        /// Runs a resource, fence or alert agent. Its result always arrives as `.agentFinished`.
        case runAgent(AgentRun, AgentInvocation)
        /// Terminates an agent early. `.agentFinished` still follows.
        case terminateAgent(AgentRun)
        /// Writes to the journal that the next daemon reads, unless the host reboots first.
        case noteInJournal(JournalNote)
        /// Starts watching a resource that runs on this node. Events arrive as `.resourceChanged`.
        case watchResource(ResourceWatch)
        case unwatchResource(String)
        /// Sets the drop-in of a configured systemd unit, whose condition then arrives in `.unitsRead`. `nil` means
        /// that the unit is no longer configured.
        case configureUnit(String, UnitControl?)
        /// Replaces the addresses whose links are watched. Changes arrive as `.linksRead`.
        case watchLinks([ServiceAddress])
        /// Replaces the leased addresses. Changes arrive as `.leasesChanged`.
        case planLeases(LeasePlan)
        /// Performs a socket operation, such as opening the connection, for a Pacemaker Remote node. Changes in the
        /// socket's state arrive as `.remoteConnectionChanged` events.
        case remoteConnection(RemoteSocketRequest)
        /// Handles a request from a client that runs on a Pacemaker Remote node, whose daemon has forwarded it. `of` is
        /// the name of that node. The reply arrives as a `.remoteClientReply` event.
        case remoteClientMessage(XMLElement, of: String)
        /// The connection to a remote node has ended, and so have the connections of its clients.
        case remoteClientsDisconnected(of: String)
        /// Runs the scheduler on a snapshot of the CIB. The result arrives as `.scheduleComputed`. A newer request
        /// supersedes an older one, whose result is then ignored and may be omitted.
        case computeSchedule(ScheduleID, snapshot: XMLElement, now: WallTime)
        /// Stores a secret resource parameter on this node.
        ///
        /// - `isCopy`: whether this is a copy of an existing secret that a member has shared, not a new value. A copy
        ///   replaces the stored secret only if the stored one is older.
        /// - `for`: the client request to answer afterwards, if any.
        case storeSecret(Secret, isCopy: Bool, for: RequestID?)
        /// Reads this node's stored secrets. If there are any, they arrive as `.secretsRead`.
        case readSecrets
        /// Changes corosync.conf or the authentication key on this node and reloads it. If the request is a dry run,
        /// only checks that the change is possible. The result arrives as a `.filesChanged` event.
        case changeFiles(ClusterFileRequest)
        /// Stops the commands that run under a lock on this node, and admits no new ones. `.lockHoldersStopped` follows
        /// once all of them have exited, however long that takes.
        case stopLockHolders
        case respond(RequestID, ClientResponse)
        case publish(ClusterEvent)
        case report(LogLevel, String)
        /// The daemon must exit. This is the last effect.
        case exit(ExitReason)
    }

    /// The timers of a resource manager. Each value identifies one timer, so arming the same value again restarts that
    /// timer.
    package enum Timer: Hashable, Sendable {
        /// Ends the wait for configured nodes after a cold start.
        case startWait
        /// Ends the DC's wait for the reports of joining members.
        case joinReports
        /// Ends the grace period in which absent nodes are not fenced.
        case lateNodes
        /// Ends the wait for a member's next daemon. If that has joined, the timer has no effect.
        case restartWait
        /// A new transition is due because of `cluster-recheck-interval` or a time that the scheduler specified.
        case recheck
        /// A node did not report an action's result within its timeout plus `cluster-delay`.
        case action(key: String)
        /// An incident may need a message, or a message another attempt.
        case notifications
        /// Time may have decided whether a service is down.
        case outages
        /// The next heartbeat to the other members is due.
        case heartbeat
        /// The grace period after Pacemaker stopped on another node is over, so that node no longer counts as running
        /// Pacemaker.
        case pacemakerGrace
        /// Limits two waits during a shutdown: the wait to finish joining the cluster first, and the wait for
        /// confirmation that this node has left the CPG group. When the timer fires, the daemon exits.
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
        /// `transition-delay` has passed since the last event that called for a new transition, so the scheduler may
        /// run.
        case transitionDelay
        /// Ends the backoff that delays the next scheduler run when the scheduler keeps producing the same transition.
        case pause
        /// A resource that keeps failing may be started again.
        case restartBackoff
        /// A resource that has failed on every node is due to be tried again.
        case failureRetry
        /// The next readiness check is due.
        case readiness
        /// The gates of this node's units are due to be updated.
        case gates
        /// The outages that the other members have recorded are due to be copied.
        case outageCopies
        /// The next search for second copies is due.
        case patrol
        /// A stand-in may be due to hand its address back.
        case leases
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
    /// A run of a `NodeTask`.
    case task(AgentRunID)

    package var description: String {
        switch self {
        case .executor(let id): "executor \(id)"
        case .fencer(let id): "fencer \(id)"
        case .alert(let id): "alert \(id)"
        case .task(let id): "task \(id)"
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
    /// The first request ID used for clients of the Pacemaker-compatible IPC services. Clients of Lockstep's own API
    /// get IDs from 1 upward, so the two ranges do not overlap.
    package static let firstOfPacemakerClients = RequestID(1 << 62)

    package var isOfPacemakerClient: Bool { rawValue >= Self.firstOfPacemakerClients.rawValue }
    package var next: RequestID { RequestID(rawValue &+ 1) }
}

/// The reason why the daemon must exit.
package enum ExitReason: Sendable, Equatable, CustomStringConvertible {
    /// A clean shutdown is complete. The exit status is 0, and the service manager must not restart the daemon.
    case shutDown
    /// As `shutDown`, but the node never joined, so no member has accounted for its resources. If an earlier daemon left
    /// the watchdog armed, it must stay armed.
    case shutDownBeforeJoining
    /// Another host may still be running as this node. This daemon has done nothing, and must not restart.
    case duplicateHost(String)
    /// This node was fenced by a peer but is still running. The daemon must stop at once and must not restart
    /// automatically. If `resetsMachine` is set, the node must be reset immediately.
    case fenced(by: String, resetsMachine: Bool)
    /// This node cannot continue, for example because it cannot store the CIB or has violated the protocol. The daemon
    /// may be restarted.
    case failed(String)
    /// This node's software is incompatible with that of the other nodes. Restarting it would not help.
    case incompatible(String)

    package var description: String {
        switch self {
        case .shutDown: "clean shutdown"
        case .shutDownBeforeJoining: "shutdown before joining the cluster"
        case .fenced(let peer, _): "this node was fenced by \(peer)"
        case .failed(let reason), .incompatible(let reason), .duplicateHost(let reason): reason
        }
    }
}
