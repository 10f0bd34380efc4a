internal import AISClient
internal import AISServices
internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ToolSupport

/// How long a command waits for a request that the cluster normally answers at once.
let requestTimeout = Duration.seconds(30)
/// The pause between attempts while the services are unavailable.
let retryInterval = Duration.milliseconds(200)

/// Connects a command to the AIS services of its node, and explains failures.
struct AISConnector {
    private let root: String?
    let programName: String

    init(_ session: Session) { (root, programName) = (session.root, session.programName) }

    var socket: String { NodeDirectory(root: root).aisSocket }

    /// Runs `body` with a new AIS session, and converts an `AISClientFailure` into a `CommandFailure`.
    func withClient<Value>(_ body: (AISClient) throws -> Value) throws -> Value {
        do { return try body(try AISClient(path: socket)) } catch let failure as AISClientFailure {
            throw commandFailure(failure)
        }
    }

    func commandFailure(_ failure: AISClientFailure) -> CommandFailure {
        switch failure {
        case .cannotConnect(let cause) where cause.code == ENOENT && fileExists(NodeDirectory(root: root).socket):
            CommandFailure(
                .disconnected, "lockstepd does not provide the AIS services (\(cause))",
                advice: "If you have upgraded Lockstep on this node, restart the daemon.")
        case .cannotConnect(let cause) where cause.code == ENOENT || cause.code == ECONNREFUSED:
            CommandFailure(
                .disconnected, "lockstepd is not running (\(cause))",
                advice: DaemonDownAdvice(programName: programName, root: root).advice)
        case .cannotConnect, .disconnected: CommandFailure(.disconnected, failure.description)
        case .timedOut: CommandFailure(.timeout, failure.description)
        case .unavailable: CommandFailure(.temporaryFailure, failure.description)
        case .refused(.access):
            CommandFailure(
                .insufficientPrivileges, "permission denied: this user may not use the AIS services",
                advice: "Run the command as root, or add the user or group to the uidgid section of corosync.conf.")
        case .refused: CommandFailure(.failure, failure.description)
        case .malformedReply: CommandFailure(.protocolError, failure.description)
        }
    }
}

/// The `--output-as` option of the AIS commands.
let formatOption = CommandOption(
    "output-as", value: "FORMAT", choices: ["text", "json"], "Output format: text or json")

extension Arguments {
    var wantsJSON: Bool { value("output-as") == "json" }

    /// Returns the first positional argument as the name of a lock or checkpoint.
    func name(of kind: String) throws(CommandFailure) -> AISName {
        guard let word = word(0), !word.isEmpty else { throw .usage("the name of a \(kind) is required") }
        guard word.utf8.count <= AISName.lengthLimit else {
            throw .usage("the name of a \(kind) must not be longer than \(AISName.lengthLimit) bytes")
        }
        return AISName(word)
    }

    func expectWords(atMost count: Int) throws(CommandFailure) {
        if let extra = word(count) { throw .usage("unexpected argument \"\(extra)\"") }
    }
}
