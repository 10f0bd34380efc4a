internal import CorosyncIPC
internal import Glibc
internal import Linux
internal import ToolSupport

/// A tool's output streams and the location of its daemon. As in C programs, standard output is buffered and standard
/// error is not.
final class ToolStreams {
    /// The program name exactly as it was invoked.
    let program: String
    /// The location of the daemon's sockets.
    let place: ServiceSocketLocation
    private var waiting = ""
    private let sink: (_ isError: Bool, String) -> Void

    init(
        program: String, place: ServiceSocketLocation = .machine,
        sink: @escaping (_ isError: Bool, String) -> Void = ToolStreams.toTerminal
    ) {
        self.program = program
        self.place = place
        self.sink = sink
    }

    deinit { flush() }

    /// The program name without its directory.
    var shortName: String { program.split(separator: "/").last.map(String.init) ?? program }

    func write(_ text: String) {
        waiting += text
        if waiting.utf8.count > 1 << 16 { flush() }
    }

    func print(_ line: String = "") { write(line + "\n") }

    func complain(_ line: String) { sink(true, line + "\n") }

    /// Corosync's tools ignore surplus arguments, so a script that passes one must keep working.
    func warn(ofIgnored words: some Sequence<String>) {
        for warning in ignoredArgumentWarnings(words) { complain("\(shortName): \(warning)") }
    }

    func flush() {
        if !waiting.isEmpty { sink(false, waiting) }
        waiting = ""
    }

    private static func toTerminal(_ isError: Bool, _ text: String) { write(text, to: isError ? 2 : 1) }

    /// Writes the text to a descriptor, stopping at the first error.
    static func write(_ text: String, to descriptor: Int32) {
        writeAll(descriptor, Array(text.utf8))
    }
}

/// Thrown to exit a tool after any message has been printed.
struct ToolExit: Error {
    var status: Int32

    static let success = ToolExit(status: 0)
    static let failure = ToolExit(status: 1)
}
