package import Basics
internal import CLinux
internal import Glibc

/// A single-threaded event loop over file descriptors, timers and one ordered inbox.
///
/// It is confined to one thread. Handlers run one at a time and to completion, so their shared state needs no lock.
/// Other threads reach the loop only through ``handle`` and mailboxes.
///
/// Each iteration serves ready descriptors, then posted work, then due timers. Work posted during an iteration waits
/// for the next one, so a busy inbox cannot starve the descriptors. Timers fire up to a millisecond late, but never
/// early.
///
/// - Source: epoll(7), eventfd(2).
package final class EventLoop {
    private struct Watch {
        let generation: UInt32
        let handler: (Readiness) -> Void
    }

    private let poller: Int32
    private let inbox: LoopInbox
    private var watches: [Int32: Watch] = [:]
    private var lastGeneration: UInt32 = 0
    private var timers = TimerQueue<() -> Void>()
    /// For each timeout, the timer that runs for it now.
    private var timeouts: [TimerID: TimerID] = [:]
    private let pauses = Pauses()
    private var isStopping = false
    /// Whether the inbox has signaled that it contains work.
    private var hasPostedWork = false
    private var events = [epoll_event](repeating: epoll_event(), count: 64)

    /// Creates an event loop. Throws if the process is out of file descriptors or memory.
    package init() throws(SystemCallFailure) {
        inbox = try LoopInbox()
        poller = epoll_create1(Int32(EPOLL_CLOEXEC))
        if poller < 0 { throw .latest("epoll_create1") }
        try watch(inbox.wakeDescriptor, for: .readable) { [unowned self] _ in hasPostedWork = true }
    }

    deinit {
        inbox.close()
        close(poller)
    }

    /// The handle through which other threads post work.
    package var handle: LoopHandle { LoopHandle(inbox: inbox) }

    /// Creates a mailbox for one message type. `receiver` runs on this loop's thread.
    package func makeMailbox<Message: Sendable>(_ receiver: @escaping (Message) -> Void) -> Mailbox<Message> {
        Mailbox(handle: handle, receiver: receiver)
    }

    // MARK: Descriptors

    /// Calls `handler` whenever `descriptor` is ready (level-triggered), until ``unwatch(_:)``.
    ///
    /// Unwatch before closing the descriptor. A descriptor has one handler: a second call replaces the first.
    package func watch(
        _ descriptor: Int32, for readiness: Readiness, handler: @escaping (Readiness) -> Void
    ) throws(SystemCallFailure) {
        lastGeneration &+= 1
        let isKnown = watches[descriptor] != nil
        var event = epoll_event()
        event.events = readiness.epollEvents
        event.data.u64 = UInt64(lastGeneration) << 32 | UInt64(UInt32(bitPattern: descriptor))
        if epoll_ctl(poller, isKnown ? EPOLL_CTL_MOD : EPOLL_CTL_ADD, descriptor, &event) != 0 {
            throw .latest("epoll_ctl on descriptor \(descriptor)")
        }
        watches[descriptor] = Watch(generation: lastGeneration, handler: handler)
    }

    /// Stops watching a descriptor. Its handler does not run again, even for readiness that was already reported.
    package func unwatch(_ descriptor: Int32) {
        guard watches.removeValue(forKey: descriptor) != nil else { return }
        var unused = epoll_event()
        _ = epoll_ctl(poller, EPOLL_CTL_DEL, descriptor, &unused)
    }

    // MARK: Timers

    /// Runs `work` once, at or after `deadline`. A deadline in the past fires in this iteration or the next.
    @discardableResult
    package func schedule(at deadline: Instant, _ work: @escaping () -> Void) -> TimerID {
        timers.insert(work, at: deadline)
    }

    /// Runs `work` once, after `delay` or later.
    @discardableResult
    package func schedule(after delay: Duration, _ work: @escaping () -> Void) -> TimerID {
        schedule(at: .now() + delay, work)
    }

    /// Cancels a timer. Does nothing if it has already fired or been cancelled.
    package func cancel(_ timer: TimerID) { timers.remove(timeouts.removeValue(forKey: timer) ?? timer) }

    /// Runs `work` once, when the loop has run for `limit`. Its pauses do not count; see `PauseMeter`.
    @discardableResult
    package func scheduleTimeout(after limit: Duration, _ work: @escaping () -> Void) -> TimerID {
        let meter = measurePauses()
        let deadline = Instant.now() + limit
        var id: TimerID?
        let first = schedule(at: deadline) { [unowned self] in if let id { expire(id, at: deadline, meter, work) } }
        (id, timeouts[first]) = (first, first)
        return first
    }

    private func expire(_ timeout: TimerID, at deadline: Instant, _ meter: PauseMeter, _ work: @escaping () -> Void) {
        let later = deadline + meter.take()
        guard later > deadline else {
            timeouts[timeout] = nil
            return work()
        }
        timeouts[timeout] = schedule(at: later) { [unowned self] in expire(timeout, at: later, meter, work) }
    }

    package func measurePauses() -> PauseMeter { PauseMeter(pauses) }

    // MARK: Running

    /// Runs the loop until ``stop()`` is called. Work that is posted after that is discarded.
    package func run() {
        isStopping = false
        while !isStopping { runOnce(waitingAtMost: nil) }
        inbox.close()
    }

    /// Makes `run` return after the current iteration.
    package func stop() { isStopping = true }

    /// Runs one iteration, waiting at most `limit` for an event if a limit is given.
    package func runOnce(waitingAtMost limit: Duration?) {
        let count = waitForEvents(milliseconds: waitMilliseconds(limit: limit))
        for index in 0..<count { dispatch(events[index]) }
        // Checking the inbox costs a system call, which most iterations of a busy loop can avoid.
        if hasPostedWork {
            hasPostedWork = false
            for work in inbox.takeAll() { work(self) }
        }
        let now = Instant.now()
        pauses.check(at: now)
        while let work = timers.popDue(at: now) { work() }
    }

    private func waitMilliseconds(limit: Duration?) -> Int32 {
        var wait: Int64? = limit.map { max(0, $0.milliseconds) }
        if pauses.areMeasured { wait = min(wait ?? .max, Pauses.tick.milliseconds) }
        if let deadline = timers.nextDeadline {
            let nanoseconds = max(0, (deadline - .now()).nanoseconds)
            // Rounded up, because waking early would only mean waiting again.
            let milliseconds = nanoseconds / 1_000_000 + (nanoseconds % 1_000_000 == 0 ? 0 : 1)
            wait = min(wait ?? milliseconds, milliseconds)
        }
        return wait.map { Int32(clamping: $0) } ?? -1
    }

    private func waitForEvents(milliseconds: Int32) -> Int {
        let count = epoll_wait(poller, &events, Int32(events.count), milliseconds)
        if count >= 0 { return Int(count) }
        // All other errors from epoll_wait(2) indicate invalid arguments.
        precondition(errno == EINTR, "epoll_wait: error \(errno)")
        return 0
    }

    private func dispatch(_ event: epoll_event) {
        let descriptor = Int32(bitPattern: UInt32(truncatingIfNeeded: event.data.u64))
        // An earlier handler in this iteration may have removed this watch and reused the descriptor number.
        guard let watch = watches[descriptor], watch.generation == UInt32(event.data.u64 >> 32) else { return }
        watch.handler(Readiness(epollEvents: event.events))
    }
}
