package import AISNode
internal import AISServices
package import Basics
package import Linux
package import LocalIPC

/// Runs a node's AIS services on an event loop: it passes events to `AISNode` and performs the effects.
///
/// The services are dormant until a client connects to any node. Until then, the driver only remembers the latest
/// configuration and membership, and sends no messages.
package final class AISDriver {
    package enum Message: Sendable {
        case event(AISNode.Event)
        /// Takes over a client that has come through the local API.
        case adopt(NewClient)
        /// The answer to `Callbacks.authorize`.
        case authorized(ConnectionQuota.Rank)
        /// A liveness check: the driver calls the closure.
        case probed(@Sendable () -> Void)
        /// Stops the commands that run under a lock, and calls the closure when they have ended.
        case shutDown(@Sendable () -> Void)
        /// Disconnects all clients, and calls the closure when the other nodes have released what they held.
        case leave(@Sendable () -> Void)
    }

    package struct Callbacks: Sendable {
        /// Sends requests to the messaging layer, in order, and with safe delivery if `isSafe` is set.
        package var send: @Sendable ([MessagingRequest], _ isSafe: Bool) -> Void = { _, _ in }
        /// Looks up the rank of a user other than root and the daemon's own. It must arrive as `Message.authorized`.
        package var authorize: @Sendable (_ user: UInt32, _ group: UInt32) -> Void = { _, _ in }
        /// Called once, when the services are first needed. From then on they need `AISNode.Event.fencingChanged`.
        package var activated: @Sendable () -> Void = {}
        /// Stores the token reservation. `AISNode.Event.reservationStored` must follow.
        package var storeReservation: @Sendable (UInt64) -> Void = { _ in }
        package var log: @Sendable (LogLevel, String) -> Void = { _, _ in }
        /// Asks the daemon to exit, for the given reason.
        package var exit: @Sendable (String) -> Void = { _ in }

        package init() {}
    }

    private let settings: AISNode.Settings
    private let loop: EventLoop
    private let callbacks: Callbacks
    private var server: ClientServer?
    private var activation = Activation()
    private var node: AISNode?
    private var isFlushScheduled = false
    private var wakeUp: (time: Instant, timer: TimerID)?
    private var afterRevocation: (@Sendable () -> Void)?
    private var afterLeaving: (@Sendable () -> Void)?

    /// Creates the socket at `path`. The caller must join the process group `GroupName.ais`.
    package init(
        _ settings: AISNode.Settings, path: String, loop: EventLoop, callbacks: Callbacks
    ) throws(SystemCallFailure) {
        self.settings = settings
        self.loop = loop
        self.callbacks = callbacks
        server = try ClientServer(
            path: path, node: settings.member.node, firstSession: settings.incarnation >> 1, loop: loop,
            callbacks: .init(
                authorize: callbacks.authorize, report: { [unowned self] in handle($0) },
                warn: { callbacks.log(.warning, $0) }))
    }

    package func receive(_ message: Message) {
        switch message {
        case .event(let event): handle(event)
        case .adopt(let client): server?.adopt(client)
        case .authorized(let rank): server?.authorized(rank)
        case .probed(let answer): answer()
        case .shutDown(let done):
            handle(.shutdownRequested)
            if node == nil { done() } else { afterRevocation = done }
        case .leave(let done):
            server?.close()
            handle(.leaveRequested)
            if node == nil { done() } else { afterLeaving = done }
        }
    }

    private func handle(_ event: AISNode.Event) {
        let (now, wallTime) = (Instant.now(), WallTime.now())
        if node == nil {
            guard let events = activation.receive(event) else { return }
            node = AISNode(settings)
            callbacks.activated()
            callbacks.send([.witness(.applicationsConnected)], false)
            for event in events { node?.receive(event, at: now, wallTime: wallTime) }
        } else {
            node?.receive(event, at: now, wallTime: wallTime)
        }
        if isFlushScheduled { return }
        isFlushScheduled = true
        loop.schedule(at: .origin) { [unowned self] in
            isFlushScheduled = false
            flush()
        }
    }

    private func flush() {
        var requests: [MessagingRequest] = []
        var needsSafeDelivery = false
        for effect in node?.flush(at: .now(), wallTime: .now()) ?? [] {
            switch effect {
            case .multicast(let payload, let isSafe):
                requests.append(.multicast(.ais, payload))
                needsSafeDelivery = needsSafeDelivery || isSafe
            case .send(let frame, let session): server?.send(frame, to: session)
            case .setReading(let session, let isReading): server?.setReading(session, isReading)
            case .disconnect(let session): server?.disconnect(session)
            case .awaitClose(let session): server?.awaitClose(of: session)
            case .storeReservation(let ceiling): callbacks.storeReservation(ceiling)
            case .log(let level, let text): callbacks.log(level, text)
            case .exit(let reason): callbacks.exit(reason)
            }
        }
        if !requests.isEmpty { callbacks.send(requests, needsSafeDelivery) }
        server?.flush()
        if afterRevocation != nil, node?.hasRevokedSessions == false { afterRevocation.take()?() }
        if afterLeaving != nil, node?.hasLeft == true { afterLeaving.take()?() }
        scheduleWakeUp()
    }

    /// A timer that fires too early is harmless, so it is replaced only by an earlier one.
    private func scheduleWakeUp() {
        guard let time = node?.nextWakeUp, wakeUp.map({ time < $0.time }) ?? true else { return }
        if let wakeUp { loop.cancel(wakeUp.timer) }
        // Never in the past, so that the sockets are served between two flushes.
        let timer = loop.schedule(at: max(time, .now())) { [unowned self] in
            wakeUp = nil
            flush()
        }
        wakeUp = (time, timer)
    }
}
