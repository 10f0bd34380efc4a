internal import APIMessages
internal import Agents
internal import Applications
internal import ClusterSession
internal import CommandLineSupport
internal import XMLTree

/// What the members have found out about an application that is to be protected.
struct NodeSurvey {
    private let protection: Protection
    private var findings: [String: [NodeFinding]] = [:]

    init(_ protection: Protection, primitives: [XMLElement], on nodes: [String], _ session: Session)
        throws(CommandFailure)
    {
        self.protection = protection
        let task = NodeTask(.inspect, input: XMLElement("resources", children: primitives).compact())
        for node in nodes {
            do { findings[node] = NodeFinding.list(parsing: try session.connection().ask(node, task)) ?? [] } catch {
                throw CommandFailure(
                    error.code, "cannot check \(node): \(error.message)", advice: "Nothing was changed.")
            }
        }
    }

    /// Returns the nodes that report something about a resource, sorted.
    func nodes(_ kind: NodeFinding.Kind, _ resource: String? = nil) -> [String] {
        findings.filter { $0.value.contains { $0.kind == kind && $0.subject == resource ?? protection.id } }.keys
            .sorted()
    }

    /// The node on which the service will stay, because it or one of its addresses is there already.
    var home: String? {
        protection.addresses.lazy.flatMap { nodes(.running, $0.id) }.first
            ?? (protection.isOnAllNodes ? nil : nodes(.running).first)
    }

    /// Returns what rules out protecting the application. Each problem names the node and the remedy.
    func problems(on only: String? = nil) -> [String] {
        var problems: [String] = []
        for (node, all) in findings.sorted(by: { $0.key < $1.key }) where node == only ?? node {
            for finding in all {
                switch finding.kind {
                case .notReady: problems.append("\(node): \(finding.detail). \(remedy(for: finding.detail))")
                case .obstacle: problems.append("\(node): \(finding.detail)")
                case .unhealthy:
                    problems.append(
                        "\(node): \(protection.id) is running, but its health check fails (\(finding.detail)). Correct --check, or repair the service"
                    )
                default: break
                }
            }
        }
        let running = nodes(.running)
        if !protection.isOnAllNodes, running.count > 1 {
            problems.append(
                "\(protection.id) is running on \(list(running, last: "and")). If it keeps no data, add --all-nodes. "
                    + "Otherwise, on all nodes but one, run: \(stopCommand)")
        }
        for (id, parameters) in protection.addresses {
            let (address, holders) = (parameters["ip"] ?? "", nodes(.running, id))
            let wanted = protection.isOnAllNodes ? home : running.first ?? home
            if let stray = holders.first(where: { $0 != wanted }) {
                problems.append(
                    "\(stray): the address \(address) is assigned there, but belongs on \(wanted ?? ""). Remove it first"
                )
            } else if holders.isEmpty, !nodes(.addressAnswers, id).isEmpty,
                !problems.contains(where: { $0.contains(address) })
            {
                problems.append("another host is using \(address). Choose a free address")
            }
        }
        guard only == nil else { return problems }
        return problems
            + FileDifference.all(in: findings).map {
                "\($0.problem). To replace the other nodes' copies with this node's, add --copy-files"
            }
    }

    private var stopCommand: String {
        protection.agent == .podman ? "podman stop \(protection.id)" : "systemctl stop \(protection.agent.unitName)"
    }

    private func remedy(for problem: String) -> String {
        if protection.files.contains(where: { problem == "\($0) does not exist" }) {
            return "Create it there, or run this command with --copy-files on a node that has it"
        }
        if problem.hasPrefix("the image") { return "Pull or load it there" }
        if problem.hasPrefix("the container") {
            return "Create it there with podman create, using the same options as here"
        }
        if problem.hasPrefix("the user") { return "Create the user there" }
        return "Check the name, or install it there"
    }
}
