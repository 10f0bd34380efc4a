internal import Basics
package import CorosyncConf

/// A session with the quorum simulator, which takes command lines and returns output lines.
///
/// - Source: corosync-vqsim(8), whose output about nodes is reproduced exactly.
/// - Deviation: corosync-vqsim runs nodes as processes and may print a node's state before it has settled. Here, every
///   command is complete when its output appears.
package struct VoteSession: Sendable {
    package enum Output: Sendable, Equatable {
        /// A node's quorum state, or the value of a setting.
        case state(String)
        /// A message for the terminal.
        case console(String)
        case complaint(String)
        /// The session has ended.
        case end
    }

    private var simulation: VoteSimulation
    private var printsAtOnce: Bool
    private var fences = false
    /// Whether partitions have been split or joined since the last automatic fencing. If so and `autofence` is on, the
    /// inquorate nodes are fenced as soon as any node has quorum.
    private var isFencingDue = false
    private var output: [Output] = []

    /// Creates a session in which all configured nodes are running.
    ///
    /// - Parameter printsAtOnce: whether to print quorum changes as they happen, instead of after each command.
    package init(_ settings: ClusterSettings, printsAtOnce: Bool = false) {
        simulation = VoteSimulation(settings)
        self.printsAtOnce = printsAtOnce
    }

    /// Returns the output to print before the first command.
    package mutating func begin() -> [Output] {
        settle()
        if !printsAtOnce { show() }
        return takeOutput()
    }

    /// Advances the clock by `elapsed`, executes one line and returns its output.
    package mutating func receive(_ line: String, after elapsed: Duration = .zero) -> [Output] {
        simulation.advance(by: elapsed)
        outputQuorumChanges()
        do {
            if let command = try VoteCommand(line) { carryOut(command) }
        } catch {
            if let text = error.text { complain("ERR: \(text)") } else { carryOut(.help) }
        }
        return takeOutput()
    }

    private mutating func takeOutput() -> [Output] {
        defer { output = [] }
        return output
    }

    private mutating func carryOut(_ command: VoteCommand) {
        switch command {
        case .up(let places):
            let before = simulation.states.count
            attempt(places) { simulation, node, partition throws(VoteSimulationFailure) in
                try simulation.start(node, in: partition)
            }
            if simulation.states.count > before { finish() }
        case .down(let nodes):
            remove(nodes) { simulation, node throws(VoteSimulationFailure) in try simulation.stop(node) }
        case .leave(let nodes):
            remove(nodes) { simulation, node throws(VoteSimulationFailure) in try simulation.leave(node) }
        case .move(let places):
            attempt(places) { simulation, node, partition throws(VoteSimulationFailure) in
                try simulation.move(node, to: partition)
            }
            reform()
        case .join(let partitions):
            for other in partitions.dropFirst() { simulation.join(partitions[0], with: other) }
            reform()
        case .autofence(let isOn):
            fences = isOn
            showSwitch("autofence", isOn)
        case .sync(let isOn):
            printsAtOnce = !isOn
            showSwitch("sync", isOn)
        case .device(let isOn, let nodes):
            var hasChanged = false
            for node in nodes {
                let isDone = attempt { simulation throws(VoteSimulationFailure) in
                    try simulation.setDevice(castsVote: isOn, on: node)
                }
                hasChanged = hasChanged || isDone
            }
            if hasChanged { finish() }
        case .wait(let duration):
            simulation.advance(by: duration)
            finish()
        case .change(let change, let node):
            if attempt({ simulation throws(VoteSimulationFailure) in try simulation.change(change, on: node) }) {
                finish()
            }
        case .show: show()
        case .nothing: break
        case .help: for line in Self.help { output.append(.console(line)) }
        case .exit: output.append(.end)
        }
    }

    private mutating func remove(
        _ nodes: [NodeID], _ work: (inout VoteSimulation, NodeID) throws(VoteSimulationFailure) -> Int
    ) {
        var hasChanged = false
        for node in nodes {
            do {
                let partition = try work(&simulation, node)
                output.append(.console("\(partition):\(node): Quit (on request)"))
                hasChanged = true
            } catch { complain(error.description) }
        }
        if hasChanged { finish() }
    }

    /// Applies `work` to each listed node separately.
    private mutating func attempt(
        _ places: [VoteCommand.Place],
        _ work: (inout VoteSimulation, NodeID, Int) throws(VoteSimulationFailure) -> Void
    ) {
        for place in places {
            for node in place.nodes {
                attempt { simulation throws(VoteSimulationFailure) in try work(&simulation, node, place.partition) }
            }
        }
    }

    /// Applies `work`, reports any error, and returns whether it succeeded.
    @discardableResult
    private mutating func attempt(_ work: (inout VoteSimulation) throws(VoteSimulationFailure) -> Void) -> Bool {
        do {
            try work(&simulation)
            return true
        } catch {
            complain(error.description)
            return false
        }
    }

    private mutating func reform() {
        simulation.formRings()
        isFencingDue = true
        finish()
    }

    /// Completes a command that changed the cluster. Fences inquorate nodes if `autofence` requires it, and outputs the
    /// resulting quorum states.
    private mutating func finish() {
        settle()
        if !printsAtOnce { show() }
    }

    private mutating func settle() {
        outputQuorumChanges()
        let states = simulation.states
        guard fences, isFencingDue, states.contains(where: \.isQuorate) else { return }
        isFencingDue = false
        for state in states where !state.isQuorate {
            if (try? simulation.stop(state.node)) == nil { continue }
            output.append(.console("\(state.partition):\(state.node): Quit (autofenced)"))
            outputQuorumChanges()
        }
    }

    /// Outputs the quorum changes and log messages since the last call.
    private mutating func outputQuorumChanges() {
        for occurrence in simulation.takeOccurrences() {
            switch occurrence {
            case .decided(let state): if printsAtOnce { output.append(.state(state.line)) }
            case .reported(let node, let text): complain("node \(node): \(text)")
            }
        }
    }

    private mutating func show() {
        for state in simulation.states { output.append(.state(state.line)) }
        showSwitch("autofence", fences)
    }

    private mutating func showSwitch(_ name: String, _ isOn: Bool) {
        output.append(.state("#\(name): \(isOn ? "on" : "off")"))
    }

    private mutating func complain(_ text: String) { output.append(.complaint(text)) }
}

extension VoteSimulation.State {
    /// The node's state as corosync-vqsim prints it, such as `0:1: q=1 ring=[1.c] nodes=[1 2 3]`.
    var line: String {
        let nodes = members.map(\.description).joined(separator: " ")
        let number = String(ring.representative.rawValue, radix: 16) + "." + String(ring.sequence, radix: 16)
        return "\(partition):\(node): q=\(isQuorate ? 1 : 0) ring=[\(number)] nodes=[\(nodes)]"
    }
}

extension VoteSession {
    static let help = [
        "NODES is [PARTITION:]NODE[,NODE ...]. PARTITION is 0 (the default) to \(VoteSimulation.partitionCount - 1).",
        "", "up NODES ...            start nodes in a partition",
        "down NODE ...           stop nodes abruptly, as in a power failure",
        "leave NODE ...          shut nodes down cleanly, as allow_downscale requires",
        "move NODES ...          move nodes to another partition (alias: split)",
        "join PARTITION PARTITION ...",
        "                        merge the other partitions into the first",
        "qdevice on|off NODE ... grant or deny the quorum device's votes on these nodes",
        "autofence on|off        fence inquorate nodes after a split or join, if another",
        "                        partition has quorum",
        "wait MILLISECONDS       advance the clock, for last_man_standing_window",
        "votes NODE N            set a node's votes",
        "expected NODE N         set the expected votes in the node's partition",
        "cancel-wait NODE        cancel wait_for_all in the node's partition",
        "sync on|off             on: show all nodes after each command",
        "                        off: show each quorum change as it happens",
        "timeout MILLISECONDS, assert on|off",
        "                        accepted for compatibility; no effect",
        "show                    show the quorum state of all nodes", "exit                    exit (aliases: quit, q)",
        "",
    ]
}
