/// A worker thread that is still being set up. Its event loop and mailbox exist from the start; the receiver of the
/// messages is set later, and then the thread is started.
///
/// This lets threads that need each other's mailboxes be set up before any of them starts.
package final class LoopWorker<Message: Sendable> {
    package let loop: EventLoop
    package let mailbox: Mailbox<Message>
    private let resident: Resident

    private final class Resident {
        var receive: ((Message) -> Void)?
    }

    package init() throws(SystemCallFailure) {
        let resident = Resident()
        self.resident = resident
        loop = try EventLoop()
        mailbox = loop.makeMailbox { resident.receive?($0) }
    }

    /// Sets the closure that handles the messages posted to `mailbox`. Call it once, before the thread starts.
    package func setReceiver(_ receive: @escaping (Message) -> Void) { resident.receive = receive }

    /// Starts the thread. From then on it owns the loop and everything that the receiver uses.
    package static func start(
        _ loopWorker: sending LoopWorker<Message>, name: String, setUp: @escaping @Sendable () -> Void = {}
    ) throws(SystemCallFailure) -> EventLoopThread {
        try EventLoopThread.start(name: name, loop: loopWorker.loop) { _ in
            setUp()
            return nil
        }
    }
}
