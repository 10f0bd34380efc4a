internal import Basics
package import CommandSession
package import ToolSupport

/// One run of `crm_mon`: its output destination, update interval and external agent.
package struct CRMMonRun {
    private let session: Session
    private var request: StatusRequest
    /// The output file, or `nil` for standard output.
    private let file: String?
    private let interval: Duration
    private let isOnce: Bool
    private let isDaemon: Bool
    private let pidFile: String
    private let agent: ExternalAgentRunner?

    package init(_ session: Session, _ arguments: Arguments, _ request: StatusRequest) throws(CommandFailure) {
        self.session = session
        self.request = request
        let place = arguments.value("as-html") ?? arguments.value("output-to")
        file = place == "-" ? nil : place
        let text = arguments.value("interval") ?? "5s"
        guard let interval = Duration(timeText: text), interval > .zero else {
            throw .usage("Invalid value for -i: \(text)")
        }
        self.interval = interval
        agent = arguments.value("external-agent").map {
            ExternalAgentRunner(
                path: $0, recipient: arguments.value("external-recipient"),
                watchesFencing: arguments.has("watch-fencing"))
        }
        isDaemon = arguments.has("daemonize")
        pidFile = arguments.value("pid-file") ?? "/tmp/ClusterMon.pid"
        let isMachineReadable = request.format == .xml || request.format == .json || request.format == .none
        // Only a terminal, an HTML file or an external agent needs repeated updates.
        let isAwaited = agent != nil || (file == nil ? session.console.isTerminal : request.format == .html)
        let isLive = try session.connection().isLive
        isOnce = arguments.has("one-shot") || !isLive || (!isDaemon && (isMachineReadable || !isAwaited))
        if isDaemon, file == nil, agent == nil {
            throw .usage("--daemonize requires at least one of --output-to and --external-agent")
        }
        if !isOnce, file != nil { self.request.refreshSeconds = max(1, interval.components.seconds) }
    }

    package func run() throws {
        if isOnce { return try deliver(request.answer(session)) }
        guard isDaemon else { return try follow() }
        guard BackgroundProcess.isThisOne(session.environment) else {
            return try BackgroundProcess.start(session.commandLine, pidFile: pidFile)
        }
        // Reconnect, because the cluster may stop and start again.
        while true {
            try? follow()
            session.facilities.pause(interval)
        }
    }

    private func follow() throws {
        var agent = agent
        try request.follow(session, every: min(interval, .seconds(1)), isPrinted: file == nil && !isDaemon) { text in
            try agent?.look(at: session)
            try deliver(text)
        }
    }

    private func deliver(_ text: String) throws(CommandFailure) {
        if let file { return try writeFile(file, Array(text.utf8), mode: 0o644) }
        if isDaemon { return }
        session.console.write(!isOnce && session.console.isTerminal ? "\u{1b}[H\u{1b}[2J" + text : text)
    }
}
