internal import APIMessages
internal import Accounts
internal import AddressOwnership
internal import Agents
internal import CIBReading
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import SystemAccess
internal import SystemdUnits
internal import XMLTree

/// Finds out whether this node could start its resources, without starting or changing anything.
///
/// It reports only what is certainly missing. Whatever a file system of the cluster may provide is left out.
///
/// - Source: docs/how-to/applications.md, "Is the standby ready?".
struct ReadinessCheck {
    /// How many programs one check may run, so that it ends in time however many resources there are.
    private static let programLimit = 200
    private static let interpreters = ["sh", "bash", "python", "perl", "ruby", "node", "php", "java"]
    /// Agents whose validation needs a device that only the active node has, or changes the system.
    private static let storageAgents: Set = [
        "Filesystem", "LVM", "LVM-activate", "Raid1", "ZFS", "crypt", "drbd", "iSCSILogicalUnit", "iSCSITarget",
        "iscsi",
        "mdraid", "mpathpersist", "sg_persist", "vdo-vol",
    ]

    private let session: Session
    private let node: NodeView
    private let mounts: [String]
    /// The top-level resources that constraints or groups tie to a file system which is not mounted here.
    private let dependents: Set<String>

    init(_ session: Session) throws(CommandFailure) { self.init(session, try NodeView(session)) }

    init(_ session: Session, _ node: NodeView) {
        self.session = session
        self.node = node
        let absent = node.absentMounts
        mounts = absent.map(\.directory)
        dependents = Self.resources(tiedTo: absent.map(\.resource), node.reader)
    }

    /// Returns the findings about the primitives that may run here, and that the cluster manages.
    func findings() -> [NodeFinding] {
        guard !node.reader.isInMaintenance(node: node.name) else { return [] }
        let primitives = node.reader.primitives().filter {
            $0.isManaged && Bool(flagText: $0.meta["readiness-check"] ?? "") != false
                && $0.ancestors.last?.name != "bundle"
        }
        var budget = Self.programLimit
        let all = primitives.map { ($0, findings(about: $0, budget: &budget)) }
        // Evaluating the constraints of every resource would cost more than the checks.
        let relevant = all.filter { !$1.isEmpty && !node.reader.bannedNodes(of: $0).contains(node.name) }.flatMap(\.1)
        return relevant.filter { $0.kind != .file } + relevant.filter { $0.kind == .file }
    }

    func findings(about primitive: ConfiguredPrimitive, budget: inout Int) -> [NodeFinding] {
        let paths = node.reader.requiredFiles(of: primitive).filter(isLocal)
        var problems = paths.filter { !fileExists($0) }.map { "\($0) does not exist" }
        if let agent = AgentReference(of: primitive.element), agent != .remoteConnection,
            let problem = problem(of: agent, primitive, budget: &budget)
        {
            problems.insert(problem, at: 0)
        }
        if let check = node.reader.healthCheck(of: primitive),
            case .command(let line) = HealthCheck.Target(check.target),
            let problem = problem(ofCommand: line)
        {
            problems.append(problem)
        }
        let isInvalid = primitive.meta["health-check"].map { HealthCheck.Target($0) == nil } == true
        let ignored = NodeFinding(
            subject: primitive.id, kind: .healthCheckIgnored, detail: "it is not \(HealthCheck.Target.forms)")
        return (isInvalid ? [ignored] : [])
            + problems.map { NodeFinding(subject: primitive.id, kind: .notReady, detail: printable($0)) }
            + RequiredFile.all(under: paths).map { $0.finding(about: primitive.id) }
    }

    private func isLocal(_ path: String) -> Bool { !mounts.contains { isPath(path, within: $0) } }

    private func problem(of agent: AgentReference, _ primitive: ConfiguredPrimitive, budget: inout Int) -> String? {
        let isUnit = agent.standard == .systemd || agent.standard == .service && isUnderSystemd
        guard isUnit || session.agents.isInstalled(agent) else { return "the agent \(agent) is not installed" }
        let parameters = node.parameters(of: primitive)
        let isIndependent = !dependents.contains(primitive.ancestors.last?.id ?? primitive.id)
        if agent == .virtualIP {
            let outcome = VirtualAddress.perform("validate-all", parameters: parameters).outcome
            return outcome.ending == .exited(ResultCode.notInstalled.rawValue) ? outcome.exitReason : nil
        }
        if agent == .process {
            let directory = parameters["directory"].flatMap {
                !isLocal($0) || fileExists($0) ? nil : "\($0) does not exist"
            }
            return problem(ofUser: parameters["user"]) ?? directory ?? problem(ofCommand: parameters["command"] ?? "")
        }
        // The agent's monitor vouches for a resource that is running.
        guard isUnit || agent.standard == .ocf && isIndependent && !node.active.contains(primitive.id), budget > 0,
            !Self.storageAgents.contains(agent.type), !parameters.values.contains(Secret.placeholder)
        else { return nil }
        budget -= 1
        if isUnit { return problem(ofUnit: agent.unitName) }
        if agent.provider == "heartbeat", ["podman", "docker"].contains(agent.type) {
            return problem(ofContainer: parameters["name"] ?? primitive.id, parameters, engine: agent.type)
        }
        let variables =
            [
                ("OCF_RESOURCE_INSTANCE", primitive.id), ("OCF_RESKEY_CRM_meta_timeout", "10000"),
                ("OCF_RESKEY_CRM_meta_on_node", node.name),
            ]
            + parameters.map { ("OCF_RESKEY_" + $0.key, $0.value) }
        // Other failures may go away once the resources that this one needs have started.
        guard let answer = session.agents.operate(agent, "validate-all", variables: variables),
            ResultCode(rawValue: answer.status) == .notInstalled
        else { return nil }
        // The first reason is the cause, and later ones are its consequences.
        let first = String(decoding: answer.text, as: UTF8.self).split(separator: "\n").first {
            $0.hasPrefix("ocf-exit-reason:")
        }
        let reason = first.map { " (\(AgentOutcome(.exited(answer.status), errorOutput: String($0)).exitReason))" }
        return "its agent reports that something is not installed" + (reason ?? "")
    }

    private func problem(ofUser user: String?) -> String? {
        guard let user, UInt32(user) == nil, Account(name: user) == nil else { return nil }
        return "the user \(user) does not exist"
    }

    /// Checks the program of a command line and, if that is an interpreter, its script.
    private func problem(ofCommand line: String) -> String? {
        let words = line.split(separator: " ").map(String.init).drop { $0 == "exec" || $0.contains("=") }
        func isPlain(_ word: String) -> Bool { !word.contains { "$`'\"\\*?;&|<>(){}~%".contains($0) } }
        guard let program = words.first, isPlain(program), isLocal(program),
            program.hasPrefix("/") || !program.contains("/")
        else { return nil }
        guard findProgram(program) != nil else {
            let isBuiltIn = !program.contains("/") && runShellLine("command -v \"$1\" >/dev/null", program)
            return isBuiltIn ? nil : "the program \(program) is not installed"
        }
        let name = program.split(separator: "/").last?.prefix { $0.isLetter } ?? ""
        guard Self.interpreters.contains(String(name)),
            let script = words.dropFirst().first(where: { !$0.hasPrefix("-") }),
            script.hasPrefix("/"), isPlain(script), isLocal(script), !fileExists(script)
        else { return nil }
        return "\(script) does not exist"
    }

    private func problem(ofUnit unit: String) -> String? {
        guard isUnderSystemd else { return "systemd is not running" }
        let names = "LoadState,ExecStart,User,DynamicUser,RootDirectory,RootImage,BindPaths,BindReadOnlyPaths"
        guard let values = properties(names, ofUnit: unit) else { return nil }
        guard values["LoadState"] == "loaded" else { return unitIsMissing(unit) }
        if values["DynamicUser"] != "yes", let problem = problem(ofUser: values["User"]) { return problem }
        // As in `{ path=/usr/bin/app ; argv[]=/usr/bin/app --port 80 ; ignore_errors=no ; … }`.
        guard ["RootDirectory", "RootImage", "BindPaths", "BindReadOnlyPaths"].allSatisfy({ values[$0] == nil }),
            let fields = values["ExecStart"]?.split(separator: " ; "), fields.count > 2,
            fields[2] == "ignore_errors=no",
            let path = fields[0].split(separator: "path=").last
        else { return nil }
        return problem(ofCommand: ([path] + fields[1].split(separator: " ").dropFirst()).joined(separator: " "))
    }

    private func problem(ofContainer name: String, _ parameters: [String: String], engine: String) -> String? {
        guard findProgram(engine) != nil else { return "\(engine) is not installed" }
        func lacks(_ kind: String, _ object: String) -> Bool {
            guard let answer = systemCommand(engine, [kind, "inspect", "--format={{.Id}}", "--", object]) else {
                return false
            }
            let text = answer.lines.joined().lowercased()
            return answer.status != 0 && (text.contains("no such") || text.contains("not known"))
        }
        if Bool(flagText: parameters["reuse"] ?? "") == true {
            guard lacks("container", name) else { return nil }
            // The agent would create it, but without the ports and volumes that it has on the other nodes.
            if parameters["run_opts"] == nil { return "the container \(name) does not exist" }
        }
        guard let image = parameters["image"], Bool(flagText: parameters["allow_pull"] ?? "") != true,
            lacks("image", image)
        else { return nil }
        return "the image \(image) is missing"
    }

    /// Returns the IDs of the top-level resources that are connected to some primitives by any chain of order or
    /// colocation constraints.
    private static func resources(tiedTo seeds: [ConfiguredPrimitive], _ reader: ConfigurationReader) -> Set<String> {
        guard !seeds.isEmpty else { return [] }
        var tops: [String: String] = [:]
        for primitive in reader.primitives() {
            let ids = [primitive.id] + primitive.ancestors.compactMap(\.id)
            for id in ids { tops[id] = ids.last }
        }
        var ties = (reader.configuration.child("constraints")?.children ?? []).filter { $0.name != "rsc_location" }
            .map { Set($0.constrainedResources.compactMap { tops[$0] }) }
        var found = Set(seeds.compactMap { tops[$0.id] })
        while let index = ties.firstIndex(where: { !$0.isDisjoint(with: found) }) {
            found.formUnion(ties.remove(at: index))
        }
        return found
    }
}

/// The reason that a node gives for a unit that it lacks.
package func unitIsMissing(_ unit: String) -> String { "the unit \(unit) is missing, masked or invalid" }
