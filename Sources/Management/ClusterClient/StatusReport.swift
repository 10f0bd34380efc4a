package import ClusterTypes
internal import JSONText

/// The answer of `GET /v1/status`.
package struct StatusReport: Sendable, Equatable {
    package struct Node: Sendable, Equatable {
        package var id: UInt32
        package var name: String
    }

    package struct PendingAction: Sendable, Equatable {
        package var operation: String
        package var node: String

        package init(operation: String, node: String) {
            self.operation = operation
            self.node = node
        }
    }

    /// A node that is being fenced, or could not be fenced yet. Times are in seconds.
    package struct Fencing: Sendable, Equatable {
        package var target: String
        package var action: String
        /// What is called, and by which node; `nil` between attempts.
        package var device: String?
        package var executor: String?
        /// Since the fencing began, or the last attempt failed.
        package var time: Int64
        /// Until the next attempt; `nil` while one is under way.
        package var nextAttempt: Int64?
        /// Failed attempts in a row.
        package var failures: Int64
        package var lastFailure: String?
    }

    package var node: Node
    /// `joining`, `member` or `leaving`.
    package var phase: String
    package var members: [Node]
    package var isQuorate: Bool
    /// Whether the node has yet to see all others before it does anything.
    package var isWaitingForAll: Bool
    /// Whether there is a quorum device that does not vote for this partition.
    package var lacksDeviceVotes: Bool
    /// Members that cannot write the CIB.
    package var failingDisks: [FailingDisk]
    /// Nodes that send with another key.
    package var unreadableNodes: [String]
    /// The nodes that are running Pacemaker. While there are any, no node is fenced and no resource is started.
    package var pacemakerNodes: [String] = []
    /// By node name, why a reachable node was excluded from the cluster and what to do about it.
    package var excludedNodes: [String: String] = [:]
    /// By member, how many seconds its clock is ahead of the node's, where they differ.
    package var clockDifferences: [String: Int64]
    /// The name of the designated controller.
    package var controller: String?
    package var activity: ControllerActivity
    package var pendingActions: [PendingAction]
    package var fencing: [Fencing]
    /// The version of the node's CIB: `admin_epoch.epoch.num_updates`.
    package var version: String

    /// Whether the cluster has nothing left to do.
    package var isIdle: Bool { activity == .idle && pendingActions.isEmpty && phase == "member" }

    init(_ json: JSON) throws(RequestFailure) {
        func missing(_ name: String) -> RequestFailure {
            RequestFailure(.badAnswer, "the status has no readable \"\(name)\"")
        }
        func readNode(_ json: JSON?) throws(RequestFailure) -> Node {
            guard let number = json?["id"]?.integer, let id = UInt32(exactly: number), let name = json?["name"]?.string
            else { throw missing("node") }
            return Node(id: id, name: name)
        }
        node = try readNode(json["node"])
        guard let phase = json["phase"]?.string else { throw missing("phase") }
        guard let quorate = json["quorate"]?.bool else { throw missing("quorate") }
        guard let version = json["cib"]?.string else { throw missing("cib") }
        self.phase = phase
        self.version = version
        isQuorate = quorate
        isWaitingForAll = json["waits_for_all"]?.bool ?? false
        lacksDeviceVotes = json["lacks_device_votes"]?.bool ?? false
        unreadableNodes = (json["unreadable"]?.array ?? []).compactMap(\.string)
        pacemakerNodes = (json["pacemaker_nodes"]?.array ?? []).compactMap(\.string)
        failingDisks = FailingDisk.all(in: json)
        clockDifferences = [:]
        if case .object(let members) = json["clocks"] {
            for member in members { clockDifferences[member.name] = member.value.integer }
        }
        controller = json["controller"]?.string
        members = []
        for member in json["members"]?.array ?? [] { members.append(try readNode(member)) }
        pendingActions = []
        for action in json["pending"]?.array ?? [] {
            guard let operation = action["operation"]?.string, let node = action["node"]?.string else {
                throw missing("pending")
            }
            pendingActions.append(PendingAction(operation: operation, node: node))
        }
        fencing = (json["fencing"]?.array ?? []).compactMap(Fencing.init)
        activity = try Self.activity(json["activity"])
        if case .object(let nodes) = json["excluded"] {
            for node in nodes { excludedNodes[node.name] = node.value.string }
        }
    }

    private static func activity(_ json: JSON?) throws(RequestFailure) -> ControllerActivity {
        switch json?["state"]?.string {
        case "idle": return .idle
        case "computing": return .computing
        case "transition":
            func number(_ name: String) -> Int { json?[name]?.integer.flatMap { Int(exactly: $0) } ?? 0 }
            return .transition(id: number("transition"), completed: number("completed"), actions: number("actions"))
        default: throw RequestFailure(.badAnswer, "the status has no readable \"activity\"")
        }
    }
}

extension StatusReport.Fencing {
    fileprivate init?(_ json: JSON) {
        guard let target = json["target"]?.string, let action = json["action"]?.string else { return nil }
        self.init(
            target: target, action: action, device: json["device"]?.string, executor: json["by"]?.string,
            time: json["seconds"]?.integer ?? 0, nextAttempt: json["next_attempt_in"]?.integer,
            failures: json["failures"]?.integer ?? 0, lastFailure: json["last_failure"]?.string)
    }

    /// One line for people.
    package var text: String {
        let what = action == "on" ? "unfenced" : "fenced"
        var text = "\(target) is being \(what)"
        if let device, let executor { text += " with \(device) by \(executor), \(time) s" }
        if let nextAttempt { text = "\(target) could not be \(what); next attempt in \(nextAttempt) s" }
        guard failures > 0 else { return text }
        return text + " (\(failures) failed\(lastFailure.map { ": " + $0 } ?? ""))"
    }
}
