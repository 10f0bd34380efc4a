internal import Glibc
internal import Synchronization

/// Runs jobs that may block, such as file access, in order on a thread of its own.
///
/// Submitting never waits. The thread ends after the queue is released and its jobs are done.
package final class WorkQueue: Sendable {
    private final class Backlog: Sendable { let count = Atomic(0) }

    private let thread: EventLoopThread
    private let limit: Int
    private let unfinished = Backlog()

    /// Creates a queue and starts its thread.
    ///
    /// - Parameters:
    ///   - name: the thread name, truncated to 15 bytes.
    ///   - limit: the maximum number of unfinished jobs. It bounds memory use while a job is stuck.
    package init(name: String, limit: Int = .max) throws(SystemCallFailure) {
        self.limit = limit
        thread = try EventLoopThread.start(name: name) { _ in nil }
    }

    deinit {
        thread.handle.stop()
        thread.detach()
    }

    /// How many jobs are waiting or running.
    package var backlog: Int { unfinished.count.load(ordering: .acquiring) }

    /// Adds a job to the queue without waiting.
    ///
    /// - Parameter isEssential: whether the job is accepted even if the queue is full.
    /// - Returns: `false` if the queue is full and the job was dropped.
    @discardableResult
    package func submit(isEssential: Bool = false, _ job: @escaping @Sendable () -> Void) -> Bool {
        guard isEssential || backlog < limit else { return false }
        unfinished.count.add(1, ordering: .relaxed)
        thread.handle.post { [unfinished] _ in
            job()
            unfinished.count.subtract(1, ordering: .releasing)
        }
        return true
    }

    /// Blocks until all jobs are done, but for no longer than the given time.
    package func drain(within timeout: Duration) {
        let deadline = ContinuousClock.now + timeout
        while backlog > 0, ContinuousClock.now < deadline { usleep(1000) }
    }
}

extension EventLoop {
    /// Reaps a child process that was sent SIGKILL. It polls instead of blocking, because a process in uninterruptible
    /// sleep may take a long time to die. `interval` is the delay before the next attempt, and doubles up to 5 seconds.
    package func reapLater(_ process: Int32, interval: Duration = .milliseconds(1)) {
        guard waitpid(process, nil, WNOHANG) == 0 else { return }
        schedule(after: interval) { [weak self] in self?.reapLater(process, interval: min(interval * 2, .seconds(5))) }
    }
}
