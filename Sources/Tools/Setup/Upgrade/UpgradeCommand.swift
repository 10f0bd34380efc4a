internal import APIMessages
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import StateStorage
internal import ToolSupport

let upgradeCommand = Command(
    "upgrade", ["rolling-restart"], "Upgrade or restart one node at a time, without downtime",
    usage: ["[NODE …] [--run COMMAND] [--drain [--reboot]] [--dry-run]", "--resume", "--abort"],
    details: """
        Restarts lockstepd on each node, so that the installed version takes over. Resources keep running where they
        are. The command waits until the cluster is healthy before each node, and stops at the first problem. This
        node comes last. All nodes need SSH access for root.
          cluster upgrade
          cluster upgrade --run "apt-get install -y ./lockstep_*.deb"
          cluster upgrade --drain --run "apt-get -y full-upgrade" --reboot
        """,
    options: [
        CommandOption("run", value: "COMMAND", "A shell command to run on each node before its restart"),
        CommandOption("drain", "Move the resources off each node first"),
        CommandOption("reboot", "Reboot each node (requires --drain)"),
        CommandOption("resume", "Continue an unfinished upgrade, with its original options"),
        CommandOption("abort", "Give up an unfinished upgrade, and undo its standby or maintenance mode"),
        CommandOption("dry-run", "Only check the cluster, and show the plan or the progress"),
        CommandOption("timeout", value: "SECONDS", "How long to wait for a node or the cluster (default: 600)"),
        CommandOption("yes", "y", "Do not ask for confirmation"),
    ], words: [.node], run: upgrade)

private func upgrade(_ session: Session, _ arguments: Arguments) throws {
    let plan = try requestedPlan(session, arguments)
    guard let timeout = Int(arguments.value("timeout") ?? "600"), (1...86_400).contains(timeout) else {
        throw CommandFailure.usage("cluster upgrade: --timeout expects a number of seconds")
    }
    try session.requireCluster(for: "cluster upgrade")
    try session.options.refuseConfirmWithin(of: "a rolling upgrade")
    guard session.root == nil, geteuid() == 0 else {
        throw CommandFailure(.unavailable, "cluster upgrade must run as root on a cluster node, without --root")
    }
    guard session.editor.pending == nil else {
        throw CommandFailure(.unavailable, "cluster upgrade: commit or discard the pending changes first")
    }
    // The temporary settings must take effect at once, also in a script.
    let wasBatch = session.editor.isBatch
    session.editor.isBatch = false
    defer { session.editor.isBatch = wasBatch }

    let cluster = try UpgradingCluster(session, timeout: timeout)
    if arguments.has("resume") || arguments.has("abort") { return try takeOver(cluster, session, arguments) }
    try start(plan, cluster, session, arguments)
}

private func requestedPlan(_ session: Session, _ arguments: Arguments) throws(CommandFailure) -> UpgradeRecord.Plan {
    var plan = UpgradeRecord.Plan(
        drains: arguments.has("drain"), command: arguments.value("run"), reboots: arguments.has("reboot"))
    let modes = [arguments.has("resume"), arguments.has("abort"), plan != .init() || !arguments.words.isEmpty]
    guard modes.count(where: \.self) <= 1 else {
        throw .usage(
            "cluster upgrade: --resume and --abort exclude each other, nodes, --run, --drain and --reboot. To change "
                + "the options, abort the upgrade and start another")
    }
    guard plan.drains || !plan.reboots else {
        throw .usage("cluster upgrade: --reboot requires --drain, because resources do not survive a reboot")
    }
    if plan.command?.unicodeScalars.contains(where: { $0 < " " && $0 != "\n" && $0 != "\t" }) == true {
        throw .usage("cluster upgrade: the command of --run contains a control character")
    }
    plan.forces = session.options.forces
    return plan
}

/// The newest record among the nodes that could be asked.
private struct Survey {
    private(set) var record = UpgradeRecord(pending: [])
    /// Why the other nodes could not be asked.
    private var failures: [(node: String, error: CommandFailure)] = []

    init(_ cluster: UpgradingCluster, claims: Bool) {
        for node in cluster.nodes {
            do {
                if claims { try node.claim() }
                if let copy = try node.record(), copy.serial > record.serial { record = copy }
            } catch { failures.append((node.name, error)) }
        }
    }

    func requireAllNodes(except node: String? = nil) throws(CommandFailure) {
        if let failure = failures.first(where: { $0.node != node }) { throw failure.error }
    }

    /// Throws unless a new upgrade may start.
    func requireNoUpgrade(_ cluster: UpgradingCluster, _ console: Console) throws(CommandFailure) {
        if record.pending.isEmpty { return try requireAllNodes() }
        throw CommandFailure(
            .unsafe,
            "a rolling upgrade is running or has stopped. " + RollingUpgrade(record, of: cluster, console).state,
            advice: RollingUpgrade.advice)
    }
}

private func start(
    _ plan: UpgradeRecord.Plan, _ cluster: UpgradingCluster, _ session: Session, _ arguments: Arguments
) throws {
    let console = session.console
    try Survey(cluster, claims: false).requireNoUpgrade(cluster, console)
    if fileExists(NodeDirectory.system.migrationRecord) {
        throw CommandFailure(
            .unsafe, "a migration is unfinished", advice: "To finish it, run: lockstep cluster migrate")
    }
    let health = try cluster.health()
    try requirePreviousRelease(health.activity)
    let (includesLocal, others) = try NodeControl(session).select(arguments.words)
    var record = UpgradeRecord(pending: others.uniqued + (includesLocal ? [cluster.local.name] : []))
    (record.plan, record.acceptedFailures) = (plan, health.failures)
    try check(record, health, cluster, console)

    let steps = [
        plan.drains ? "move the resources away" : nil, plan.command.map { "run \"\($0)\"" },
        plan.reboots ? "reboot" : "restart lockstepd",
    ].compactMap(\.self)
    console.print("On \(record.pending.joined(separator: ", then ")): \(list(steps, last: "and")).")
    if arguments.has("dry-run") {
        return console.print("The cluster is ready. This was a dry run; nothing was changed.")
    }
    if !arguments.has("yes") {
        try confirm(
            session,
            plan.drains
                ? "Resources are interrupted briefly when they move."
                : "Resources keep running, but are not monitored or recovered during each restart.")
    }
    // Another upgrade may have started in the meantime, and a claim would interrupt it.
    try Survey(cluster, claims: false).requireNoUpgrade(cluster, console)
    let survey = Survey(cluster, claims: true)
    try survey.requireNoUpgrade(cluster, console)
    record.serial = survey.record.serial
    console.print("If this command is interrupted, run on any node: lockstep cluster upgrade --resume")
    var upgrade = RollingUpgrade(record, of: cluster, console)
    try upgrade.run()
}

/// Throws if the new daemons could not join the running ones.
private func requirePreviousRelease(_ activity: NodeStatus) throws(CommandFailure) {
    let files = NodeDirectory.system
    guard
        activity.protocolVersion ?? .max < RunningRelease.oldestProtocol
            || RunningRelease.isTooOld(lock: files.lock, runDirectory: files.run, journal: files.runningActions)
    else { return }
    throw CommandFailure(
        .unsafe, RunningRelease.problem + "; nothing was changed",
        advice: "To upgrade while the services keep running, stop all daemons at once:\n"
            + RunningRelease.steps.map { "  " + $0 }.joined(separator: "\n"))
}

/// Prints the findings of all checks, and throws unless the upgrade may start.
private func check(
    _ record: UpgradeRecord, _ health: UpgradeHealth, _ cluster: UpgradingCluster, _ console: Console
) throws {
    var errors = health.weakness.map { [$0] } ?? []
    var risks = health.cib.failures.map { "\($0). Fix the cause, then run: lockstep resource cleanup" }
    for name in errors.isEmpty ? record.pending : [] {
        let checks = try cluster.examine(cluster.node(name), health.cib, plan: record.plan)
        errors += checks.errors
        risks += checks.risks
    }
    if record.plan.forces { risks.forEach(console.warning) }
    let problems = errors.uniqued + (record.plan.forces ? [] : risks)
    problems.forEach(console.error)
    guard problems.isEmpty else {
        throw CommandFailure(
            .unsafe, "the cluster is not ready for a rolling upgrade; nothing was changed",
            advice: errors.isEmpty ? "To upgrade anyway, use --force." : "For details, run: lockstep status")
    }
}

/// Resumes or aborts an upgrade. A command that is still running it stops after its current script.
private func takeOver(_ cluster: UpgradingCluster, _ session: Session, _ arguments: Arguments) throws {
    let isDryRun = arguments.has("dry-run")
    let survey = Survey(cluster, claims: !isDryRun)
    var record = survey.record
    guard let current = record.pending.first else {
        try survey.requireAllNodes()
        // A node that was down when the upgrade ended still has an unfinished record.
        for node in cluster.nodes where !isDryRun { try node.save(record) }
        return session.console.print("There is no unfinished rolling upgrade.")
    }
    if session.options.forces {
        record.plan.forces = true
        record.acceptedFailures += (try? cluster.health().failures) ?? []
    }
    var upgrade = RollingUpgrade(record, of: cluster, session.console)
    session.console.print(upgrade.state)
    if isDryRun { return try survey.requireAllNodes() }
    if arguments.has("abort") { return try upgrade.abort() }
    try survey.requireAllNodes(except: current)
    try upgrade.run()
}
