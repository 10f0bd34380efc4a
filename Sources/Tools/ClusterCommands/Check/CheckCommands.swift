internal import APIMessages
internal import Applications
internal import ClusterConfiguration
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Fencing
internal import JSONText
internal import Scheduler
internal import ToolReports

/// `check …`: checks whether resources would survive failures.
package let checkLevel = CommandLevel(
    "check", [], "Check whether resources would survive a failure",
    [
        Command(
            "survive", "Simulate the loss of each node, link and fence device",
            usage: ["[NODE …]"],
            details: """
                This is a dry run: the cluster is not changed. Starting from the current state, it simulates the loss of
                each node and of each link in corosync.conf, and reports which resources would stop. Every node is asked
                whether it has the agents, units, programs, images and files that they need; apart from that, agents are
                assumed to succeed. If a node has only one fence device, the loss of both together is also simulated. The
                exit status is 0 if every resource would survive the loss of any single node or link.
                """,
            options: [
                CommandOption("output-as", value: "FORMAT", choices: ["text", "json"], "Output format: text or json")
            ],
            words: [.node], run: showSurvival)
    ])

private func showSurvival(_ session: Session, _ arguments: Arguments) throws {
    let present = try session.clusterSnapshot(of: session.connection().document())
    let settings = try? LocalCorosyncConfiguration(session).settings
    let activity = try session.connection().activity()
    let findings = activity.map { $0.findings.merging(readinessFindings(of: $0.members, session)) { $1 } } ?? [:]
    let problems = settings?.witness == nil ? nil : activity?.witness?.problems
    var trial = FailureSimulation(
        present, settings, network: activity?.network, witnessProblems: Set((problems ?? [:]).keys))
    trial.note(findings)
    let named = arguments.words.map { NodeName($0).spelling(among: trial.members) }
    for name in named where !trial.members.contains(name) {
        throw CommandFailure.noSuchObject(
            "\"\(name)\" is not an online cluster node", advice: suggestion(for: name, among: trial.members))
    }
    var losses = (named.isEmpty ? trial.members : named).map(FailoverPrediction.Loss.node)
    if arguments.words.isEmpty {
        losses += session.lostLinks(among: trial.members, settings, activity?.network)
        if settings?.witness != nil, trial.members.count == 2 {
            losses += [.witness(node: nil)] + trial.members.map { .witness(node: $0) }
        }
        for device in trial.fencing.devices {
            losses += trial.nodes(thatNeed: device.id).map { .device(device.id, node: $0) }
        }
    }
    let asJSON = arguments.value("output-as") == "json"
    let report = FailoverPredictionReport(
        console: session.console, groups: ResourceGroups(in: present.input.cib), programName: session.programName)
    var isSafe = true
    var documents: [JSON] = []
    for loss in losses {
        let survival = trial.survival(of: loss)
        switch loss {
        case .device, .witness: break  // These matter only after a second failure.
        case .node, .link: isSafe = isSafe && survival.isSafe
        }
        if asJSON {
            documents.append(FailoverPredictionReport.json(survival))
        } else {
            session.console.printLines(report.text(survival))
        }
    }
    if asJSON {
        session.console.print(JSON.array(documents).text)
    } else if present.status.summary.options.countsOnWatchdogs, let times = settings?.watchdogFencingTimeouts {
        session.console.print(
            "A node that relies on watchdog self-fencing is considered fenced after "
                + "\(times.shortestWait.timeText), or after stonith-watchdog-timeout if that is longer. "
                + "Its resources are down until then.")
    }
    if activity?.hasOlderMember == true {
        session.console.warning(
            "a member runs Lockstep 1.0.0 or older, so the nodes were not asked whether they have the software")
    }
    for difference in FileDifference.all(in: findings) {
        session.console.warning(difference.warning(programName: session.programName))
    }
    guard isSafe else { throw ProgramExit(status: ExitCode.failure.rawValue) }
}
