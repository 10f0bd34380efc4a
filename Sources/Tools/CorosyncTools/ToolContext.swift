internal import CorosyncIPC
internal import Glibc
internal import Linux
internal import ToolSupport

/// How a tool was called, where its daemon is, and where it prints.
struct ToolContext {
    /// The program name exactly as it was invoked.
    let program: String
    /// The location of the daemon's sockets.
    let place: ServiceSocketLocation
    let console = Console.plain()

    init(program: String, place: ServiceSocketLocation = .machine) {
        (self.program, self.place) = (program, place)
        console.buffersOutput = true
    }

    /// The program name without its directory.
    var shortName: String { program.split(separator: "/").last.map(String.init) ?? program }

    /// Corosync's tools ignore surplus arguments, so a script that passes one must keep working.
    func warn(ofIgnored words: some Sequence<String>) {
        for warning in ignoredArgumentWarnings(words) { console.plainError("\(shortName): \(warning)") }
    }
}

/// Thrown to exit a tool after any message has been printed.
struct ToolExit: Error {
    var status: Int32

    static let success = ToolExit(status: 0)
    static let failure = ToolExit(status: 1)
}
