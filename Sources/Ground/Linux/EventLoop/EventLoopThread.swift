internal import CLinux
internal import Glibc

/// A thread that runs its own event loop.
package struct EventLoopThread: Sendable {
    package let handle: LoopHandle
    private let thread: pthread_t

    /// Starts a thread that runs `loop`. From then on, other threads may use only the loop's handle and mailboxes.
    ///
    /// - Parameters:
    ///   - name: shown by ps(1) and debuggers; truncated to 15 bytes.
    ///   - setUp: runs first, on the new thread. Its result is kept alive until the loop ends.
    package static func start(
        name: String, loop: sending EventLoop, setUp: @escaping @Sendable (EventLoop) -> AnyObject? = { _ in nil }
    ) throws(SystemCallFailure) -> EventLoopThread {
        let handle = loop.handle
        let start = ThreadStart(name: name, loop: loop, setUp: setUp)
        var thread = pthread_t()
        let code = pthread_create(
            &thread, nil,
            { argument in
                if let argument { Unmanaged<ThreadStart>.fromOpaque(argument).takeRetainedValue().run() }
                return nil
            }, Unmanaged.passRetained(start).toOpaque())
        if code != 0 { throw SystemCallFailure("pthread_create", code: code) }
        return EventLoopThread(handle: handle, thread: thread)
    }

    /// Starts a thread with a new loop.
    package static func start(
        name: String, setUp: @escaping @Sendable (EventLoop) -> AnyObject?
    ) throws(SystemCallFailure) -> EventLoopThread {
        try start(name: name, loop: try EventLoop(), setUp: setUp)
    }

    /// Waits until the thread has exited. Call it once, from another thread, after stopping the loop.
    package func join() { pthread_join(thread, nil) }

    /// Lets the thread exit without being joined. Call it once, instead of `join`.
    func detach() { pthread_detach(thread) }
}

/// The arguments of a new thread. The starting thread creates them, and only the new thread uses them afterwards.
private final class ThreadStart {
    let name: String
    let loop: EventLoop
    let setUp: @Sendable (EventLoop) -> AnyObject?

    init(name: String, loop: EventLoop, setUp: @escaping @Sendable (EventLoop) -> AnyObject?) {
        self.name = name
        self.loop = loop
        self.setUp = setUp
    }

    func run() {
        lockstep_name_thread(name)
        lockstep_report_crashes_of_thread()
        let owner = setUp(loop)
        loop.run()
        withExtendedLifetime(owner) {}
    }
}
