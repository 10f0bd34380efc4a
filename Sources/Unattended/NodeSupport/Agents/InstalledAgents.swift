package import Agents
internal import CorosyncConf
internal import Glibc
internal import Linux
package import ResourceHost
internal import XMLTree

/// The agents installed on this node. Their metadata is obtained by running them.
package final class InstalledAgents: AgentSource {
    private let directories: AgentDirectories
    private var known: [AgentReference: AgentMetadata?] = [:]
    /// What each agent has printed as its metadata, so that it is run once and not for each resource.
    private var printed: [AgentReference: String?] = [:]
    private var faults: [AgentReference: String] = [:]
    /// The list of installed agents. It is loaded lazily, because most commands do not need it.
    package private(set) lazy var catalog = readCatalog()

    package init(directories: AgentDirectories) { self.directories = directories }

    /// Returns the agents in the system directories (or those set in corosync.conf), plus the agents shipped with this
    /// program in its build tree or installation prefix.
    ///
    /// - Parameter root: The node's root directory, or `nil` for the system paths.
    package static func ofLocalHost(root: String?) -> InstalledAgents {
        let parents = directoriesAboveProgram()
        let own = parents.map { $0 + "/resource-agents" }.first { fileExists($0 + "/lockstep") }
        var directories = AgentDirectories(ownDirectory: own)
        let file = NodeDirectory(root: root).configuration
        if let text = try? readCorosyncFile(file),
            let configured = try? ClusterSettings.parse(text, file: file).settings
                .lockstep
        {
            directories = AgentDirectories(
                ownDirectory: own, ocfRoot: configured.ocfRoot, fenceDirectories: configured.fenceAgentDirectories)
        }
        if parents.count > 1 {
            for (directory, list) in [
                (parents[1] + "/lib/ocf/resource.d", \AgentDirectories.ocfDirectories),
                (parents[1] + "/sbin", \.fenceDirectories),
            ] where !directories[keyPath: list].contains(directory) && fileExists(directory) {
                directories[keyPath: list].append(directory)
            }
        }
        return InstalledAgents(directories: directories)
    }

    package func metadata(of agent: AgentReference) -> AgentMetadata? {
        if let metadata = known[agent] { return metadata }
        var metadata: AgentMetadata?
        do throws(XMLFailure) {
            if let text = metadataText(of: agent) { metadata = try AgentMetadata(parsing: text) }
        } catch {
            if error.code == .limitExceeded {
                faults[agent] = "the metadata of agent \(agent) cannot be read: \(error)"
            }
        }
        known[agent] = metadata
        return metadata
    }

    package func metadataFault(of agent: AgentReference) -> String? { faults[agent] }

    package func isInstalled(_ agent: AgentReference) -> Bool {
        guard resolved(agent) == .lsb else { return path(of: agent) != nil }
        return agent.isWellFormed && access("\(directories.initScriptDirectory)/\(agent.type)", X_OK) == 0
    }

    private func readCatalog() -> AgentCatalog {
        let providers = directories.ocfDirectories.flatMap { directory in
            directoryEntries(directory).filter { $0 != "fence" && $0 != ".ocf-shellfuncs" }.map { provider in
                AgentCatalog.Listing(directory: provider, names: programs(in: directory + "/" + provider))
            }
        }
        let connection = AgentCatalog.Listing(directory: "pacemaker", names: [AgentReference.remoteConnection.type])
        let fences = directories.fenceDirectories.map { AgentCatalog.Listing(directory: $0, names: programs(in: $0)) }
        return AgentCatalog(
            providers: providers + [connection], fenceDirectories: fences, plugins: fencePlugins,
            initScripts: programs(in: directories.initScriptDirectory),
            units: LocalUnits.files)
    }

    /// The cluster-glue fence plugins: external programs, and libraries loaded by the `stonith` program.
    private var fencePlugins: [String] {
        var names: [String] = []
        for directory in ["/usr/lib/stonith/plugins", "/usr/lib64/stonith/plugins"] {
            names += programs(in: directory + "/external").map { "external/" + $0 }
            for file in directoryEntries(directory + "/stonith2") where file.hasSuffix(".so") {
                let name = String(file.dropLast(3))
                // These two are only wrappers for other plugins.
                if !["external", "rhcs"].contains(name) { names.append(name) }
            }
        }
        return names
    }

    private func programs(in directory: String) -> [String] {
        directoryEntries(directory).filter { name in
            var entry = stat()
            let path = directory + "/" + name
            return stat(path, &entry) == 0 && entry.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
        }
    }

    /// Returns the class that runs an agent on this host. The daemon resolves `service` in the same way.
    private func resolved(_ agent: AgentReference) -> AgentStandard {
        guard agent.standard == .service else { return agent.standard }
        let script = "\(directories.initScriptDirectory)/\(agent.type)"
        let isScript = agent.isWellFormed && LocalUnits.prefersScript(at: script, toUnit: agent.unitName)
        return isScript || !isUnderSystemd ? .lsb : .systemd
    }

    package func unit(of agent: AgentReference) -> UnitState? {
        resolved(agent) == .systemd && agent.isWellFormed ? LocalUnits.state(of: agent.unitName) : nil
    }

    package func metadataText(of agent: AgentReference) -> String? {
        if [.systemd, .lsb, .service].contains(agent.standard) {
            guard agent.isWellFormed else { return nil }
            let state = unit(of: agent).flatMap { $0.exists ? $0 : nil }
            let isUnit = agent.standard != .lsb && (state != nil || LocalUnits.hasFile(for: agent.unitName))
            let isScript =
                agent.standard != .systemd && access("\(directories.initScriptDirectory)/\(agent.type)", X_OK) == 0
            return isUnit || isScript ? serviceMetadata(of: agent, isUnit: isUnit, state) : nil
        }
        guard let path = path(of: agent) else { return agent == .remoteConnection ? remoteConnectionMetadata : nil }
        if let text = printed[agent] { return text }
        let text = runForMetadata(agent, at: path)
        printed[agent] = .some(text)
        return text
    }

    private func runForMetadata(_ agent: AgentReference, at path: String) -> String? {
        let plugin = agent.fenceProgram?.plugin.map { ["--plugin=" + $0] } ?? []
        let arguments = agent.standard == .stonith ? ["-o", "metadata"] + plugin : ["meta-data"]
        var child = Subprocess(path, arguments, environment: environment(agent, "meta-data"))
        child.input = .null
        child.errorOutput = .null
        do throws(SystemCallFailure) {
            return String(decoding: try child.capture(timeout: .seconds(10), limit: 1 << 20).output, as: UTF8.self)
        } catch {
            if error.code == EFBIG { faults[agent] = "the metadata of agent \(agent) exceeds the limit of 1 MiB" }
            if error.code == ETIMEDOUT {
                faults[agent] = "agent \(agent) did not print its metadata within the limit of 10 s"
            }
            return nil
        }
    }

    package func ask(
        _ agent: AgentReference, _ action: String, parameters: [(name: String, value: String)]
    ) -> ProgramOutput? {
        guard agent.standard == .stonith else {
            // Agents require a resource name, even if no resource exists yet.
            let name = [(name: "OCF_RESOURCE_INSTANCE", value: "test")]
            return operate(
                agent, action, variables: name + parameters.map { (name: "OCF_RESKEY_" + $0.name, value: $0.value) })
        }
        guard let path = path(of: agent) else { return nil }
        // The `pcmk_` options are for the cluster, not the agent.
        let plugin = agent.fenceProgram?.plugin.map { [(name: "plugin", value: $0)] } ?? []
        let options = [(name: "action", value: action)] + plugin + parameters.filter { !$0.name.hasPrefix("pcmk_") }
        return runProgram(
            path, [], environment: environment(agent, action) + ["PCMK_service=pacemaker-fenced"],
            input: fenceAgentInput(options.map { ($0.name, $0.value) }), limit: .seconds(60),
            includesStandardError: true)
    }

    package func operate(
        _ agent: AgentReference, _ operation: String, variables: [(name: String, value: String)]
    ) -> ProgramOutput? {
        let timeout = variables.first { $0.name == "OCF_RESKEY_CRM_meta_timeout" }.flatMap { Int64($0.value) }
        var values = variables.map { "\($0.name)=\($0.value)" }
        // Init scripts call the monitor action "status".
        let verb = operation == "monitor" ? "status" : operation
        let command: (path: String, words: [String])
        switch resolved(agent) {
        case .ocf:
            guard let path = path(of: agent) else { return nil }
            command = (path, [operation])
        case .lsb where agent.isWellFormed:
            command = ("\(directories.initScriptDirectory)/\(agent.type)", [verb])
            values += LocalUnits.environment(ofInitScript: agent.type, action: verb).map { "\($0.name)=\($0.value)" }
        case .systemd where agent.isWellFormed:
            return operateUnit(agent.unitName, operation, timeout: .milliseconds(timeout ?? 20_000))
        default: return nil
        }
        return runProgram(
            command.path, command.words, environment: environment(agent, operation) + values,
            limit: .milliseconds(timeout ?? 20_000), includesStandardError: true)
    }

    package func source(of agent: AgentReference) -> String? {
        path(of: agent).flatMap { try? readFile($0) }.map { String(decoding: $0, as: UTF8.self) }
    }

    /// Returns the path of an OCF or fence agent, or `nil` if it is not installed.
    private func path(of agent: AgentReference) -> String? {
        let fence = agent.fenceProgram
        guard agent.isWellFormed || fence != nil else { return nil }
        let paths: [String]
        switch agent.standard {
        case .ocf: paths = directories.ocfDirectories.map { "\($0)/\(agent.provider ?? "")/\(agent.type)" }
        case .stonith: paths = directories.fenceDirectories.map { "\($0)/\(fence?.name ?? agent.type)" }
        case .systemd, .lsb, .service: return nil
        }
        return paths.first { access($0, X_OK) == 0 }
    }

    private func environment(_ agent: AgentReference, _ action: String) -> [String] {
        [
            "PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C", "OCF_ROOT=\(directories.ocfRoot)",
            "OCF_RA_VERSION_MAJOR=1", "OCF_RA_VERSION_MINOR=1", "__OCF_ACTION=\(action)",
            "OCF_RESOURCE_TYPE=\(agent.type)", "OCF_RESOURCE_PROVIDER=\(agent.provider ?? "")",
        ]
    }
}

/// Runs a program to completion. Returns `nil` if it cannot be started, times out, or prints more than 1 MiB.
///
/// - Parameters:
///   - input: The program's standard input.
///   - includesStandardError: Whether to include standard error in the output.
package func runProgram(
    _ path: String, _ arguments: [String], environment: [String], input: [UInt8] = [], limit: Duration,
    includesStandardError: Bool = false
) -> ProgramOutput? {
    var child = Subprocess(path, arguments, environment: environment)
    (child.input, child.errorOutput) = (input.isEmpty ? .null : .bytes(input), .null)
    let result = try? child.capture(includingErrors: includesStandardError, timeout: limit, limit: 1 << 20)
    return result.map { ProgramOutput(status: $0.termination.shellStatus, text: $0.output) }
}
