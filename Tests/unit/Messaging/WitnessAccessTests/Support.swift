import Basics
import CorosyncConf
import Glibc
import Linux
import Testing
import WitnessAccess
import WitnessProtocol

let keyText = String(repeating: "0f", count: 32) + "\n"
let otherKeyText = String(repeating: "a1", count: 32) + "\n"

func record(_ version: UInt64, owner: UInt32? = nil) -> WitnessRecord {
    WitnessRecord(version: version, author: 7, owner: owner.map { NodeID($0) })
}

extension WitnessClient {
    /// Repeats an exchange that has had no reply, as the daemon does. A busy host can miss its timeout of a second.
    func answer(to request: WitnessRequest) throws(WitnessFailure) -> WitnessRecord? {
        for _ in 0..<60 {
            do { return try exchange(request) } catch { if !error.description.contains("no reply") { throw error } }
        }
        return try exchange(request)
    }
}

/// Returns the text of the failure of an exchange, or "no failure".
func failure(of client: WitnessClient, _ request: WitnessRequest = .read) -> String {
    do { _ = try client.answer(to: request) } catch { return error.description }
    return "no failure"
}

/// A temporary directory with a node's key file and, once started, a real `lockstep-witness`.
final class Site {
    let path: String
    var port: UInt16 = 0
    private var server: Int32?
    var state: String { path + "/state" }
    var keyFile: String { path + "/witness.key" }

    init() throws {
        var template = Array("/tmp/lockstep-witness-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        path = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        try File.write(Array(keyText.utf8), to: keyFile)
    }

    deinit {
        kill()
        _ = try? Subprocess("/bin/rm", ["-rf", path]).run()
    }

    /// The build puts the program in the same directory as the tests.
    private func program(_ arguments: [String]) throws -> Subprocess {
        let own = try #require(realpath("/proc/self/exe", nil))
        defer { free(own) }
        let program =
            "/" + String(cString: own).split(separator: "/").dropLast().joined(separator: "/") + "/lockstep-witness"
        try #require(File.isRegular(program), "build \(program) first")
        return Subprocess(program, arguments, environment: ["LOCKSTEP_WITNESS_STATE=\(state)"])
    }

    @discardableResult
    func run(_ arguments: String..., input: String = keyText) throws -> (status: Int32, text: String) {
        var process = try program(arguments)
        process.input = .bytes(Array(input.utf8))
        let result = try process.capture(includingErrors: true, timeout: .seconds(30))
        return (result.termination.shellStatus, String(decoding: result.output, as: UTF8.self))
    }

    func start(on address: String = "127.0.0.1") throws {
        let log = path + "/log"
        try File.write([], to: log)
        var process = try program(["--bind", address, "--port", "\(port)"])
        (process.output, process.errorOutput) = (.null, .appendingTo(log))
        server = try process.start()
        for _ in 0..<3000 where try !File.readText(log).hasSuffix("\n") { usleep(10_000) }
        let text = try File.readText(log)
        port = try #require(text.split(whereSeparator: \.isWhitespace).last.flatMap { UInt16($0) }, "\(text)")
    }

    func kill() {
        guard let server else { return }
        Glibc.kill(server, SIGKILL)
        _ = try? Subprocess.wait(for: server)
        self.server = nil
    }

    func client(_ id: String = "pair", host: String = "127.0.0.1") -> WitnessClient {
        WitnessClient(WitnessSettings(location: .server(host: host, port: port), id: id), keyFile: keyFile)
    }
}
