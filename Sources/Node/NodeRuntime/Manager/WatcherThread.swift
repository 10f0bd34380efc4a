internal import Agents
internal import EventLoop
internal import ResourceWatching

/// The thread that watches this node's resources for signs of failure. Recovery does not depend on it, because the
/// recurring monitors run in any case.
struct WatcherThread {
    enum Message: Sendable {
        case watch(ResourceWatch)
        case unwatch(String)
    }

    let mailbox: Mailbox<Message>
    let thread: EventLoopThread

    init(log: Log, manager: Mailbox<ManagerDriver.Message>) throws {
        let worker = try LoopWorker<Message>()
        mailbox = worker.mailbox
        let watcher = ResourceWatcher(
            loop: worker.loop, warn: { log.warning($0) }, trigger: { manager.post(.resourceChanged($0, reason: $1)) })
        worker.setReceiver { message in
            switch message {
            case .watch(let watch): watcher.watch(watch)
            case .unwatch(let resource): watcher.unwatch(resource)
            }
        }
        thread = try LoopWorker.start(worker, name: "resource watch")
    }
}
