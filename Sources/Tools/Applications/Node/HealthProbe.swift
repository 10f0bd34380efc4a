internal import Agents
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Glibc
internal import NetworkAddresses
internal import SystemAccess
internal import ToolReports
internal import URLTransfers

/// `__health MILLISECONDS [RISE]`: runs the health check on standard input. The exit status is 0 if it passes, 1 if it
/// fails, and anything else if it cannot be run.
///
/// With RISE, as after a start, the check must pass that many times in a row, and is retried during the first second.
let healthCommand = Command("__health", "Run a health check") { session, arguments in
    guard let target = HealthCheck.Target(String(decoding: try File.input("-").readAll(), as: UTF8.self)),
        let timeout = arguments.word(0).flatMap({ Int32($0) })
    else { throw CommandFailure.usage("invalid health check") }
    let rise = arguments.word(1).flatMap { Int($0) }
    let lastRetry = ContinuousClock.now + .seconds(rise == nil ? 0 : 1)
    var passes = 0
    while passes < rise ?? 1 {
        if passes > 0 { session.facilities.pause(.seconds(1)) }
        guard let problem = try target.problem(timeout: .milliseconds(timeout)) else {
            passes += 1
            continue
        }
        guard passes == 0, .now < lastRetry else { throw failing(session, printable(problem)) }
        session.facilities.pause(.milliseconds(50))
    }
}

extension HealthCheck.Target {
    /// Runs the check once. Returns why it failed, or `nil` if it passed.
    ///
    /// - Throws: If the check cannot be run at all.
    func problem(timeout: Duration) throws(CommandFailure) -> String? {
        switch self {
        case .url(let url):
            var transfer = HTTPTransfer(url: url, timeout: timeout)
            // A certificate is rarely valid for localhost, and its expiry is not cured by a failover.
            (transfer.usesProxy, transfer.verifiesCertificate) = (false, false)
            do {
                let (status, body) = try transfer.perform()
                guard !(200..<400).contains(status) else { return nil }
                let line =
                    String(decoding: body.prefix(200), as: UTF8.self).split(whereSeparator: \.isNewline).first ?? "<"
                return "HTTP status \(status)" + (line.hasPrefix("<") ? "" : ", \(line)")
            } catch {
                if error.isLibraryMissing { throw CommandFailure(.unavailable, error.description) }
                return error.description
            }
        case .tcp(let host, let port):
            do {
                var problem: String?
                for address in try HostAddress.all(of: host, port: port) {
                    problem = address.connectionProblem(timeout: timeout)
                    if problem == nil { break }
                }
                return problem.map { "cannot connect to \(host) port \(port): \($0)" }
            } catch { return "cannot resolve \(host): \(error)" }
        case .command(let command): return try Self.problem(of: command, timeout: timeout)
        }
    }

    private static func problem(of command: String, timeout: Duration) throws(CommandFailure) -> String? {
        // timeout(1) also ends the command's children.
        let line = #"timeout --signal=KILL "$1" sh -c "$2" 2>&1 | tail -c 1000"#
        let words = ["-o", "pipefail", "-c", line, "check", "\(Double(timeout.milliseconds) / 1000)", command]
        let began = ContinuousClock.now
        let result = systemCommand("bash", words, limit: timeout + .seconds(1))
        if result?.status == 0 { return nil }
        if .now - began >= timeout { return "the command did not finish within \(timeout.timeText)" }
        guard let result, ![126, 127].contains(result.status) else {
            throw CommandFailure(.notInstalled, result?.lines.last ?? "the command did not start")
        }
        return "the command exited with status \(result.status)" + (result.lines.last.map { ", \($0)" } ?? "")
    }
}

extension HostAddress {
    /// Returns why a TCP connection cannot be made, or `nil` if it can.
    func connectionProblem(timeout: Duration) -> String? {
        do {
            var request = pollfd(fd: try connect(), events: Int16(POLLOUT), revents: 0)
            defer { close(request.fd) }
            guard poll(&request, 1, Int32(clamping: timeout.milliseconds)) > 0 else {
                return "no answer within \(timeout.timeText)"
            }
            return Self.failure(of: request.fd)
        } catch { return error.description }
    }
}
