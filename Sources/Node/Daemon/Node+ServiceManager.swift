internal import Linux

// Status and liveness notifications to the service manager (systemd).
extension Node {
    /// How long the node waits for its first ring before it reports readiness anyway, so that dependent units can
    /// start.
    private static let readinessTimeout: Duration = .seconds(30)

    func beginReporting(to own: Mailbox<Message>) {
        _ = loop.schedule(after: Self.readinessTimeout) { [unowned self] in
            if !serviceManager.hasJoinedRing { serviceManager.reportReady("Waiting for the first cluster membership") }
        }
        checkThreadLiveness(own)
    }

    func report(ring: String) {
        serviceManager.hasJoinedRing = true
        if !isShutdownRequested { serviceManager.reportReady(ring) }
    }

    /// Pings the messaging thread, the resource manager thread and the agent thread, and sends the systemd watchdog
    /// keep-alive once all have replied. Otherwise a hung thread could leave resources running unmanaged.
    private func checkThreadLiveness(_ own: Mailbox<Message>) {
        guard let watchdogTimeout = serviceManager.watchdogTimeout else { return }
        if serviceManager.awaitedAnswers == 0 {
            serviceManager.sendKeepAlive()
            let answer: @Sendable () -> Void = { own.post(.threadAnswered) }
            if let messaging {
                serviceManager.awaitedAnswers += 1
                messaging.call(answer)
            }
            if let manager {
                serviceManager.awaitedAnswers += 1
                manager.post(.livenessCheck(answer))
            }
        }
        _ = loop.schedule(after: watchdogTimeout / 4) { [unowned self] in checkThreadLiveness(own) }
    }
}
