internal import Glibc
internal import Synchronization

/// Records Ctrl-C or a termination signal, so that the demo can stop at its next step and clean up.
enum Interruption {
    private static let flag = Atomic<Bool>(false)

    static var happened: Bool { flag.load(ordering: .relaxed) }

    static func watch() {
        for signal in [SIGINT, SIGTERM, SIGHUP] {
            Glibc.signal(signal) { _ in Interruption.flag.store(true, ordering: .relaxed) }
        }
    }
}
