internal import APIMessages
internal import ClusterConfiguration
package import ClusterSession
internal import CommandLineSupport
internal import Glibc
internal import NetworkAddresses
internal import TLSSessions
internal import ToolReports

/// `web …`: the page for browsers, and figures for monitoring.
package let webLevel = CommandLevel(
    "web", [], "The web page of this node, and its metrics for Prometheus",
    [
        Command(
            "enable", "Serve the web page on this node, from now on", usage: ["[OPTIONS]"],
            details: """
                Prints where the page is, and the fingerprint of its certificate, which your browser shows when it asks whether to trust
                it. Members of the group haclient and root log in with their passwords on this machine, and may do there what they may
                do here.
                  web enable
                  web enable --certificate /etc/ssl/node.pem --key /etc/ssl/node.key
                """,
            options: [
                CommandOption("port", value: "PORT", "The TCP port (\(WebFolder.Settings.standardPort))"),
                CommandOption("address", value: "ADDRESS", "Only at this address of the machine (all)"),
                CommandOption(
                    "certificate", value: "FILE", "A certificate in PEM, with those above it (one of its own)"),
                CommandOption("key", value: "FILE", "The certificate's key in PEM"),
            ], run: enableWeb),
        Command("disable", "Serve the web page no longer") { session, _ in
            let folder = WebFolder(root: session.root)
            guard try folder.settings() != nil else { return session.console.note("the web page is off already") }
            try stopServing(session, folder)
            folder.forgetSettings()
        },
        Command("status", "Show where the web page is, and how Prometheus gets the metrics") { session, _ in
            let folder = WebFolder(root: session.root)
            guard let settings = try folder.settings() else {
                session.console.print("The web page is off")
                return session.console.hint("To serve it: \(session.programName) web enable")
            }
            try tellWeb(session, folder, settings)
        },
        Command(
            "serve", "Serve the web page in the foreground: what the service lockstep-web runs", run: serveWeb),
    ])

private func enableWeb(_ session: Session, _ arguments: Arguments) throws {
    guard geteuid() == 0 else {
        throw CommandFailure(.insufficientPrivileges, "only root can serve a web page for this node")
    }
    let folder = WebFolder(root: session.root)
    var settings = try folder.settings() ?? WebFolder.Settings()
    if let text = arguments.value("port") {
        guard let port = UInt16(text), port > 0 else {
            throw CommandFailure.usage("--port is \"\(text)\", expected 1 to 65535")
        }
        settings.port = port
    }
    if let address = arguments.value("address") { settings.address = address.isEmpty ? nil : address }
    if arguments.has("certificate") || arguments.has("key") {
        guard let certificate = arguments.value("certificate"), let key = arguments.value("key") else {
            throw CommandFailure.usage("--certificate and --key belong together")
        }
        settings.certificate = certificate.isEmpty ? nil : certificate
        settings.key = key.isEmpty ? nil : key
    }
    try folder.store(settings)
    try folder.prepare(names: reachableNames(session, settings))
    try stopServing(session, folder)
    try startServing(session, folder)
    try tellWeb(session, folder, settings)
}

/// By what names and addresses browsers reach this machine, the likeliest first.
private func reachableNames(_ session: Session, _ settings: WebFolder.Settings) -> [String] {
    if let address = settings.address { return [address] }
    let present = try? PresentCluster(session).settings
    let own = (try? session.connection().activity())?.node
    let addresses = own.flatMap { present?.node(named: $0)?.addresses.map(\.address) } ?? []
    return ([session.facilities.hostName] + addresses + ["localhost"]).uniqued
}

private func tellWeb(_ session: Session, _ folder: WebFolder, _ settings: WebFolder.Settings) throws {
    let name = reachableNames(session, settings).first ?? "localhost"
    let place = "https://\(name.contains(":") ? "[\(name)]" : name):\(settings.port)/"
    let console = session.console
    let fingerprint = try? folder.certificate(settings).fingerprint()
    for (title, text) in [
        ("The web page", place),
        ("Log in as", "root or a member of the group haclient, with the password on this machine"),
        ("Fingerprint", fingerprint ?? "none: the certificate cannot be read"),
        ("For Prometheus", "\(place)metrics, with the token in \(folder.metricsWord)"),
    ] {
        let line = (title + ":").padded(to: 15) + " " + text
        // A fingerprint has no blanks to break it at.
        let half = 17 + text.count / 2
        let isBroken = console.isTerminal && text == fingerprint && line.count > console.width
        console.printLines(
            isBroken ? "\(line.prefix(half))\n\("".padded(to: 16))\(line.dropFirst(half))" : line, hanging: 16)
    }
    if !isServing(settings) {
        throw CommandFailure(
            .unavailable, "nobody serves it", advice: "To start it: \(session.programName) web enable")
    }
}

// MARK: - The process

private let unit = "lockstep-web.service"

private func startServing(_ session: Session, _ folder: WebFolder) throws(CommandFailure) {
    if hasServiceManager(session) {
        guard runShellLine("systemctl enable --quiet --now \(unit)") else {
            throw CommandFailure(
                .failure, "systemctl enable --now \(unit) failed", advice: "Why: journalctl -u \(unit) -n 20")
        }
    } else {
        try BackgroundProcess.start(Errand.serveWords(session), pidFile: folder.processFile)
    }
    guard let settings = try folder.settings() else { return }
    for _ in 0..<100 where !isServing(settings) { session.facilities.pause(.milliseconds(50)) }
}

private func stopServing(_ session: Session, _ folder: WebFolder) throws(CommandFailure) {
    if hasServiceManager(session) {
        _ = runShellLine("systemctl disable --quiet --now \(unit) 2>/dev/null")
        return
    }
    guard let text = try? readFile(folder.processFile),
        let process = BackgroundProcess.number(in: text), process > 1
    else { return }
    // The number may be another program's by now.
    let isOurs = (try? readFile("/proc/\(process)/cmdline")).map { line in
        line.split(separator: 0).suffix(2).elementsEqual([Array("web".utf8)[...], Array("serve".utf8)[...]])
    }
    if isOurs == true {
        kill(process, SIGTERM)
        for _ in 0..<100 where kill(process, 0) == 0 { session.facilities.pause(.milliseconds(50)) }
    }
    unlink(folder.processFile)
}

/// Whether somebody listens there. A machine need not know the name `localhost`.
private func isServing(_ settings: WebFolder.Settings) -> Bool {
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
