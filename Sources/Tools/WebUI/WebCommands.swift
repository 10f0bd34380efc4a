internal import APIMessages
internal import Applications
internal import Basics
package import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import NodeTasks
internal import TLSSessions
internal import ToolSupport

/// The `web` commands, which manage the web UI and the Prometheus metrics.
package let webLevel = CommandLevel(
    "web", [], "Manage this node's web UI and Prometheus metrics",
    [
        Command(
            "enable", "Enable and start the web UI on this node", usage: ["[OPTIONS]"],
            details: """
                Prints the URL and the certificate's fingerprint. Compare it with the one that your browser shows before you trust
                the certificate. Root and members of the haclient group log in with their passwords on this node, and have the same
                permissions as on the command line.
                  web enable
                  web enable --certificate /etc/ssl/node.pem --key /etc/ssl/node.key
                """,
            options: [
                CommandOption("port", value: "PORT", "TCP port (default: \(WebDirectory.Settings.standardPort))"),
                CommandOption("address", value: "ADDRESS", "Listen only on this address (default: all)"),
                CommandOption(
                    "certificate", value: "FILE", "PEM certificate chain (default: self-signed)"),
                CommandOption("key", value: "FILE", "PEM private key for --certificate"),
            ], run: enableWeb),
        Command("disable", "Stop and disable the web UI on this node") { session, _ in
            let directory = WebDirectory(root: session.root)
            guard try directory.settings() != nil else { return session.console.note("the web UI is already disabled") }
            try stopServing(session, directory)
            directory.removeSettings()
            ServedCertificate.remove(root: session.root)
        },
        Command("status", "Show the URLs of the web UI and the Prometheus metrics") { session, _ in
            let directory = WebDirectory(root: session.root)
            guard let settings = try directory.settings() else {
                session.console.print("The web UI is disabled")
                return session.console.hint("To enable it, run: \(session.programName) web enable")
            }
            try printWebStatus(session, directory, settings)
        },
        Command(
            "serve", "Run the web server in the foreground (for lockstep-web.service)", run: serveWeb),
    ])

private func enableWeb(_ session: Session, _ arguments: Arguments) throws {
    guard geteuid() == 0 else {
        throw CommandFailure(.insufficientPrivileges, "only root can enable the web UI")
    }
    let directory = WebDirectory(root: session.root)
    var settings = try directory.settings() ?? WebDirectory.Settings()
    if let text = arguments.value("port") {
        guard let port = UInt16(text), port > 0 else {
            throw CommandFailure.usage("--port must be a number from 1 to 65535, not \"\(text)\"")
        }
        settings.port = port
    }
    if let address = arguments.value("address") { settings.address = address.isEmpty ? nil : address }
    if arguments.has("certificate") || arguments.has("key") {
        guard let certificate = arguments.value("certificate"), let key = arguments.value("key") else {
            throw CommandFailure.usage("--certificate and --key must be specified together")
        }
        // The server has another working directory. Links stay, because a renewal may redirect them.
        settings.certificate = certificate.isEmpty ? nil : absolutePath(certificate)
        settings.key = key.isEmpty ? nil : absolutePath(key)
    }
    do { try WebServer.loadLibrary() } catch { throw CommandFailure(.notInstalled, error.description) }
    try directory.prepare(names: reachableNames(session, settings))
    // A mistake must not take down a server that is running.
    let certificate = try directory.requireCertificate(settings)
    try directory.store(settings)
    try stopServing(session, directory)
    directory.keepCopy(of: certificate)
    try startServing(session, directory)
    try printWebStatus(session, directory, settings)
}

/// Returns the host names and addresses that browsers may use to reach this node, the most likely one first.
private func reachableNames(_ session: Session, _ settings: WebDirectory.Settings) -> [String] {
    if let address = settings.address { return [address] }
    let present = try? LocalCorosyncConfiguration(session).settings
    let own = (try? session.connection().activity())?.node
    let addresses = own.flatMap { present?.node(named: $0)?.addresses.map(\.address) } ?? []
    return ([session.facilities.hostName] + addresses + ["localhost"]).uniqued
}

private func printWebStatus(_ session: Session, _ directory: WebDirectory, _ settings: WebDirectory.Settings) throws {
    let name = reachableNames(session, settings).first ?? "localhost"
    let place = "https://\(name.contains(":") ? "[\(name)]" : name):\(settings.port)/"
    let console = session.console
    let isRunning = isServing(settings)
    let served = isRunning ? ServedCertificate(root: session.root) : nil
    let fingerprint = served?.fingerprint
    for (title, text) in [
        ("Web UI", place),
        ("Log in as", "root or a member of the haclient group, with the account's password on this node"),
        ("Fingerprint", fingerprint ?? "none"),
        ("Metrics", "\(place)metrics (the bearer token is in \(directory.metricsToken))"),
    ] {
        let line = (title + ":").padded(to: 15) + " " + text
        // A fingerprint contains no spaces, so it must be wrapped by hand.
        let half = 17 + text.count / 2
        let isBroken = console.isTerminal && text == fingerprint && line.count > console.width
        console.printLines(
            isBroken ? "\(line.prefix(half))\n\("".padded(to: 16))\(line.dropFirst(half))" : line, hanging: 16)
    }
    if var served {
        do throws(CommandFailure) {
            served.problem = nil
            if try directory.renewal(of: served.fingerprint, settings).summary.fingerprint != served.fingerprint {
                console.note("the files hold a new certificate, which the server reloads within a few seconds")
            }
        } catch { served.problem = error.message }
        for warning in served.warnings(at: session.facilities.now().seconds) { console.warning(warning) }
    }
    if !isRunning {
        throw CommandFailure(
            .unavailable, "the web UI is enabled, but nothing is listening on port \(settings.port)",
            advice: "To start it, run: \(session.programName) web enable. If that fails, see the error by running: "
                + "\(session.programName) web serve")
    }
}

// MARK: - Starting and stopping the server

private let unit = "lockstep-web.service"

private func startServing(_ session: Session, _ directory: WebDirectory) throws(CommandFailure) {
    if hasServiceManager(session) {
        guard runShellLine("systemctl enable --quiet --now \(unit)") else {
            throw CommandFailure(
                .failure, "systemctl enable --now \(unit) failed",
                advice: "For details, run: journalctl -u \(unit) -n 20")
        }
    } else {
        try BackgroundProcess.start(PrivilegedRequest.serveArguments(session), pidFile: directory.processFile)
    }
    guard let settings = try directory.settings() else { return }
    for _ in 0..<100 where !isServing(settings) { session.facilities.pause(.milliseconds(50)) }
}

private func stopServing(_ session: Session, _ directory: WebDirectory) throws(CommandFailure) {
    if hasServiceManager(session) {
        _ = runShellLine("systemctl disable --quiet --now \(unit) 2>/dev/null")
        return
    }
    guard let text = try? readFile(directory.processFile),
        let process = BackgroundProcess.number(in: text), process > 1
    else { return }
    // The PID may have been reused by another process.
    let isOurs = (try? readFile("/proc/\(process)/cmdline")).map { line in
        line.split(separator: 0).suffix(2).elementsEqual([Array("web".utf8)[...], Array("serve".utf8)[...]])
    }
    if isOurs == true {
        kill(process, SIGTERM)
        for _ in 0..<100 where kill(process, 0) == 0 { session.facilities.pause(.milliseconds(50)) }
    }
    unlink(directory.processFile)
}

/// Returns whether the port accepts connections. It uses IP addresses because the name `localhost` may not resolve.
private func isServing(_ settings: WebDirectory.Settings) -> Bool {
    (settings.address.map { [$0] } ?? ["127.0.0.1", "::1"]).contains { host in
        let places = (try? HostAddress.all(of: host, port: settings.port)) ?? []
        return places.contains { address in
            guard let descriptor = try? address.connect() else { return false }
            defer { close(descriptor) }
            var entry = pollfd(fd: descriptor, events: Int16(POLLOUT), revents: 0)
            return poll(&entry, 1, 1000) > 0 && HostAddress.failure(of: descriptor) == nil
        }
    }
}
