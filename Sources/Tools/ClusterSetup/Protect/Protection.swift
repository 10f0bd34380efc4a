internal import APIMessages
internal import AddressOwnership
internal import Agents
internal import Applications
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import SystemAccess

/// What `crm protect` was asked for, and the configuration that provides it.
struct Protection {
    /// The ID of the application's primitive.
    let id: String
    let agent: AgentReference
    let isOnAllNodes: Bool
    let files: [String]
    /// The IDs of the address resources, with their parameters.
    private(set) var addresses: [(id: String, parameters: [String: String])] = []
    private let parameters: [String]
    private let operations: String
    private var meta: [String] = []

    init(_ arguments: Arguments, _ session: Session) throws(CommandFailure) {
        let kinds = arguments.words.count + ["command", "container", "image"].count(where: arguments.has)
        guard kinds == 1 else {
            throw .usage(
                "protect: expected exactly one unit, --command, --container or --image",
                advice: "For example: crm protect myapp.service --address 10.0.0.10")
        }
        for (option, needed) in Self.dependentOptions where arguments.has(option) && !arguments.has(needed) {
            throw .usage("protect: --\(option) requires --\(needed)")
        }
        let application = try Self.application(arguments, session)
        id = arguments.value("name") ?? application.name
        guard isIdentifier(id) else {
            throw .usage("protect: \"\(id)\" is not a valid resource name", advice: "Choose one with --name.")
        }
        (agent, isOnAllNodes) = (application.agent, arguments.has("all-nodes"))
        parameters = application.parameters + (arguments.has("image") ? ["name=\(id)"] : [])
        let interval = arguments.value("interval") ?? (arguments.has("check") ? "5s" : "10s")
        guard Duration(timeText: interval).map({ $0 > .zero }) == true else {
            throw .usage("protect: invalid value \"\(interval)\" for --interval, expected a time such as 5s")
        }
        operations =
            application.operations + " op monitor interval=\(interval)" + (agent == .podman ? " timeout=30s" : "")
        files = arguments.all("file").map(normalizedPath).uniqued
        if let path = arguments.all("file").first(where: {
            !$0.hasPrefix("/") || $0.allSatisfy { $0 == "/" } || $0.contains(where: \.isWhitespace)
        }) {
            throw .usage("protect: --file needs an absolute path below /, without spaces, not \"\(path)\"")
        }
        try readAddresses(arguments)
        try readCheck(arguments)
        if !files.isEmpty { meta.append("required-files=" + files.joined(separator: " ")) }
    }

    /// Returns whether another resource of the same agent, with these `NAME=VALUE` parameters, runs the same command or
    /// container.
    func isIdentified(by others: [String]) -> Bool {
        func identity(_ pairs: [String]) -> Set<String> {
            Set(pairs.filter { ["command=", "user=", "directory=", "name="].contains(where: $0.hasPrefix) })
        }
        return !parameters.isEmpty && identity(others) == identity(parameters)
    }

    private static let dependentOptions = [
        ("user", "command"), ("directory", "command"), ("run-options", "image"), ("interface", "address"),
        ("copy-files", "file"),
        ("startup", "check"),
    ]

    private static func application(_ arguments: Arguments, _ session: Session) throws(CommandFailure)
        -> (name: String, agent: AgentReference, parameters: [String], operations: String)
    {
        func name(from text: some StringProtocol) -> String {
            let file = text.split(separator: "/").last?.prefix { $0 != "." && $0 != ":" } ?? ""
            return String(file.map { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_") ? $0 : "-" })
        }
        func options(_ names: KeyValuePairs<String, String>) -> [String] {
            names.compactMap { option, parameter in arguments.value(option).map { "\(parameter)=\($0)" } }
        }
        let slowOperations = "op start timeout=90s op stop timeout=90s"
        if let command = arguments.value("command") {
            // A script says more than its interpreter.
            let words = command.split(separator: " ").filter { !$0.contains("=") }
            let isScript = words.count > 1 && [".py", ".sh", ".js", ".rb", ".pl"].contains(where: words[1].hasSuffix)
            let parameters =
                options(["command": "command", "user": "user", "directory": "directory"]) + ["stop_timeout=60"]
            return (name(from: words.dropFirst(isScript ? 1 : 0).first ?? ""), .process, parameters, slowOperations)
        }
        if let image = arguments.value("image") {
            return (name(from: image), .podman, options(["image": "image", "run-options": "run_opts"]), slowOperations)
        }
        if let container = arguments.value("container") {
            // The daemon asks podman, because other users, such as the web server, cannot see root's containers.
            let image: String
            do throws(CommandFailure) {
                image = try session.connection().ask(session.localNodeName(), NodeTask(.containerImage, [container]))
            } catch {
                throw .noSuchObject(
                    "cannot find root's container \(container) on this node: \(error.message)",
                    advice: "Create it on every node, or let the cluster create it with --image.")
            }
            return (
                name(from: container), .podman, ["name=\(container)", "image=\(image)", "reuse=true"], slowOperations
            )
        }
        let unit = AgentReference(.systemd, arguments.words[0]).unitName
        let agent = AgentReference(
            .systemd, unit.hasSuffix(".service") ? String(unit.dropLast(".service".count)) : unit)
        guard agent.isWellFormed, !unit.contains(" ") else {
            throw .usage(
                "protect: \"\(arguments.words[0])\" is not the name of a unit",
                advice: "For a command line, use --command.")
        }
        let reserved = ["lockstep", "lockstepd", "corosync", "pacemaker", "dbus"]
        guard !reserved.contains(agent.type), !unit.hasPrefix("systemd-"), !unit.hasSuffix(".target") else {
            throw .usage("protect: \(unit) is part of the system, and must run on every node")
        }
        if unit.hasSuffix(".socket") {
            throw .usage(
                "protect: moving \(unit) would leave its service running",
                advice: "Disable the socket, and protect the service.")
        }
        if agent.type.hasSuffix("@") {
            throw .usage("protect: \(unit) is a template; add an instance name after the @")
        }
        // A unit's own timeouts apply.
        return (name(from: unit), agent, [], "")
    }

    private mutating func readAddresses(_ arguments: Arguments) throws(CommandFailure) {
        for (index, text) in arguments.all("address").uniqued.enumerated() {
            let parts = text.split(separator: "/", maxSplits: 1).map(String.init)
            var values = ["ip": parts.first ?? ""]
            (values["cidr_netmask"], values["nic"]) = (parts.count > 1 ? parts[1] : nil, arguments.value("interface"))
            guard (try? VirtualAddress(parameters: values)) != nil else {
                throw .usage("protect: \"\(text)\" is not an IP address, such as 10.0.0.10 or 10.0.0.10/24")
            }
            addresses.append(("\(id)-vip\(index > 0 ? String(index + 1) : "")", values))
        }
    }

    private mutating func readCheck(_ arguments: Arguments) throws(CommandFailure) {
        guard var check = arguments.value("check") else { return }
        guard arguments.all("check").count == 1 else { throw .usage("protect: a resource has only one health check") }
        let word = check.prefix { $0 != " " }
        if !word.contains("/"), let path = findProgram(String(word)) { check = path + check.dropFirst(word.count) }
        guard HealthCheck.Target(check) != nil else {
            throw .usage("protect: invalid value \"\(check)\" for --check, expected \(HealthCheck.Target.forms)")
        }
        if isOnAllNodes,
            let address = addresses.compactMap({ $0.parameters["ip"] }).first(where: { address in
                check.split { !$0.isHexDigit && $0 != "." && !($0 == ":" && address.contains(":")) }.contains(
                    address[...])
            })
        {
            throw .usage(
                "protect: each node must check its own instance, but \(address) is on only one",
                advice: "Use localhost in --check.")
        }
        meta += ["health-check=\(check)"] + (arguments.value("startup").map { ["health-startup=\($0)"] } ?? [])
    }

    /// The resource that moves between the nodes, or the clone if nothing does.
    var outermost: String { addresses.isEmpty ? id + (isOnAllNodes ? "-clone" : "") : "g-\(id)" }

    /// Returns the statements to add, beginning with the primitives.
    ///
    /// - Parameter needsStickiness: Whether the cluster has no default that keeps a resource where it is.
    func statements(needsStickiness: Bool) throws(CommandFailure) -> [ConfigurationStatement] {
        let address = try ServiceScript.named("virtual-ip")
        let script = ServiceScript(name: id, summary: "", agent: agent.description, settings: operations, example: "")
        var lines = addresses.map { address.line($0.id, $0.parameters.map { "\($0.key)=\($0.value)" }.sorted()) }
        var own = script.line(id, parameters)
        own.insert(contentsOf: meta.isEmpty ? [] : ["meta"] + meta, at: own.firstIndex(of: "op") ?? own.endIndex)
        lines += [own] + ServiceScript.arrangement(of: id, needing: addresses.map(\.id), onAllNodes: isOnAllNodes)
        if needsStickiness, let index = lines.firstIndex(where: { $0[1] == outermost && $0[0] != "clone" }) {
            let end = lines[index].firstIndex(of: "op") ?? lines[index].endIndex
            lines[index].insert(
                contentsOf: (lines[index].contains("meta") ? [] : ["meta"]) + ["resource-stickiness=1"], at: end)
        }
        return try lines.map(parseStatement)
    }
}
