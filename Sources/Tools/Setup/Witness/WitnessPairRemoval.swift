internal import APIMessages
internal import Basics
internal import CRMCommands
internal import CommandSession
internal import CorosyncConf
internal import Fencing
internal import Scheduler
internal import ToolSupport

/// The extra steps of `cluster remove` in a pair with a witness. The witness is removed together with the node.
///
/// The remaining node no longer asks the witness afterwards, so the removed host must be unable to win there. See
/// docs/how-to/witness.md, "Replacing a node".
struct WitnessPairRemoval {
    private let session: Session
    private let witness: WitnessSettings
    private let timeouts: WitnessTimeouts
    /// The name of the node to remove.
    private let node: String
    private var program: String { session.programName }

    /// Returns `nil` if the cluster has no witness.
    init?(of node: String, from settings: ClusterSettings, _ session: Session) {
        guard let witness = settings.witness, let timeouts = settings.witnessTimeouts else { return nil }
        (self.session, self.witness, self.timeouts, self.node) = (session, witness, timeouts, node)
    }

    private func isOnlyFencing() throws(CommandFailure) -> Bool {
        let present = try session.cluster.snapshot(of: session.connection().document())
        return present.status.summary.options.isFencingEnabled && present.fencing().devices.isEmpty
    }

    /// Asks for confirmation if the witness is the cluster's only means of fencing, and checks that the node can be
    /// stopped or, if it has already left, removed.
    func prepare(isConfirmed: Bool) throws(CommandFailure) {
        if try isOnlyFencing() {
            try requireConsent(
                "Removing \(node) also removes the witness. After that, no resource can be started, stopped or "
                    + "recovered until fencing is set up again.", isGiven: isConfirmed, session)
        }
        guard let activity = try session.connection().activity(), activity.members.contains(node) else {
            return try waitUntilSafe()
        }
        // The node might be unable to hand over, and this one would then have to stop its resources too.
        guard let name = activity.witness?.problems.keys.min() else { return }
        throw CommandFailure(
            .unsafe, "cannot remove \(node) while \(name) cannot rely on the witness",
            advice:
                "To see why, run: \(program) status. If you cannot repair it, run: \(program) --wait node standby \(node); "
                + "\(program) fencing remove witness; \(program) cluster remove \(node)")
    }

    /// Waits until the node, which has left the cluster, is known to be down and its resources have been recovered.
    ///
    /// - Throws: `.unsafe` if the node could still win at the witness, unless `--force` was given. If the node may
    ///   still be running, this method returns, and the daemon refuses the removal.
    func waitUntilSafe() throws(CommandFailure) {
        let standing = try waitForDecision()
        guard standing?.isPeerDown == true else { return }
        if standing == .peerAssumedDown {
            let risk =
                "If \(node) starts again with its old configuration and reaches the witness, both hosts will run the resources."
            guard session.options.forces else {
                throw CommandFailure(
                    .unsafe, "cannot remove \(node) while the witness \(witness.location) is unreachable",
                    advice:
                        "\(risk) Repair the witness, and try again. If either of them is gone for good, run: "
                        + "\(program) --force cluster remove \(node)")
            }
            session.console.warning("\(risk) To rule that out, the cluster must be removed from the witness")
        }
        // Without fencing, a recovery that is still in progress would not be completed.
        do { try waitForRecovery() } catch {
            guard session.options.forces, [.timeout, .unsafe].contains(error.code) else { throw error }
            session.console.warning(error.message)
        }
    }

    private func waitForRecovery() throws(CommandFailure) {
        try session.wait.untilIdle(advice: "\(node) was not removed. To remove it anyway, use --force.")
        let status = try session.cluster.status()
        guard status.nodes.contains(where: { $0.name == node && $0.isUnclean }) else { return }
        let remedy = status.summary.options.isInMaintenance ? "maintenance off" : "node clearstate \(node)"
        throw CommandFailure(
            .unsafe, "\(node) has not been fenced, so its resources have not been recovered",
            advice: "\(node) was not removed. First run: \(program) \(remedy)")
    }

    /// Waits for as long as the standing may still change by itself, and returns it.
    private func waitForDecision() throws(CommandFailure) -> WitnessStanding? {
        // A witness that is reachable answers well within this time.
        _ = session.wait.forActivity(within: 5) { [.won, .peerDown, .lost].contains($0.witness?.standing) }
        _ = session.wait.forActivity(within: Int(timeouts.takeover.components.seconds) + 2) {
            $0.witness?.standing != .won
        }
        return try session.connection().activity()?.witness?.standing
    }

    /// Turns off fencing by watchdog, and waits until this node's watchdog is disarmed. Call it after the removal.
    func finish() throws(CommandFailure) {
        let steps = WitnessSteps(session)
        try steps.setClusterOptions(["stonith-watchdog-timeout": nil])
        try steps.waitForWitness(stableFor: 1) { $0 == nil ? nil : "the daemon still uses the witness" }
        session.console.warning(
            "the cluster no longer uses the witness \(witness.location), which requires two nodes. After another node "
                + "has joined, run: \(setupCommand)")
        if try isOnlyFencing() {
            session.console.warning("until fencing is set up again, no resource can be started, stopped or recovered")
        }
        if let timeout = witness.watchdogTimeout {
            session.console.note("the witness section had watchdog_timeout: \(timeout.components.seconds)")
        }
    }

    private var setupCommand: String {
        var command = "\(program) fencing setup witness \(witness.place)"
        if case .server(_, let port) = witness.location, port != WitnessSettings.defaultPort {
            command += " --port \(port)"
        }
        let device = witness.watchdogDevice
        return device == WitnessSettings.defaultWatchdogDevice ? command : "\(command) --watchdog \(device)"
    }

    /// Deletes the cluster's record on the witness, or says how to do that. No host can win there afterwards.
    func unregister() { WitnessSteps(session).unregister(witness, login: witness.place) }
}
