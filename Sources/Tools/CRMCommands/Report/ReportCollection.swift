internal import AccessControl
internal import Basics
internal import CIB
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import StateStorage
internal import ToolSupport
internal import XMLTree

/// Collects one node's part of a report into a directory. Anything that cannot be collected is listed in `missing.txt`.
final class ReportCollection {
    /// The maximum number of bytes taken from the end of each log.
    private static let logLimit = 32 << 20

    private let session: Session
    private let order: ReportRequest
    private let destination: String
    private let directory: NodeDirectory
    private let logPattern: PatternExpression?
    private var redaction: Redaction
    private var missing: [String] = []

    init(_ session: Session, _ order: ReportRequest, destination: String) {
        self.session = session
        self.order = order
        self.destination = destination
        directory = NodeDirectory(root: session.root)
        let extraNames = order.hidden.flatMap { PatternExpression($0) }
        redaction = Redaction(secrets: SecretDirectory(path: directory.secrets).all()) {
            extraNames?.captures(in: $0) != nil
        }
        if let text = order.logPattern { logPattern = PatternExpression(text) } else { logPattern = nil }
    }

    func collect() throws(CommandFailure) {
        try makeDirectory(destination)
        collectConfiguration()
        takeCommandOutput()
        takeSystem()
        takeLogs()
        takeTransitions()
        if !missing.isEmpty { write("missing.txt", missing.joined(separator: "\n") + "\n") }
    }

    private func write(_ name: String, _ text: String) { write(name, Array(text.utf8)) }

    private func write(_ name: String, _ bytes: [UInt8]) {
        do throws(CommandFailure) { try writeFile("\(destination)/\(name)", bytes, mode: 0o600) } catch {
            missing.append("\(name): \(error.message)")
        }
    }

    // MARK: Configuration

    /// Collects the configuration. This must run first, because it finds the values to redact from everything else.
    private func collectConfiguration() {
        let store = CIBFileStore(directory: directory.cib)
        // If the daemon is down, use the last CIB saved on disk.
        let live = try? session.connection().root()
        for number in store.copies { if let copy = store.copy(number) { redaction.learn(from: copy.root) } }
        if let key = (try? LocalCorosyncConfiguration(session))?.settings.totem.crypto.key {
            redaction.learn(value: key)
        }
        if var root = live ?? store.copies.last.flatMap({ store.copy($0) })?.root {
            redaction.learn(from: root)
            redaction.hide(in: &root)
            write(live == nil ? "cib.on-disk.xml" : "cib.xml", root.formatted())
        } else {
            missing.append("cib.xml: could not read the CIB from the cluster or from disk")
        }
        copy(directory.configuration, as: "corosync.conf", hiding: redaction.configuration)
    }

    private func takeTransitions() {
        let inputs = savedInputs(in: directory.schedulerInputs).filter { order.period.contains(Double($0.time)) }
        guard !inputs.isEmpty, (try? makeDirectory("\(destination)/pengine")) != nil else { return }
        for input in inputs.suffix(200) {
            guard var root = try? readXMLFile(input.path) else { continue }
            redaction.learn(from: root)
            redaction.hide(in: &root)
            let name = input.path.split(separator: "/").last?.prefix { $0 != "." } ?? "input"
            write("pengine/\(name).xml", root.formatted())
        }
    }

    // MARK: Command output

    private func takeCommandOutput() {
        let root = session.root.map { ["--root", $0] } ?? []
        let commands: [(file: String, words: [String])] = [
            ("crm_mon.txt", ["status", "full"]), ("messaging.txt", ["messaging"]), ("verify.txt", ["verify"]),
            ("network.txt", ["cluster", "network", "--all"]), ("explain.txt", ["explain"]),
            ("changes.txt", ["history", "changes"]),
            ("outages.txt", ["history", "outages", "--since", "@\(Int64(order.period.begin))"]),
        ]
        for (file, words) in commands { capture("/proc/self/exe", root + words, as: file) }
    }

    private func takeSystem() {
        // The arguments of a process can contain passwords.
        let script = """
            uname -a; cat /etc/os-release; uptime; free -m; df -h; ip -s address; ip route; ps -eo pid,ni,stat,etime,rss,comm
            dpkg-query -W lockstep corosync pacemaker resource-agents fence-agents libknet1 2>/dev/null ||
                rpm -q lockstep corosync pacemaker pacemaker-cli resource-agents fence-agents-common libknet1 2>/dev/null
            """
        capture("/bin/sh", ["-c", script], as: "sysinfo.txt")
    }

    private func capture(_ program: String, _ words: [String], as file: String) {
        let output = runProgram(
            program, words, environment: session.environment.map { "\($0)=\($1)" }, limit: .seconds(20),
            includesStandardError: true)
        guard let output else {
            return missing.append("\(file): \(words.joined(separator: " ")) timed out or produced too much output")
        }
        write(file, redaction.text(String(decoding: output.text, as: UTF8.self)))
    }

    // MARK: Logs

    private func takeLogs() {
        copy(directory.timeline, as: "timeline", hiding: redaction.conceal)
        var logs = order.additionalLogs
        if order.takesOwnLog { logs.insert(session.logFile, at: 0) }
        var analysis = takeCrashReports()
        for path in logs {
            let bytes: [UInt8]
            do { bytes = try PinnedPath.lookUp(path).open().read(last: Self.logLimit) } catch {
                missing.append("\(error)")
                continue
            }
            let end = redaction.text(String(decoding: bytes, as: UTF8.self))
            write(String(path.split(separator: "/").last ?? "log"), end)
            for line in end.textLines() where belongsInAnalysis(line) {
                analysis += line + "\n"
            }
        }
        write("analysis.txt", analysis)
    }

    /// Copies the crash reports, whatever their age. Returns a line about each for the analysis.
    private func takeCrashReports() -> String {
        [directory.daemonCrashReport, directory.schedulerCrashReport].compactMap { path in
            guard let text = try? File.readText(path), let name = path.split(separator: "/").last else { return nil }
            write(String(name), redaction.conceal(text))
            return "\(text.prefix { $0 != "\n" }); see \(name)\n"
        }.joined()
    }

    private func belongsInAnalysis(_ line: Substring) -> Bool {
        if line.contains("error") || line.contains("warning") { return true }
        return logPattern?.captures(in: String(line)) != nil
    }

    private func copy(_ path: String, as name: String, hiding: (String) -> String) {
        guard let bytes = try? readFile(path) else { return missing.append(SystemCallFailure.latest(path).description) }
        write(name, hiding(String(decoding: bytes, as: UTF8.self)))
    }
}
