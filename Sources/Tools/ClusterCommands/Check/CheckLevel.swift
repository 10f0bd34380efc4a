internal import ClusterConfiguration
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Fencing
internal import JSONText
internal import Scheduler
internal import ToolReports

/// `check …`: whether all is well, and would be.
package let checkLevel = CommandLevel(
    "check", [], "Whether the services would survive the loss of a machine, a link or a fence device",
    [
        Command(
            "survive", "Try the loss of each node, link and fence device on paper, and say which services would stop",
            usage: ["[NODE …]"],
            details: """
                Nothing happens to the cluster. Each node, and each link of corosync.conf, is taken away from the cluster as it is now, and
                what the others would do is worked out to the end, as if every agent did its work. A fence device that is the only
                one for a node is tried together with that node. The exit status is 0 when every service would survive the loss of any one
                node or link.
                """, options: [CommandOption("output-as", value: "FORMAT", choices: ["text", "json"], "text or json")],
            words: [.node], run: showSurvival)
    ])

private func showSurvival(_ session: Session, _ arguments: Arguments) throws {
    let present = try session.presentState(of: session.connection().document())
    let settings = try? PresentCluster(session).settings
    let trial = SurvivalTrial(present, settings)
    let named = arguments.words.map { NodeName($0).spelling(among: trial.members) }
    for name in named where !trial.members.contains(name) {
        throw CommandFailure.noSuchObject(
            "there is no node \"\(name)\" online", advice: suggestion(for: name, among: trial.members))
    }
    var losses = (named.isEmpty ? trial.members : named).map(Survival.Loss.node)
    if arguments.words.isEmpty {
        losses += session.lostLinks(among: trial.members, settings)
        for device in trial.fencing.devices {
            losses += trial.nodes(thatNeed: device.id).map { .device(device.id, node: $0) }
        }
    }
    let asJSON = arguments.value("output-as") == "json"
    let report = SurvivalReport(console: session.console, groups: ResourceGroups(in: present.input.cib))
    var isSafe = true
    var documents: [JSON] = []
    for loss in losses {
        let survival = trial.survival(of: loss)
        if case .device = loss {} else { isSafe = isSafe && survival.isSafe }
        if asJSON {
            documents.append(SurvivalReport.json(survival))
        } else {
            session.console.printLines(report.text(survival))
        }
    }
    if asJSON {
        session.console.print(JSON.array(documents).text)
    } else if present.status.summary.options.countsOnWatchdogs, let times = settings?.watchdogTimes {
        session.console.print(
            "A node that only its watchdog can fence counts as fenced after \(times.shortestWait.timeText), or after "
                + "stonith-watchdog-timeout if that is longer. Its resources are down for that time.")
    }
    guard isSafe else { throw ProgramEnd(status: ExitCode.failure.rawValue) }
}
