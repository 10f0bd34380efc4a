internal import APIMessages
internal import Basics
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Fencing
internal import Scheduler
internal import ToolSupport

/// `fencing test`: queries the fence devices from every member, which is harmless, or power-cycles a node with
/// `--for-real`.
func testFencing(_ session: Session, _ arguments: Arguments) throws {
    try session.requireCluster(for: "testing fencing")
    let document = try session.connection().document()
    let present = try session.cluster.snapshot(of: document)
    let (status, fencing) = (present.status, present.fencing())
    let nodes = try fencedNodes(arguments.words, status)
    if arguments.has("for-real") {
        guard !arguments.words.isEmpty, let node = nodes.first, nodes.count == 1 else {
            throw CommandFailure.usage("fencing test --for-real: specify exactly one node")
        }
        let limit = try rejoinTimeoutSeconds(arguments)
        try FencingTest(session, of: node)?.run(limit) { (warning) throws(CommandFailure) in
            try requireConsent(warning, isGiven: arguments.has("yes"), session)
        }
        let now = try session.cluster.snapshot(of: session.connection().document())
        if let advice = try StatusWarnings(session).advice(on: now.fencing(), now.status) {
            session.console.note(advice)
        }
        return
    }
    guard let activity = try session.connection().activity() else { return }
    var problems = activity.witness?.problems.count { nodes.contains($0.key) } ?? 0
    for node in nodes {
        if let line = activity.witnessState(of: node) { session.console.printLines("\(node): \(line)", hanging: 2) }
        problems += try ask(Set(fencing.ways(toFence: node).joined()).sorted(), of: node, activity.members, session)
    }
    guard problems == 0 else {
        throw CommandFailure(
            .failure, problems == 1 ? "a fence device check failed" : "several fence device checks failed",
            advice: "Until this is fixed, the resources of a failed node may stay down.")
    }
    if let advice = try StatusWarnings(session).advice(on: fencing, status) { session.console.note(advice) }
}

/// Returns how long a fenced node may take to rejoin, in seconds.
func rejoinTimeoutSeconds(_ arguments: Arguments) throws(CommandFailure) -> Int {
    let text = arguments.value("return") ?? "600"
    guard let limit = Int(text), limit > 0 else {
        throw CommandFailure.usage("invalid value \"\(text)\" for --return, expected a number of seconds")
    }
    return limit
}

/// Queries a node's fence devices from the other members, and returns the number of failures.
private func ask(
    _ devices: [String], of node: String, _ members: [String], _ session: Session
) throws(CommandFailure) -> Int {
    let console = session.console
    let others = members.filter { $0 != node }
    guard !devices.isEmpty else {
        console.print("\(node): " + console.styled("no fence device is configured", .red))
        return 1
    }
    guard !others.isEmpty else {
        console.print("\(node): no other node is online to query its fence devices")
        return 0
    }
    var problems = 0
    for device in devices where device != FencingConfiguration.watchdog {
        var content: [String] = []
        for member in others {
            console.progress("querying \(device) for \(node) from \(member) …")
            do throws(CommandFailure) {
                try session.connection().perform(.checkDevice(device, target: node, from: member))
                content.append(member)
            } catch {
                guard error.code == .failure else { throw error }
                problems += 1
                console.progress("")
                console.print("\(node): \(device), queried from \(member): " + console.styled(error.message, .red))
            }
        }
        console.progress("")
        if !content.isEmpty { console.print("\(node): \(device) is reachable from \(list(content, last: "and"))") }
    }
    return problems
}

/// A fencing test, which power-cycles a node to verify that its fence devices work.
struct FencingTest {
    private let session: Session
    private let node: String
    private let document: CIBDocument
    private let status: ClusterStatus
    private let fencing: FencingConfiguration
    private let activity: NodeStatus

    /// Prepares a test of fencing `node`. Returns `nil` if there is no running cluster.
    init?(_ session: Session, of node: String) throws(CommandFailure) {
        guard let activity = try session.connection().activity() else { return nil }
        self.session = session
        self.node = node
        self.activity = activity
        document = try session.connection().document()
        let present = try session.cluster.snapshot(of: document)
        (status, fencing) = (present.status, present.fencing())
    }

    /// Fences the node, waits for it to rejoin, and throws if the test fails.
    ///
    /// - Parameters:
    ///   - limit: How long the node may take to rejoin, in seconds.
    ///   - agree: Called with a warning before fencing. It throws to cancel the test.
    func run(_ limit: Int, agree: (String) throws(CommandFailure) -> Void = { _ in }) throws(CommandFailure) {
        try requireTestableNode()
        let hasResources = try requireSafety()
        try agree(
            "\(node)\(isHere ? " (this node)" : "") will now be power-cycled without a clean shutdown."
                + (isHere ? " Your connection will be lost." : ""))
        // Fencing also clears the attribute, but the test may fail before that.
        defer { if hasResources { try? setStandby(nil) } }
        if hasResources { try moveResourcesAway(within: limit) }
        session.console.note("fencing \(node) …")
        if isHere { return try fenceLocalNode() }
        // The cluster records the test as passed if the node was down when the device reported success.
        try session.connection().perform(.fence(node: node, action: .reboot, isFencingTest: true, delay: nil))
        let event = try session.connection().fencing().last { $0.target == node && $0.state == .succeeded }
        let wasGone = event?.wasGone == true
        if wasGone { session.console.note("\(node) was down when its fence device reported success: fencing works") }
        let isBack = try waitForRejoin(limit, wasGone: wasGone)
        guard wasGone || isBack else { throw wrongHostFailure("stopped only when it learned that it had been fenced") }
        // A node that reboots itself also rejoins when the device has powered off the wrong host.
        guard wasGone || ConfigurationDraft(document).clusterOption("fencing-reaction")?.lowercased() != "panic" else {
            throw CommandFailure(
                .failure,
                "the test is inconclusive: \(node) may have rebooted itself because fencing-reaction is panic",
                advice: "Set fencing-reaction=stop and repeat the test.")
        }
        if !wasGone { try remember(as: FencingTestRecord.attribute) }
        guard isBack else {
            throw CommandFailure(
                .timeout, "\(node) has not rejoined the cluster after \(limit) s",
                advice:
                    "Check that \(node) has booted and that lockstepd starts at boot. On \(node), run: systemctl enable --now lockstepd"
            )
        }
        session.console.note("\(node) has rejoined the cluster: the fencing test passed")
        for device in try session.cluster.snapshot(of: session.connection().document()).fencing().devices {
            guard let delay = device.automaticDelay, delay != fencing.device(device.id)?.automaticDelay else {
                continue
            }
            session.console.note("from the time that this took, pcmk_delay_base of \(device.id) is now \(delay)")
        }
    }

    private var isHere: Bool { node == activity.node }

    /// Puts the node in standby until it reboots, and waits for its resources to stop cleanly and start elsewhere.
    private func moveResourcesAway(within seconds: Int) throws(CommandFailure) {
        let before = session.options
        session.facilities.interruptions.hold()
        defer {
            session.options = before
            session.facilities.interruptions.release()
        }
        (session.options.waits, session.options.waitLimit) = (true, max(seconds, 600))
        session.console.note("moving resources off \(node) first, by putting it in standby until it reboots")
        try setStandby("on")
        do { try session.wait.ifAsked() } catch {
            // A held interruption ends the process as soon as it is released.
            try? setStandby(nil)
            throw CommandFailure(error.code, error.message, advice: "\(node) was not fenced.")
        }
    }

    private func setStandby(_ value: String?) throws(CommandFailure) {
        try session.connection().setAttribute(node: node, name: "standby", value: value, lifetime: .reboot)
    }

    /// Fences the local node. The other nodes record the successful test, because this process is killed. If it is
    /// still running 5 seconds later, the test has failed.
    private func fenceLocalNode() throws(CommandFailure) {
        do throws(CommandFailure) {
            try session.connection().perform(.fence(node: node, action: .reboot, isFencingTest: true, delay: nil))
        } catch {
            guard error.code == .disconnected else { throw error }
        }
        session.facilities.pause(.seconds(5))
        throw wrongHostFailure("is still running now")
    }

    /// Records the failed test in the cluster, so that `crm status` reports it, and returns the error.
    ///
    /// - Parameter conduct: What the node did after it was reported as fenced; it completes the error message.
    private func wrongHostFailure(_ conduct: String) -> CommandFailure {
        // Report the test failure even if recording it fails, because the device may have powered off this node's
        // daemon.
        try? remember(as: FencingTestRecord.failureAttribute)
        return CommandFailure(
            .failure, "the fence device reported that \(node) was powered off, but \(node) kept running and \(conduct)",
            advice: "The device may have powered off a different host. Check its address and plug parameters.")
    }

    private func requireTestableNode() throws(CommandFailure) {
        let program = session.programName
        guard activity.members.contains(where: { $0 != node }) else {
            throw CommandFailure(.unavailable, "cannot test fencing of \(node): no other node is online to fence it")
        }
        guard activity.members.contains(node) else {
            throw CommandFailure(.unavailable, "cannot test fencing of \(node): it is not currently a cluster member")
        }
        guard fencing.testStatus(of: node) != .impossible else {
            throw CommandFailure(
                .notConfigured, "no fence device can fence \(node)",
                advice: "To set up fencing, run: \(program) fencing setup")
        }
    }

    /// Rejects a test that would cause an outage, unless forced, and reports which resources will move.
    ///
    /// - Returns: Whether any resources other than fence devices are affected.
    private func requireSafety() throws(CommandFailure) -> Bool {
        let consequences = try consequences()
        let homeless = consequences.stops.filter { resource, nodes in
            nodes.contains(node) && fencing.device(resource) == nil
                && !status.resources(named: resource).flatMap(\.places).contains { $0.node != node }
        }.keys.sorted()
        let count = status.nodes.count { $0.kind == .member }
        let settings = try? LocalCorosyncConfiguration(session).settings
        let losesQuorum =
            count > 2
            && settings?.votes(of: activity.members.filter { $0 != node }, among: activity.members).isQuorate != true
        try requireNoEssentialRelay(among: [node], activity, session)
        try DataLossChecks(session).check(draining: [node])
        if !session.options.forces {
            if let (other, problem) = activity.witness?.problems.first(where: { $0.key != node }) {
                throw CommandFailure(
                    .unsafe,
                    "without \(node), \(other) would stop too: it cannot rely on the witness, because \(problem)",
                    advice: "Fix that first, or use --force.")
            }
            let unmanaged = status.instances.filter {
                !$0.isManaged && fencing.device($0.configuredID) == nil && $0.places.contains { $0.node == node }
            }
            if !unmanaged.isEmpty {
                throw CommandFailure(
                    .unsafe,
                    "\(list(unmanaged.map(\.name), last: "and")) would go down with \(node), because the cluster may not move "
                        + "resources that are unmanaged or in maintenance mode",
                    advice: "End the maintenance first, or use --force.")
            }
            if losesQuorum {
                throw CommandFailure(
                    .unsafe, "without \(node), the remaining nodes would lose quorum and stop all resources",
                    advice: "Wait until more nodes are online, or use --force.")
            }
            if !homeless.isEmpty {
                throw CommandFailure(
                    .unsafe, "\(list(homeless, last: "and")) cannot run on any other node while \(node) is down",
                    advice: "To test anyway, use --force.")
            }
        }
        if consequences.affected.allSatisfy({ fencing.device($0) != nil }) { return false }
        session.console.note("this \(list(consequences.phrases, last: "and"))")
        return true
    }

    /// Predicts the effects of losing the node by simulating it in standby.
    private func consequences() throws(CommandFailure) -> ChangeImpact {
        guard let id = status.nodes.first(where: { $0.name == node })?.id else {
            throw .noSuchObject("node \"\(node)\" does not exist")
        }
        var changed = document
        let origin = CIBOrigin(node: "", client: session.programName, user: "", seconds: 0)
        do { try changed.apply(CIBChange([.transientAttribute("standby", "on", ofNode: id)], origin: origin)) } catch {
            throw CommandFailure(error)
        }
        return try session.impact.consequences(of: changed, insteadOf: document)
    }

    /// Waits up to `limit` seconds for the fenced node to leave the cluster and rejoin, and returns whether it did.
    /// Ctrl-C only stops the wait.
    ///
    /// - Parameter wasGone: Whether the node is already known to have left.
    private func waitForRejoin(_ limit: Int, wasGone: Bool) throws(CommandFailure) -> Bool {
        var isAway = wasGone
        for step in 0..<limit * 5 {
            // The local node may not respond while it is handling the loss of the other node.
            let members = (try? session.connection().activity())?.members
            if let members, !members.contains(node) { isAway = true }
            if let members, isAway, members.contains(node) {
                session.console.progress("")
                return true
            }
            session.console.progress("waiting for \(node) to rejoin, \(step / 5) s (Ctrl-C only stops waiting)")
            session.facilities.pause(.milliseconds(200))
        }
        session.console.progress("")
        return false
    }

    private func remember(as attribute: String) throws(CommandFailure) {
        let proof = FencingTestRecord(time: session.facilities.now().seconds, devices: fencing.devicesDigest(of: node))
        try session.connection().setAttribute(
            node: node, name: attribute, value: proof.text, lifetime: .forever)
    }
}

/// Asks for confirmation on a terminal. Without a terminal, `--yes` or `--force` is required.
func requireConsent(_ warning: String, isGiven: Bool, _ session: Session) throws(CommandFailure) {
    if isGiven || session.options.forces { return }
    guard session.console.isTerminal else {
        throw CommandFailure(
            .usage, warning + " Cannot ask for confirmation without a terminal",
            advice: "To proceed without confirmation, use --yes.")
    }
    guard session.console.confirms(warning + " Continue?") else { throw CommandFailure(.failure, "nothing was done") }
}
