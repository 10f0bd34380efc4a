internal import APIMessages
internal import Agents
internal import CIBReading
package import CommandSession
package import JSONText
internal import NodeTasks
package import PostgreSQLAgent
package import PostgreSQLRules
package import ToolSupport
package import XMLTree

/// The state of a PostgreSQL resource on all nodes, as administrators see it.
package struct DatabaseOverview {
    package struct Node {
        package let name: String
        /// `nil` if the node is offline.
        package let state: NodeReport.State?
        package let timeline: UInt32?
        /// Whether the record says that it has every acknowledged commit.
        package let isSynchronous: Bool
        package let isPromotable: Bool
        /// How many bytes of the primary's WAL it has not replayed, if it is connected.
        package let lag: UInt64?
        package let details: NodeDetails

        package var stateText: String { state?.rawValue ?? "offline" }

        /// A clause such as "n2 is copying (43%)".
        package var condition: String {
            let text = details.text ?? ""
            return switch state {
            case .standby where !text.isEmpty: "\(name) reports that \(text)"
            case .standby: "\(name) is \(lag.map { "\($0.sizeText) behind" } ?? "not connected")"
            case .waiting, .blocked: "\(name) is \(stateText)\(text.isEmpty ? "" : ", because \(text)")"
            case .primary: "\(name) is running as a primary"
            default: "\(name) is \(stateText)\(text.isEmpty ? "" : " (\(text))")"
            }
        }
    }

    /// The ID of the clone.
    package let id: String
    package let primitive: String
    /// The parameters of the primitive, without the value of a secret.
    package let parameters: [String: String]
    package let policy: ReplicationPolicy
    package let nodes: [Node]
    package let isEnabled: Bool
    package let state: DatabaseState
    private let isSettled: Bool
    private let mayEmptyTables: Bool
    private let awaitedNode: String?

    /// Returns the databases in a `cib` element. It asks the daemon only if there are any.
    package static func all(in root: XMLElement, _ session: Session) throws(CommandFailure)
        -> [DatabaseOverview]
    {
        guard let configuration = root.child("configuration") else { return [] }
        let reader = ConfigurationReader(configuration, in: root)
        let primitives = reader.primitives { $0["type"] == "PostgreSQL" && AgentReference(of: $0) == .postgreSQL }
        guard !primitives.isEmpty, let status = try session.connection().activity() else { return [] }
        let states = try session.connection().transientAttributes()
        return primitives.map {
            DatabaseOverview($0, reader, DatabaseState(of: $0.id, reader, states: states, status), status)
        }
    }

    /// Returns the databases of the running cluster.
    package static func all(_ session: Session) throws(CommandFailure) -> [DatabaseOverview] {
        try all(in: try session.connection().root(), session)
    }

    private init(
        _ resource: ConfiguredPrimitive, _ reader: ConfigurationReader, _ state: DatabaseState, _ status: NodeStatus
    ) {
        (id, primitive, self.state, isSettled) = (
            resource.ancestors.last?.id ?? resource.id, resource.id, state, status.isSettled
        )
        parameters = Dictionary(reader.parameters(of: resource).map { ($0.name, $0.value) }) { first, _ in first }
        policy = (try? DatabaseSettings(parameters))?.policy ?? ReplicationPolicy()
        isEnabled =
            !resource.isDisabled && !["unpromoted", "slave"].contains(resource.meta["target-role"]?.lowercased())
        mayEmptyTables = DataRisk.unloggedTables.isAccepted(in: reader)
        awaitedNode = resource.ancestors.last?.id.flatMap { PrimaryHold.node(of: $0, reader) }
        let facts = state.facts
        let lag = facts.runningPrimary.map { state.details(of: $0).lag } ?? [:]
        nodes = state.nodes.map { name in
            let (report, record) = (facts.reports[name], facts.record)
            return Node(
                name: name, state: facts.members.contains(name) ? report?.state ?? .stopped : nil,
                timeline: report?.timeline,
                isSynchronous: record?.holders.contains(name) == true,
                isPromotable: state.isPromotable(name), lag: report?.state == .standby ? lag[name] : nil,
                details: state.details(of: name))
        }
    }

    package var primary: Node? { nodes.first { $0.name == state.facts.runningPrimary } }

    /// The nodes other than the primary.
    package var others: [Node] { nodes.filter { $0.name != primary?.name } }

    package var advice: DatabaseAdvice {
        DatabaseAdvice(
            id: id, primary: primary, others: others, mayEmptyTables: mayEmptyTables, awaitedNode: awaitedNode)
    }

    package func answers(to name: String) -> Bool { name == id || name == primitive }

    /// Returns why the primary should not move to a node now, or `nil` if it can. The text can follow the word "because".
    package func objection(toSwitchingTo name: String) -> String? {
        guard let node = nodes.first(where: { $0.name == name }) else { return "\(name) is not a cluster node" }
        guard node.state == .standby, node.details.text == nil, let lag = node.lag else { return node.condition }
        if let port = otherPort(of: name) { return "\(name) listens on port \(port), where clients would not find it" }
        guard node.isPromotable else { return "\(name) has not caught up yet, and may lack acknowledged commits" }
        return lag > policy.lagLimit ? "\(node.condition), and clients would have to wait until it has caught up" : nil
    }

    /// Returns a standby's port if it is not that of the primary.
    private func otherPort(of node: String) -> UInt16? {
        guard let usual = primary.flatMap({ state.facts.reports[$0.name]?.port }) else { return nil }
        return state.facts.reports[node]?.port.flatMap { $0 == usual ? nil : $0 }
    }

    // MARK: - Problems

    /// Returns sentences for the status, each with the command to run.
    package func problems(programName: String) -> [String] {
        let invalid = ((try? DatabaseSettings(parameters))?.problems ?? []).map {
            "\(primitive) has an \($0), so the default applies. To correct it, run: \(programName) configure edit \(primitive)"
        }
        return invalid + (isEnabled ? replicationProblems(programName) + advice.problems(programName: programName) : [])
    }

    private func replicationProblems(_ programName: String) -> [String] {
        let command = "\(programName) postgresql"
        guard let primary else { return missingPrimary(programName).map { [$0] } ?? [] }
        var lines: [String] = []
        let conditions = list(others.map(\.condition), last: "and")
        let absent = state.facts.record?.standbys.filter { !state.facts.members.contains($0) } ?? []
        if policy.mode == .strict, !others.contains(where: { $0.state == .standby }) {
            lines.append("Commits on \(id) are waiting for a standby, because its mode is strict: \(conditions)")
        } else if !absent.isEmpty, !state.facts.mayRecord {
            lines.append(
                "Commits on \(id) are waiting until \(list(absent, last: "and")) has returned or is known to be down")
        } else if !others.isEmpty, !others.contains(where: \.isPromotable) {
            lines.append("\(id) cannot fail over, because no standby has every commit: \(conditions)")
        } else {
            lines += others.filter { $0.state == .blocked || $0.state == .standby && $0.details.text != nil }.map {
                "A standby of \(id) needs attention: \($0.condition)"
            }
        }
        lines += others.compactMap { node in
            otherPort(of: node.name).map { "\(id) listens on port \($0) on \(node.name), unlike its primary" }
        }
        for node in others where node.state == .blocked && node.details.text?.contains("mount") != true {
            lines.append(
                "To move the data of \(id) on \(node.name) aside and copy it again, run: \(command) rebuild \(id) \(node.name)"
            )
        }
        return lines + (primary.details.text.map { ["The primary of \(id) on \(primary.name) reports: \($0)"] } ?? [])
    }

    private func missingPrimary(_ programName: String) -> String? {
        let (holders, online) = (state.facts.record?.holders ?? [], nodes.filter { $0.state != nil })
        guard isSettled, !state.facts.isUnmanaged, !nodes.contains(where: \.isPromotable), !state.facts.reports.isEmpty
        else {
            return nil
        }
        let known = nodes.filter { holders.contains($0.name) }
        if let node = known.first(where: { $0.state == .starting }) {
            return "\(id) has no primary yet: \(node.name) is starting, "
                + (node.details.text.map { "and reports: \($0)" } ?? "and may have to replay WAL first")
        }
        if let node = known.first(where: { state.facts.reports[$0.name]?.isYielding == true }) {
            return "\(id) has no primary yet: \(node.condition)"
        }
        // Nothing has to be lost if a node with the data is merely kept from starting it.
        if let node = known.first(where: { $0.state == .stopped }) {
            return
                "\(id) has no primary, because it is stopped on \(node.name), which has the latest commits. To see why, run: \(programName) explain \(id)"
        }
        let cause =
            known.isEmpty
            ? "the cluster has no record of which nodes have every commit"
            : "the last known record has the commits on \(list(holders, last: "and")), but \(list(known.map(\.condition), last: "and"))"
        let candidates = online.filter { $0.state != .stopped }
        let choice = candidates.count == 1 ? candidates[0].name : "NODE"
        return "\(id) has no primary, and no node is safe to promote: \(cause). "
            + (known.isEmpty ? "To choose the primary" : "Bring that data back. Or, to continue without it")
            + ", run: \(programName) postgresql promote \(id) \(choice) --accept-data-loss"
    }

    // MARK: - Output

    /// One line for each node, such as `n2: standby, timeline 3, synchronous, 0 bytes behind`.
    /// Further lines name the data that was moved aside.
    package var lines: [String] {
        nodeLines
            + nodes.filter { !$0.details.formerDirectories.isEmpty }.map {
                "\($0.name) keeps former data until you delete it: \($0.details.formerDirectories.joined(separator: " "))"
            }
    }

    private var nodeLines: [String] {
        nodes.map { node in
            let standing = node.isSynchronous ? "synchronous" : "not promotable"
            let words = [
                node.stateText, node.timeline.map { "timeline \($0)" },
                node.state == .standby
                    ? standing
                    : node.isSynchronous && node.state != .primary ? "synchronous in the last known record" : nil,
                node.lag.map { "\($0.sizeText) behind" },
                node.details.awaited.map {
                    $0.isEmpty ? "commits do not wait" : "commits wait for \(list($0, last: "and"))"
                },
            ]
            return "\(node.name): " + words.compactMap { $0 }.joined(separator: ", ")
                + (node.details.text.map { " (\($0))" } ?? "")
        }
    }

    package func json(programName: String) -> JSON {
        let nodes = nodes.map { node in
            JSON.object([
                "name": .string(node.name), "state": .string(node.stateText),
                "timeline": node.timeline.map { .integer(Int64($0)) } ?? .null,
                "synchronous": .bool(node.isSynchronous),
                "promotable": .bool(node.isPromotable),
                "lag_bytes": node.lag.map { .integer(Int64(clamping: $0)) } ?? .null,
                "detail": node.details.text.map(JSON.string) ?? .null,
                "commits_wait_for": node.details.awaited.map { JSON(strings: $0) } ?? .null,
                "slots": .array(node.details.slots.map(\.json)),
                "unarchived_files": JSON(count: node.details.unarchived),
                "former_directories": .array(node.details.formerDirectories.map(JSON.string)),
            ])
        }
        return .object([
            "resource": .string(id), "mode": .string(policy.mode.rawValue),
            "primary": primary.map { .string($0.name) } ?? .null,
            "problems": .array(problems(programName: programName).map(JSON.string)), "nodes": .array(nodes),
        ])
    }
}
