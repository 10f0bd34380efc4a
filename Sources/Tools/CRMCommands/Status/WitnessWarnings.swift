package import APIMessages
internal import Basics
package import CommandSession
internal import CorosyncConf
internal import Scheduler
internal import ToolSupport

/// What the status commands say about the witness of a two-node cluster.
package struct WitnessWarnings {
    private let session: Session
    private var programName: String { session.programName }

    package init(_ session: Session) { self.session = session }

    var unusedWitnessWarning: String {
        "The witness does not fence a failed node, because of the cluster options. To correct them, run: "
            + "\(programName) configure property stonith-watchdog-timeout=-1 stonith-enabled=true"
    }

    /// Explains why a node that is alone starts no resources, or returns `nil` if the witness is not the reason.
    func witnessObstacle(_ activity: NodeStatus, peer: String) -> String? {
        let remedy =
            "Start \(peer), or check the network. If you have confirmed that \(peer) is powered off, and accept losing "
            + "any changes that only it has, run: \(programName) node clearstate \(peer)"
        return switch activity.witness?.standing {
        case .undecided:
            "\(activity.node) has no contact with \(peer), and starts no resources until the witness answers. \(remedy)"
        case .lost:
            "\(activity.node) may not run resources without \(peer), because the witness has not chosen it. \(remedy)"
        default: nil
        }
    }

    /// Returns the warnings about the witness that do not block the cluster.
    func witnessWarnings(_ status: ClusterStatus, _ activity: NodeStatus) -> [String] {
        guard let witness = activity.witness else { return [] }
        var lines = witness.problems.sorted { $0.key < $1.key }.map { node, problem in
            "\(node) cannot rely on the witness, because \(problem). "
                + (witness.standing == .paired
                    ? "If the other node fails now, \(node) will stop its resources or be reset. " : "")
                + "To check and repair the setup, run: \(programName) fencing setup witness"
        }
        if witness.standing == .won {
            lines.append(
                "The witness has chosen \(activity.node). It recovers the other node's resources as soon as that node "
                    + "has stopped them or must have been reset.")
        }
        // Removing a node also removes the cluster from the witness, which is all that the removed host can see.
        if witness.standing == .lost, !witness.problems.isEmpty {
            lines.append(
                "If \(activity.node) has been removed from the cluster, ignore the advice above, and run: "
                    + "\(programName) cluster stop; \(programName) cluster remove --force")
        }
        if witness.standing == .peerAssumedDown {
            lines.append(
                "The witness has not recorded that \(activity.node) is running alone. Keep the other node powered off "
                    + "until this warning disappears or the nodes can reach each other, or both could run the resources."
            )
        }
        let options = status.summary.options
        if options.quorumPolicy == "ignore" {
            lines.append(
                "no-quorum-policy=ignore has no effect with a witness: a node that the witness has not chosen always "
                    + "stops its resources. To remove this warning, run: \(programName) configure property no-quorum-policy=stop"
            )
        }
        return options.countsOnWatchdogs && options.isFencingEnabled ? lines : lines + [unusedWitnessWarning]
    }

    /// Describes the witness, this node's watchdog and the timers. The result is empty if there is no witness.
    package func witnessSummary() -> [String] {
        guard let local = try? LocalCorosyncConfiguration(session), let witness = local.settings.witness,
            let times = local.settings.witnessTimeouts
        else { return [] }
        let identity = (try? readFile(local.directory.watchdogAttributes(witness.watchdogDevice) + "/identity"))
            .map { String(decoding: $0.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self) }
        let isSoftware = identity == WitnessSettings.softdogIdentity
        let token = local.settings.effectiveToken
        // The margin covers the time since the last ping or token. It reproduces the table in docs/how-to/witness.md.
        let limit = min(times.watchdog, token)
        let pause = max(limit - min(max(limit / 6, .milliseconds(300)), .seconds(1)), .zero)
        let recovery = max(times.takeover, token + local.settings.totem.effectiveConsensus(nodeCount: 2))
        func text(_ time: Duration) -> String {
            let tenths = (time.milliseconds + 50) / 100
            return "\(tenths / 10).\(tenths % 10) s"
        }
        return [
            "Witness: \(witness.location)",
            "Watchdog of this node: \(witness.watchdogDevice) (\(isSoftware ? "softdog" : identity.map { "hardware: \($0)" } ?? "the kernel does not report its type")), "
                + "timeout \(times.watchdog.timeText)",
            "A node survives a pause of about \(text(pause)).",
            "After a node fails, recovery begins within \(text(recovery)).",
        ]
    }
}

extension NodeStatus {
    /// Describes whether a member can rely on the witness. Returns `nil` for other nodes, or if there is no witness.
    package func witnessState(of node: String) -> String? {
        guard let witness, members.contains(node) else { return nil }
        return witness.problems[node].map { "cannot rely on the witness, because \($0)" }
            ?? "reaches the witness, and its watchdog works"
    }
}
