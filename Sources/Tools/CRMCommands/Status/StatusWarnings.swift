package import APIMessages
internal import Agents
internal import Applications
internal import Basics
package import CommandSession
internal import CorosyncConf
package import Fencing
internal import Linux
internal import NodeTasks
internal import ReplicatedData
package import Scheduler
package import ToolSupport

/// Builds the warnings that `crm status` prints above the status: what is blocking the cluster, and what to run.
package struct StatusWarnings {
    private let session: Session
    private var programName: String { session.programName }
    private var nodeDirectory: NodeDirectory { NodeDirectory(root: session.root) }

    package init(_ session: Session) { self.session = session }

    /// Returns the warnings for the "Attention" section of the status.
    ///
    /// Problems that block the cluster now come first. If there are none, warnings about what would go wrong in a
    /// future failure take their place. Other warnings and reminders come last.
    func attention(_ present: ClusterSnapshot, _ activity: NodeStatus, copies: [any CopySet] = [])
        throws(CommandFailure) -> [String]
    {
        let catalog = present.catalog
        var lines =
            obstacles(present.status, activity, includesPendingFencing: true)
            + shutdownWarnings(present.status, activity, programName: programName)
        let fencing = present.fencing()
        if lines.isEmpty {
            if !AcknowledgedRisks(catalog.reader).contains(.untestedFencing)
                || danger(in: fencing, present.status) != nil,
                let advice = advice(on: fencing, present.status, activity)
            {
                lines.append(advice)
            }
            if activity.isSettled { lines += SurvivalWarnings(session, catalog).lines(present, activity) }
        }
        lines += networkWarnings(activity, programName: programName)
        lines += copies.flatMap { $0.problems(programName: programName) }
        lines += WitnessWarnings(session).witnessWarnings(present.status, activity).filter { !lines.contains($0) }
        lines += activity.diskFailures.map { disk in
            let comfort =
                activity.witness?.problems.isEmpty == false ? "Configuration" : "Recovery continues, but configuration"
            return "\(disk.node) cannot write the CIB to disk (\(disk.reason)). \(comfort) changes may be "
                + "lost if the nodes restart. On \(disk.node), check the disk: df \(nodeDirectory.cib)"
        }
        lines += duplicateHostWarnings(activity, programName: programName)
        lines += fenceDeviceWarnings(present, fencing, activity, session)
        lines += heldBackWarnings(present.status)
        lines += retryWarnings(activity) + backoffWarnings(present.status, activity)
        lines += LinkCondition.warnings(activity, session)
        if let pause = pauseWarning(activity) { lines.append(pause) }
        if let clocks = clockWarning(activity) { lines.append(clocks) }
        if let boot = bootWarning(activity) { lines.append(boot) }
        lines += unitWarnings(present, activity, programName: programName)
        lines += applicationWarnings(catalog, activity, programName: programName)
        lines += keyWarnings(catalog.reader, activity, programName: programName)
        lines += certificateWarnings(activity, session)
        lines += alertWarnings(present, activity, programName: programName)
        if !FailureDomains.spreadResources(in: present.status).isEmpty {
            lines += present.failureDomains.warnings(programName: programName)
        }
        lines += defectWarnings(activity)
        lines += PendingRollbacks(root: session.root).reminders(programName: programName)
        if fileExists(nodeDirectory.migrationRecord) {
            lines.insert("A migration is unfinished. To see its state, run: lockstep cluster migrate --dry-run", at: 0)
        }
        if fileExists(nodeDirectory.upgradeRecord) {
            lines.insert(
                "A rolling upgrade is unfinished. To see its state, run: lockstep cluster upgrade --dry-run", at: 0)
        }
        return lines + Maintenance.warnings(present, root: session.root, programName: programName)
    }

    /// Returns the latest failure, with its exit reason and the last lines of the application, of each of the three most
    /// recently failed resources. Those that run again come later, and those that are being retried last, because they would
    /// keep displacing the others.
    package func failureLines(_ status: ClusterStatus, _ activity: NodeStatus? = nil) -> [String] {
        guard !status.failures.isEmpty else { return [] }
        var seen: Set<String> = []
        let last = status.failures.sorted { $0.changed ?? 0 > $1.changed ?? 0 }.filter {
            seen.insert($0.name.resource).inserted
        }
        let working = status.instances.filter { !$0.hasFailed && !$0.isBlocked && $0.pending == nil }
        let healthy = Dictionary(grouping: working) { baseName($0.id) }
        // The start of a copy succeeds before its server is up, and its monitor while it is being repaired.
        let sets = (try? ClusterCopies(session).all()) ?? []
        let ranked = last.map { failure in
            let id = baseName(failure.name.resource)
            let copy = sets.first { $0.primitive == id }?.copies.first { $0.node == failure.node }
            let isRecovered =
                copy?.isServing != false
                && healthy[id, default: []].contains { $0.places.contains { $0.node == failure.node } }
            return (
                failure, isRecovered, rank: activity?.retries[failure.name.resource] != nil ? 2 : isRecovered ? 1 : 0
            )
        }
        return ranked.sorted { $0.rank < $1.rank }.prefix(3).map { failure, isRecovered, _ in
            let reason = failure.exitReason.flatMap { $0.isEmpty ? nil : " (\($0))" } ?? ""
            let id = baseName(failure.name.resource)
            let output = activity?.findings(.output).first { $0.node == failure.node && $0.subject == id }?.detail
            let lines = output?.textLines().map { "\n      > \($0)" } ?? []
            let step = isRecovered ? "It is running there again. To clear the failure" : "After fixing the cause"
            return
                "The \(failure.name.task) of \(failure.name.resource) failed on \(failure.node)\(reason). \(step), run: "
                + "\(programName) resource cleanup \(id)" + lines.joined()
        }
    }

    /// Returns the problems that block the whole cluster, each with the command that fixes it.
    ///
    /// - Parameter includesPendingFencing: Whether to include fencing that is overdue, but has not failed yet.
    package func obstacles(_ status: ClusterStatus, _ activity: NodeStatus?, includesPendingFencing: Bool = false)
        -> [String]
    {
        guard let activity else { return [] }
        // Advice about fencing and quorum would be wrong, or dangerous, while another cluster manager is running.
        guard activity.pacemakerNodes.isEmpty else { return obstacles(among: status.nodes, activity) }
        let isJoining = activity.isJoining(status.nodes)
        guard status.summary.options.lacksFencing, !isJoining else {
            let separations = obstacles(among: status.nodes, activity)
            if isJoining { return separations }
            return (separations.isEmpty ? lostQuorum(status, activity) : separations)
                + BlockedFencingWarnings(session: session, status: status, activity: activity).lines(
                    includesPending: includesPendingFencing)
        }
        return [
            "Resources cannot be started or stopped because no fence device is configured. To set up fencing, "
                + "run: \(programName) fencing setup. If the cluster has no shared or replicated data and no "
                + "addresses, you can instead run: \(programName) configure property stonith-enabled=false"
        ] + obstacles(among: status.nodes, activity)
    }

    /// Returns warnings about cluster membership, such as nodes that `wait_for_all` is waiting for. These cannot be
    /// derived from the CIB.
    package func obstacles(among nodes: [NodeCondition], _ activity: NodeStatus) -> [String] {
        if !activity.pacemakerNodes.isEmpty { return [pacemakerWarning(activity.pacemakerNodes)] }
        var obstacles = activity.excludedNodes.sorted { $0.key < $1.key }.map(\.value) + otherKeys(activity)
        if activity.isJoining(nodes) { return ["\(activity.node) is joining the cluster"] + obstacles }
        let missing = nodes.filter { node in
            node.kind == .member && !activity.members.contains(node.name)
                && !activity.nodesWithOtherKey.contains(node.name)
        }.map(\.name)
        if activity.witness != nil {
            obstacles += missing.compactMap { WitnessWarnings(session).witnessObstacle(activity, peer: $0) }
        } else if activity.isWaitingForAll, !missing.isEmpty {
            let commands = missing.map { "\(programName) node clearstate \($0)" }.joined(separator: "; ")
            // The wait began when the daemon started, which is when its socket was created.
            let time = File.modificationTime(of: nodeDirectory.socket).map {
                "; waiting for \(approximateDuration(session.facilities.now().seconds - Int64($0))) so far"
            }
            obstacles.append(
                "\(list(activity.members, last: "and")) will not start resources until \(list(missing, last: "and")) "
                    + "\(missing.count == 1 ? "has" : "have") joined (wait_for_all\(time ?? "")). If you have confirmed that "
                    + "\(list(missing, last: "and")) \(missing.count == 1 ? "is" : "are") powered off, run: \(commands)"
            )
        }
        obstacles += activity.lateNodes.map { late in
            "Waiting up to \(late.wait.components.seconds + 1) s for \(late.node) to join before it is fenced (dc-deadtime). If you "
                + "have confirmed that it is powered off, run: \(programName) node clearstate \(late.node)"
        }
        if activity.isQuorate { obstacles += unreleasedWorkWarnings(nodes, activity, programName: programName) }
        if activity.lacksDeviceVotes {
            obstacles.append(
                "The quorum device is not voting for \(list(activity.members, last: "and")), so "
                    + "\(activity.isQuorate ? "quorum may be lost if a node fails" : "there is no quorum"). To find the "
                    + "cause, run: systemctl status corosync-qdevice; corosync-qdevice-tool -s")
        }
        return obstacles
    }

    private func pacemakerWarning(_ nodes: [String]) -> String {
        let names = list(nodes, last: "and")
        return
            "\(names) \(nodes.count == 1 ? "is" : "are") running Pacemaker, so Lockstep does not fence nodes or start "
            + "resources. To finish the migration, set maintenance-mode=true in both Pacemaker and Lockstep, then run on "
            + "\(names): systemctl disable --now pacemaker corosync; lockstep cluster enable; lockstep cluster start"
    }

    /// Returns a warning if a member would stay out of the cluster after a reboot.
    private func bootWarning(_ activity: NodeStatus) -> String? {
        guard !activity.disabledAtBoot.isEmpty else { return nil }
        let names = list(activity.disabledAtBoot, last: "and")
        return
            "Lockstep is not enabled at boot on \(names), so it will not start after a reboot or fencing. On \(names), "
            + "run: \(programName) cluster enable"
    }

    /// Returns a warning for each node that has violated an invariant, and for each crash in the last seven days.
    private func defectWarnings(_ activity: NodeStatus) -> [String] {
        let now = session.facilities.now().seconds
        return activity.defects.sorted { $0.key < $1.key }.flatMap { node, defects in
            let crashes = [
                ("lockstepd", defects.daemonCrashTime, nodeDirectory.daemonCrashReport),
                ("The scheduler", defects.schedulerCrashTime, nodeDirectory.schedulerCrashReport),
            ]
            var lines = crashes.compactMap { program, time, report -> String? in
                guard let time, time > now - 7 * 86400 else { return nil }
                return "\(program) crashed on \(node) \(approximateDuration(max(0, now - time))) ago. To collect a bug "
                    + "report, run: \(programName) report --from 7d. To dismiss this warning, run on \(node): rm \(report)"
            }
            if case let count = defects.invariantViolations, count > 0 {
                lines.append(
                    "lockstepd on \(node) has found \(count) invariant violation\(count == 1 ? "" : "s") since it "
                        + "started, which is a bug in Lockstep. To collect a bug report, run: \(programName) report")
            }
            return lines
        }
    }

    /// Returns a warning if the members' clocks differ.
    package func clockWarning(_ activity: NodeStatus) -> String? {
        let clocks = activity.clockDifferencePhrases
        guard !clocks.isEmpty else { return nil }
        return
            "Clocks differ: \(list(clocks, last: "and")). Log timestamps will not match, "
            + "and time-based rules may misfire. On each node with a wrong clock, install chrony and run: chronyc makestep"
    }

    /// Returns a warning for each of the first few resources that have failed on every node.
    func retryWarnings(_ activity: NodeStatus) -> [String] {
        let all = activity.retries.sorted { $0.key < $1.key }
        let others = all.count > 5 ? ["Also waiting for another attempt: \(resourceSummary(all[5...].map(\.key)))"] : []
        return all.prefix(5).map { id, wait in
            "\(id) has failed on every node that can run it. The next attempt is in \(wait.components.seconds + 1) s. "
                + "To try again now, run: \(programName) resource cleanup \(baseName(id))"
        } + others
    }

    /// Returns a warning for each of the first few resources that may be running where the cluster cannot stop them.
    func heldBackWarnings(_ status: ClusterStatus) -> [String] {
        let stopped = status.heldBack.compactMap { held -> String? in
            let (id, node) = (baseName(held.name), held.node)
            switch held.obstacle {
            case .fencing, .blocked: return nil
            case .maintenance:
                return
                    "\(held.name) was not found on \(node), but the cluster has not stopped it there. It will when the "
                    + "maintenance ends, and does not start \(id) anywhere until then."
            case .stopFailed where status.nodes.contains { $0.name == node && !$0.isOnline }:
                return
                    "\(held.name) is held back, because it may be running on \(node), which could not stop it and has left. "
                    + "Start the cluster there, or make sure that it is not running and run: \(programName) node clearstate \(node)"
            case .stopFailed(let reason):
                return "\(held.name) is held back, because it may be running on \(node), where its agent cannot stop it"
                    + (reason.isEmpty ? "" : " (\(reason))")
                    + (held.isHeld ? ". It has run there, so that node is fenced if it leaves" : "")
                    + ". Correct its parameters or its software there, then run: \(programName) resource cleanup \(id)"
            }
        }
        let blocked = status.failures.filter { failure in
            failure.status == .notInstalled
                && status.resources(named: failure.name.resource).contains(where: \.isBlocked)
        }.map {
            "\($0.name.resource) is blocked, because it may be running on \($0.node), where its agent cannot be run "
                + "(\($0.exitReason ?? "")). Restore the agent, then run: \(programName) resource cleanup \(baseName($0.name.resource))"
        }
        return Array((blocked + stopped).uniqued.prefix(5))
    }

    /// Returns a warning for each delayed restart, unless the resource has moved to another node or is disabled.
    func backoffWarnings(_ status: ClusterStatus, _ activity: NodeStatus) -> [String] {
        activity.delayedRestarts.compactMap { restart in
            let id = baseName(restart.resource)
            let instances = status.resources(named: id).flatMap(\.instances)
            guard instances.contains(where: { ($0.hasFailed || !$0.isActive) && !$0.isDisabled }) else { return nil }
            return
                "\(restart.resource) has failed \(restart.failures) times in a row on \(restart.node) soon after starting. The next "
                + "attempt is in \(restart.wait.components.seconds + 1) s. To try again now, run: \(programName) resource cleanup \(id)"
        }
    }

    /// Returns a warning if a node has recently paused for more than half the token timeout. The suggested timeout is
    /// twice the pause, rounded up to whole seconds.
    func pauseWarning(_ activity: NodeStatus) -> String? {
        guard let timeout = activity.tokenTimeout, let longest = activity.pauses.max(by: { $0.duration < $1.duration }),
            longest.duration > timeout / 2
        else { return nil }
        // A stall also shows as a slightly longer silence, but only the stall identifies the cause.
        let isStall = activity.pauses.contains {
            $0.node == longest.node && $0.kind == .stall && $0.duration > longest.duration * 3 / 4
        }
        let (event, cause) =
            isStall ? ("was not scheduled", "its load or hypervisor") : ("did not respond", "its load and the network")
        let suggestion = (longest.duration.milliseconds / 500 + 1) * 1000
        return
            "\(longest.node) \(event) for \(longest.duration.milliseconds) ms, \(approximateDuration(longest.age.components.seconds)) ago. "
            + "A node that is silent for \(timeout.milliseconds) ms (the token timeout) may be treated as failed. Check \(cause), or "
            + "run: \(programName) corosync set totem.token \(suggestion) && \(programName) corosync push && \(programName) corosync reload"
    }

    /// Returns a general warning about missing quorum, for use when no specific cause is known.
    private func lostQuorum(_ status: ClusterStatus, _ activity: NodeStatus) -> [String] {
        let missing = status.nodes.filter { $0.kind == .member && !activity.members.contains($0.name) }.map(\.name)
        guard !activity.isQuorate, status.summary.options.quorumPolicy != "ignore", !missing.isEmpty else { return [] }
        return [
            "The cluster has no quorum without \(list(missing, last: "and")), so no resources are started. Start "
                + "\(missing.count == 1 ? "that node" : "those nodes"), or check the network with: \(programName) corosync status"
        ]
    }

    /// Returns a warning, with its remedy, if a node failed its fencing test or no device can fence it. Returns `nil`
    /// otherwise, and also if fencing is disabled or not set up at all.
    package func danger(in fencing: FencingConfiguration, _ status: ClusterStatus) -> String? {
        guard status.summary.options.isFencingEnabled, status.summary.options.hasFencing else { return nil }
        let nodes = status.nodes.filter { $0.kind == .member }.map(\.name)
        if let node = nodes.first(where: { fencing.failedFencingTest(of: $0) != nil }) {
            let devices = fencing.ways(toFence: node).joined().uniqued.joined(separator: " ")
            return
                "\(node) kept running during a fencing test: the device may have powered off a different host, and "
                + "resources could run twice. To check the device's address and plug, run: \(programName) configure edit \(devices)"
        }
        let bare = nodes.filter { fencing.testStatus(of: $0) == .impossible }
        guard !bare.isEmpty else { return nil }
        if !status.summary.options.countsOnWatchdogs, (try? session.connection().activity())?.witness != nil {
            return WitnessWarnings(session).unusedWitnessWarning
        }
        return "No fence device can fence \(list(bare, last: "or")). If "
            + "\(bare.count == 1 ? "that node" : "one of them") fails, its resources will stay down. "
            + "To set up fencing, run: \(programName) fencing setup"
    }

    /// Returns the next step needed to make fencing reliable, or `nil` if it is fully tested or disabled.
    package func advice(on fencing: FencingConfiguration, _ status: ClusterStatus) throws(CommandFailure) -> String? {
        advice(on: fencing, status, try session.connection().activity())
    }

    private func advice(on fencing: FencingConfiguration, _ status: ClusterStatus, _ activity: NodeStatus?) -> String? {
        // A fencing action in progress may be the test itself.
        guard status.summary.options.isFencingEnabled, status.summary.options.hasFencing,
            activity?.fencing.isEmpty != false
        else { return nil }
        if let danger = danger(in: fencing, status) { return danger }
        let nodes = status.nodes.filter { $0.kind == .member }.map(\.name)
        var untested = nodes.filter { !fencing.testStatus(of: $0).isGood }
        if !untested.isEmpty, let history = try? session.connection().fencing() {
            untested.removeAll { fencing.testStatus(of: $0, history: history).isGood }
        }
        // While a node cannot rely on the witness, a test would stop both nodes.
        guard let first = untested.first, nodes.count > 1, activity?.witness?.problems.isEmpty != false else {
            return nil
        }
        // Suggest another node, because a user who fences the local node cannot see the result.
        let other = untested.first { $0 != activity?.node }
        // The test is refused while the cluster cannot spare the node.
        let when = status.nodes.contains { $0.kind == .member && !$0.isOnline } ? " once all nodes are online" : ""
        return "Fencing of \(list(untested, last: "and")) has not been tested with the current devices. "
            + "To test it\(when), run: \(programName) fencing test --for-real \(other ?? first)"
    }

    /// Returns a warning, with its remedy, for each node that uses a different cluster key.
    func otherKeys(_ activity: NodeStatus) -> [String] {
        activity.nodesWithOtherKey.map { name in
            "\(name) is using a different cluster key. \(nodeDirectory.authKey) must be identical on "
                + "all nodes. Copy it from one node to the others, then run on each of the others: \(programName) corosync reload"
        }
    }
}

extension NodeStatus {
    /// Describes the clock differences, with one phrase for each node whose clock differs from that of the queried
    /// node. If the queried node differs from all others by the same amount, a single phrase says so.
    fileprivate var clockDifferencePhrases: [String] {
        func sentence(_ subject: String, _ lead: Int64, _ other: String) -> String {
            "\(subject) is \(approximateDuration(lead)) \(lead > 0 ? "ahead of" : "behind") \(other)"
        }
        let leads = members.compactMap { member in clockDifferences[member].map { (node: member, seconds: $0) } }
        if leads.count > 1, leads.count == members.count - 1, let usual = leads.first?.seconds,
            leads.allSatisfy({ abs($0.seconds - usual) <= 2 })
        {
            return [sentence(node, -usual, "the other nodes")]
        }
        return leads.map { sentence($0.node, $0.seconds, node) }
    }

    /// Returns whether the queried node is still joining, or the DC has not yet recorded it as online in the CIB.
    func isJoining(_ nodes: [NodeCondition]) -> Bool {
        let isRecordedOnline = nodes.contains { $0.name == node && $0.isOnline }
        return phase == .joining || nodes.isEmpty || phase == .member && activity == .computing && !isRecordedOnline
    }
}
