internal import Basics
internal import Linux

/// Stores the reservation of fencing tokens on a thread of its own. It is confined to the main thread.
///
/// A full or frozen disk must not stop the services on all nodes, so a write that fails or takes too long counts as done.
/// The other nodes' files and the wall clock then keep the tokens growing.
final class TokenStore {
    private static let timeout = Duration.seconds(5)

    private let file: StoredNumber
    private let loop: EventLoop
    private let log: Log
    private let stored: (UInt64) -> Void
    private lazy var disk = try? WorkQueue(name: "token disk", limit: 16)

    init(file: StoredNumber, loop: EventLoop, log: Log, stored: @escaping (UInt64) -> Void) {
        self.file = file
        self.loop = loop
        self.log = log
        self.stored = stored
    }

    func store(_ ceiling: UInt64) {
        let timer = loop.schedule(after: Self.timeout) { [self] in
            finish(ceiling, problem: "writing \(file.path) has taken more than \(Self.timeout.timeText)")
        }
        let results = loop.makeMailbox { [self] (problem: String?) in
            loop.cancel(timer)
            finish(ceiling, problem: problem)
        }
        disk?.submit { [file] in
            do {
                try file.store(ceiling)
                results.post(nil)
            } catch { results.post("\(error)") }
        }
    }

    private func finish(_ ceiling: UInt64, problem: String?) {
        if let problem {
            log.warning(
                "AIS: \(problem). If all nodes restart and the clock is set back, fencing tokens may be repeated")
        }
        stored(ceiling)
    }
}
