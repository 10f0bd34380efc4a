internal import APIMessages
internal import Agents
internal import Applications
internal import CIB
internal import CIBReading
internal import ClusterCommands
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import PostgreSQLSetup
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `protect …`: puts an application under the cluster's control, after checking every node.
package let protectCommand = Command(
    "protect", "Keep your own application running: a unit, command or container",
    usage: ["UNIT [OPTIONS]", "--command COMMAND [OPTIONS]", "--container NAME [OPTIONS]", "--image IMAGE [OPTIONS]"],
    details: """
        Checks that every node could run the application, shows the plan, adds ordinary resources, and waits until they
        have started. If a check fails, nothing is changed. A unit or container that is already running is adopted
        without a restart, and the unit no longer starts at boot. "unprotect" undoes this.
        For PostgreSQL's unit, it runs "script run postgresql", which replicates the data.
          protect postgresql --address 10.0.0.9
          protect myapp.service --address 10.0.0.10 --check http://localhost:8080/health --file /etc/myapp
          protect --command '/opt/shop/server --port 8080' --user shop --address 10.0.0.11
          protect --image localhost/wiki --run-options '-p 80:80' --address 10.0.0.12
        """,
    options: [
        CommandOption(
            "address", "a", value: "IP[/PREFIX]", "Virtual IP address that moves with the application (repeatable)"),
        CommandOption("interface", value: "NAME", "Interface for the addresses (default: the one in their network)"),
        CommandOption("check", value: "CHECK", "Health check: an HTTP or HTTPS URL, tcp://HOST:PORT, or a command"),
        CommandOption("interval", value: "TIME", "Time between monitors (default: 5s with --check, otherwise 10s)"),
        CommandOption("startup", value: "TIME", "Time allowed to pass the check after a start (default: 60s)"),
        CommandOption("file", value: "PATH", "File or directory that should be the same on all nodes (repeatable)"),
        CommandOption("copy-files", "Copy those files from this node to the others first"),
        CommandOption("all-nodes", "Run a stateless application on all nodes, and move only the addresses"),
        CommandOption("name", value: "ID", "Name of the resource (default: that of the application)"),
        CommandOption("command", value: "COMMAND", "Shell command that runs in the foreground"),
        CommandOption("user", value: "USER", "User that runs the command (default: root)"),
        CommandOption("directory", value: "PATH", "Working directory of the command"),
        CommandOption("container", value: "NAME", "Podman container that exists on every node"),
        CommandOption("image", value: "IMAGE", "Podman image from which to create a container at each start"),
        CommandOption("run-options", value: "OPTIONS", "Options of podman run for that container"),
        CommandOption("dry-run", "n", "Only check the nodes and show the plan"),
    ]
) { session, arguments in
    if let answers = try databaseAnswers(arguments) {
        let setup = try DatabaseSetup(try DatabaseRequest(answers), session)
        return arguments.has("dry-run") ? try setup.showPlan() : try setup.run()
    }
    try ProtectProcedure(try Protection(arguments, session), session).run(
        copiesFiles: arguments.has("copy-files"), isDryRun: arguments.has("dry-run"))
}

/// Returns the arguments of `script run postgresql` if the unit is PostgreSQL's. Moving that unit would leave the data
/// behind.
private func databaseAnswers(_ arguments: Arguments) throws(CommandFailure) -> [String]? {
    guard arguments.words.count == 1, case let unit = arguments.words[0].replacing(".service", with: ""),
        unit == "postgresql" || unit.hasPrefix("postgresql@")
            || unit.hasPrefix("postgresql-") && unit.last?.isNumber == true
    else { return nil }
    let other = arguments.values.first { !["address", "interface", "name", "dry-run"].contains($0.option) }
    guard other == nil, arguments.all("address").count == 1,
        let address = arguments.value("address")?.split(separator: "/")
    else {
        throw .usage(
            "protect: PostgreSQL takes one --address, and optionally --interface and --name",
            advice: "For more settings, run: crm script show postgresql")
    }
    // Debian's units are called postgresql@RELEASE-NAME.
    let instance = unit.split(separator: "@").dropFirst().first?.split(separator: "-", maxSplits: 1).joined(
        separator: "/")
    let values: KeyValuePairs<String, String?> = [
        "id": arguments.value("name") ?? "db", "virtual-ip:ip": address.first.map(String.init),
        "virtual-ip:cidr_netmask": address.dropFirst().first.map(String.init),
        "virtual-ip:nic": arguments.value("interface"),
        "config_file": instance.map { "/etc/postgresql/\($0)/postgresql.conf" },
    ]
    return values.compactMap { name, value in value.map { "\(name)=\($0)" } }
}

private struct ProtectProcedure {
    private let protection: Protection
    private let session: Session
    private let activity: NodeStatus
    private let needsStickiness: Bool
    private var id: String { protection.id }

    /// Checks the cluster and the configuration.
    init(_ protection: Protection, _ session: Session) throws {
        (self.protection, self.session) = (protection, session)
        activity = try requireWorkingCluster(for: "protecting an application", session)
        var draft = try session.currentDraft()
        let reader = ConfigurationReader(draft.configuration)
        if let other = reader.primitives().first(where: { Self.conflicts($0, with: protection, reader) }) {
            throw CommandFailure(
                .exists, "the resource \(other.id) already has this name, application or address",
                advice: "To see it, run: \(session.programName) configure show \(other.id)")
        }
        if reader.nodes.contains(where: { NodeName(protection.id).matches($0["uname"]) }) {
            throw CommandFailure(
                .exists, "a node is also called \(protection.id)", advice: "Choose another name with --name.")
        }
        let defaults = reader.values(of: draft.configuration.child("rsc_defaults"), in: "meta_attributes")
        needsStickiness = TextValue.score(defaults["resource-stickiness"]) ?? .zero <= .zero
        for statement in try protection.statements(needsStickiness: needsStickiness) { try draft.add(statement) }
        // The survey gives better advice about a missing unit or agent than the check before a commit.
        let known = Set(draft.base.verify().map(\.message))
        if let problem = try CIBDocument(draft.edited).verify().first(where: {
            $0.severity == .error && !known.contains($0.message)
        }) {
            throw CommandFailure(.configuration, problem.message, advice: "Nothing was changed.")
        }
    }

    private static func conflicts(
        _ other: ConfiguredPrimitive, with protection: Protection, _ reader: ConfigurationReader
    ) -> Bool {
        let agent = AgentReference(of: other.element)
        let units = agent?.competingUnits.map { AgentReference(.systemd, $0).unitName } ?? []
        let parameters = reader.parameters(of: other)
        let address = agent?.type.contains("IP") == true ? parameters.first { $0.name == "ip" }?.value : nil
        return other.id == protection.id
            || agent == protection.agent && protection.isIdentified(by: parameters.map { "\($0.name)=\($0.value)" })
            || protection.agent.standard == .systemd && units.contains(protection.agent.unitName)
            || protection.addresses.contains { $0.parameters["ip"] == address }
    }

    func run(copiesFiles: Bool, isDryRun: Bool) throws {
        var survey = try checkNodes(only: copiesFiles ? activity.node : nil)
        if copiesFiles {
            let sync = try FileSync(
                protection.files, from: activity.node, to: activity.members.filter { $0 != activity.node }, session)
            if sync.hasCopies {
                try sync.showDifferences()
                if isDryRun {
                    session.console.note("the other nodes can be checked fully only after these files have been copied")
                    return try showPlan(survey)
                }
                try confirm(session, "These files will be copied from \(activity.node).")
                try sync.copy()
            }
            survey = try checkNodes(
                only: nil, outcome: sync.hasCopies ? "Only the files were copied." : "Nothing was changed.")
        }
        let standby = try session.status().nodes.filter(\.isStandby).map(\.name)
        if let node = survey.nodes(.running).first(where: standby.contains) {
            throw CommandFailure(
                .unavailable, "\(id) is running on \(node), which is in standby, so the cluster would stop it there",
                advice: "First run: \(session.programName) node online \(node)")
        }
        try showPlan(survey)
        if isDryRun { return }
        try confirm(session, "")
        try apply(survey)
        try reportResult()
    }

    private func checkNodes(only node: String?, outcome: String = "Nothing was changed.") throws(CommandFailure)
        -> NodeSurvey
    {
        let primitives = try protection.statements(needsStickiness: false).map(\.element).filter {
            $0.name == "primitive"
        }
        let survey = try NodeSurvey(protection, primitives: primitives, on: activity.members, session)
        let problems = survey.problems(on: node)
        guard problems.isEmpty else {
            throw CommandFailure(.failure, problems.joined(separator: "\n"), advice: outcome)
        }
        return survey
    }

    /// Returns the statements to add. A group restarts a member whenever an earlier one starts, so a service that is
    /// already running comes before the addresses that it is running without.
    private func statements(for survey: NodeSurvey) throws(CommandFailure) -> [ConfigurationStatement] {
        var statements = try protection.statements(needsStickiness: needsStickiness)
        guard !survey.nodes(.running).isEmpty else { return statements }
        for index in statements.indices {
            let members = statements[index].members
            let isRunning = { (member: String) in !survey.nodes(.running, member).isEmpty }
            statements[index].members = members.filter(isRunning) + members.filter { !isRunning($0) }
        }
        return statements
    }

    private func showPlan(_ survey: NodeSurvey) throws(CommandFailure) {
        let (running, enabled) = (survey.nodes(.running), survey.nodes(.unitEnabled))
        var steps = running.isEmpty ? [] : ["Adopt \(id) on \(list(running, last: "and")) without restarting it."]
        if running.isEmpty || protection.isOnAllNodes && running.count < activity.members.count {
            steps.append("Start \(id) on \(protection.isOnAllNodes ? "all nodes" : survey.home ?? "one node").")
        }
        if !enabled.isEmpty {
            steps.append("Disable \(protection.agent.unitName) at boot on \(list(enabled, last: "and")).")
        }
        try showSetupPlan(checked: activity.members, steps, try statements(for: survey), session)
    }

    private func apply(_ survey: NodeSurvey) throws {
        let waits = session.options.waits
        session.options.waits = false
        defer { session.options.waits = waits }
        let statements = try statements(for: survey)
        try session.edit(checks: false) { draft throws(CommandFailure) in
            for statement in statements { try draft.add(statement) }
        }
        for node in survey.nodes(.unitEnabled) {
            disable(protection.agent.unitName, on: node, alsoStop: false, session)
        }
        try awaitResult()
    }

    private func awaitResult() throws(CommandFailure) {
        let limit = session.options.waitLimit
        session.options.waitLimit = max(limit, 600)
        defer { session.options.waitLimit = limit }
        try session.waitUntilIdle(
            advice: "The resources were added. To check progress, run: \(session.programName) status")
    }

    private func reportResult() throws {
        // A service without a health check may die just after a start that looked successful.
        session.facilities.pause(.seconds(1))
        try awaitResult()
        let (status, program) = (try session.status(), session.programName)
        let ids = protection.addresses.map(\.id) + [id]
        var own = status
        own.failures.removeAll { !ids.contains(baseName($0.name.resource)) }
        func nodes(_ id: String) -> String? {
            let names = status.resources(named: id).flatMap(\.instances).filter { !$0.hasFailed }.flatMap(\.places).map(
                \.node)
            return names.isEmpty ? nil : list(names.uniqued.sorted(), last: "and")
        }
        guard own.failures.isEmpty, ids.allSatisfy({ nodes($0) != nil }), let place = nodes(id) else {
            let reasons = StatusWarnings(session).failureLines(own, try session.connection().activity())
            let state = nodes(id).map { "is running on \($0), but has had failures" } ?? "did not start"
            let advice = [
                reasons.isEmpty
                    ? "To find out why, run: \(program) explain \(id)"
                    : "To see more of its output, run: \(program) resource log \(id)",
                "Its resources stay in the configuration. To correct them, run: \(program) configure edit \(id)",
                "To remove them, run: \(program) unprotect \(id)",
            ]
            session.console.error("\(id) \(state)")
            for line in reasons + advice { session.console.hint(line.replacing("\n", with: "\n   ")) }
            throw ProgramExit(status: ExitCode.failure.rawValue)
        }
        let addresses = protection.addresses.compactMap { $0.parameters["ip"] }
        let holder = protection.addresses.first.flatMap { nodes($0.id) }
        let whereabouts =
            holder.map { ", with \(list(addresses, last: "and"))" + ($0 == place ? "" : " on \($0)") } ?? ""
        session.console.printLines("\(id) is protected. It is running on \(place)\(whereabouts).")
        session.console.printLines("To see what a failure would do, run: \(program) check survive")
    }
}
