package import Basics
package import CorosyncConf
package import Messaging

/// A service that local clients reach through libqb IPC, such as cpg or cmap. It is a pure core with per-connection
/// state.
///
/// ``MessagingDaemon`` owns one instance of each service and calls it in the order of the messaging thread's inbox. A
/// service never sees another service's clients. For each client, there is one `connected` call, then its requests in
/// order, and then one `disconnected` call, after which nothing may be sent to it. A service appends its effects in the
/// order in which they must happen.
///
/// - libqb clients wait for one response at a time. Every request gets exactly one `respond`, immediately or later,
///   except those that the library sends without waiting (`cpg_mcast_joined`). The response to a malformed request is
///   ``ResponseHeader/failure(_:)``.
/// - `sendEvent` goes to the client's dispatch function. The I/O layer disconnects a client that lets too many events
///   queue up. Neither effect ever blocks.
/// - Requests are untrusted. Decode them with ``LocalRequest/body(after:)`` and `WireReader`, which check every length.
/// - `node` is read-only. To make it act, append `.messaging(…)`, which is processed after the call returns.
package protocol LocalService: Sendable {
    mutating func connected(_ client: LocalClient, node: borrowing MessagingNode, into effects: inout [ServiceEffect])

    mutating func requested(
        _ request: LocalRequest, by client: LocalClient, node: borrowing MessagingNode,
        into effects: inout [ServiceEffect])

    mutating func disconnected(_ client: LocalClient, into effects: inout [ServiceEffect])

    /// Handles a notification about the cluster or the daemon, such as a membership change. Notifications about process
    /// groups go only to the cpg service. All others go to every service, in the same order.
    mutating func received(
        _ notice: ServiceNotice, node: borrowing MessagingNode, at now: Instant, into effects: inout [ServiceEffect])
}

/// A notification for the local services.
package enum ServiceNotice: Sendable {
    /// A new ring has formed and its members have exchanged their services' state. The value lists the members, and the
    /// nodes that joined or left.
    case synchronized(NodeMembership)
    /// The members of a new ring are exchanging votes and consulting the quorum device. `quorumChanged` follows.
    case votingBegan(RingID, members: [NodeID])
    /// The quorum decision, sent after every synchronization and whenever votes change.
    case quorumChanged(QuorumView)
    /// The send queue became full or has room again.
    case flowControlChanged(isBlocked: Bool)
    /// A process group's membership changed. The event is for the local client with this process ID.
    case groupEvent(MessagingEvent, processID: UInt32)
    case groupMessages(GroupDelivery, processIDs: [UInt32])
    case groupFragment(GroupMessageFragment, processID: UInt32)
    /// A cfg service message, such as a reload or shutdown request, arrived from a node. All nodes receive these
    /// messages in the same order.
    case administration(CfgMessage, from: NodeID)
    /// A node announced its `config_version`.
    case configurationVersion(UInt64, of: NodeID)
    /// The link and IPC statistics have been collected, as requested by `DaemonRequest.observeTransport`.
    case statisticsGathered(TransportObservation, ClientStatistics)
    case timerFired(ServiceTimer)
    /// A client's zero-copy buffer has been mapped or read, as requested by a `shareBuffer` or `readBuffer` effect.
    case bufferRead(SharedBufferOutcome, ClientID)
}

/// An action that a service requests. Effects are performed in order.
package enum ServiceEffect: Sendable, Equatable {
    /// Sends the response that the client is waiting for.
    case respond([UInt8], to: ClientID)
    /// Sends an event to the client's dispatch function.
    case sendEvent([UInt8], to: ClientID)
    /// Sends a batch of events to several clients, copying the payloads directly from the packet into each client's
    /// shared memory.
    case sendEvents(EventBatch, to: [ClientID])
    /// Closes a connection and logs the reason. `disconnected` follows.
    case disconnect(ClientID, reason: String)
    case messaging(MessagingNode.Event)
    /// Pauses (true) or resumes (false) reading a service's requests. Paused requests wait in the clients' ring
    /// buffers.
    case holdRequests(LocalServiceKind, Bool)
    /// Maps a CPG client's file as a zero-copy buffer. The first value is the ID assigned to the buffer, which is
    /// written into the file at offset 8. The result arrives as `bufferRead`.
    case shareBuffer(UInt64, path: [UInt8], size: UInt64, with: ClientID)
    case unshareBuffer(UInt64, of: ClientID)
    /// Reads the request that a client wrote into the zero-copy buffer with this ID, after its 16-byte header. The
    /// result arrives as `bufferRead`.
    case readBuffer(UInt64, of: ClientID)
    /// Starts or restarts a timer. Its expiry arrives as `timerFired`.
    case arm(ServiceTimer, after: Duration)
    case cancel(ServiceTimer)
    case report(MessagingReport)
    /// A request for an action outside the local services, such as reloading the configuration or pinging the watchdog.
    case daemon(DaemonRequest)
}

/// The timers of all services.
package enum ServiceTimer: Hashable, Sendable {
    /// The cached statistics have expired.
    case statisticsAge
    /// It is time to gather statistics again for the clients that are tracking statistics keys.
    case statisticsTracking
    /// The time for clients to respond to a shutdown request is over.
    case shutdownVote
    /// The next reading of memory use or load is due.
    case systemMonitor(SystemResource)
    /// The watchdog service is due to check the process or system monitor whose cmap keys have this prefix.
    case watchedResource(String)
    /// The watchdog is due to be pinged.
    case watchdogPing
    /// The witness service is due to check its lease.
    case witness
}

/// A request from a service to the surrounding daemon.
package enum DaemonRequest: Sendable, Equatable {
    /// Collects the link status, and then reports `MessagingDaemon.Event.transportObserved`.
    case observeTransport
    case resetStatistics(StatisticsPart)
    /// Reloads corosync.conf, and then reports `MessagingDaemon.Event.reloaded`. `requester` is the ID of the local
    /// client that is waiting for the result, or 0 if there is none.
    case reload(requester: UInt64)
    /// Applies settings that a client changed through the cmap, if they are valid. The result arrives as
    /// `MessagingDaemon.Event.tuned`.
    case tune(RuntimeOverrides)
    /// Advances a key change. Phase 1 starts encrypting with the new key, and phase 2 discards the old one.
    case changeKeys(phase: UInt32)
    case reopenLogs
    /// Reads the host's current memory use or load, and then reports `MessagingDaemon.Event.systemRead`.
    case readSystem(SystemResource)
    /// Controls the watchdog. Any result arrives as `MessagingDaemon.Event.watchdog`.
    case watchdog(WatchdogRequest)
    case witness(WitnessTask)
    /// Leaves the cluster cleanly, after moving resources to other nodes.
    case leave
    /// Exits immediately.
    case end(reason: String)
}
