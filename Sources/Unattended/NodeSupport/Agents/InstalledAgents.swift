package import Agents
internal import CorosyncConf
internal import Glibc
internal import Linux
package import ResourceHost
internal import StateStorage
internal import XMLTree

/// The agents installed on this node. Their metadata is obtained by running them.
package final class InstalledAgents: AgentSource {
    private let host: AgentHost
    private var directories: AgentDirectories { host.directories }
    private var known: [AgentReference: AgentMetadata?] = [:]
    /// What each agent has printed as its metadata, so that it is run once and not for each resource.
    private var printed: [AgentReference: String?] = [:]
    private var faults: [AgentReference: String] = [:]
    /// The list of installed agents. It is loaded lazily, because most commands do not need it.
    package private(set) lazy var catalog = readCatalog()

    /// - Parameter root: The node's root directory, or `nil` for the system paths.
    package init(directories: AgentDirectories, root: String? = nil) {
        let node = NodeDirectory(root: root)
        let hasTools = access(node.agentTools + "/crm_attribute", X_OK) == 0
        host = AgentHost(
            directories: directories, stateDirectory: node.agentState, root: root,
            extraEnvironment: hasTools ? AgentTools.environment(directory: node.agentTools) : [])
    }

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
        return InstalledAgents(directories: directories, root: root)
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
        guard var invocation = AgentCall(metadataOf: agent, timeout: .seconds(10)).invocation(on: host) else {
            return nil
        }
        if agent.standard == .stonith {
            // Some hand-written fence agents print their metadata only when asked in this way.
            invocation.arguments = ["-o", "metadata"] + (agent.fenceProgram?.plugin.map { ["--plugin=" + $0] } ?? [])
            invocation.standardInput = []
        }
        do throws(SystemCallFailure) {
            return String(decoding: try capture(invocation, at: path, includingErrors: false).text, as: UTF8.self)
        } catch {
            if error.code == EFBIG { faults[agent] = "the metadata of agent \(agent) exceeds the limit of 1 MiB" }
            if error.code == ETIMEDOUT {
                faults[agent] = "agent \(agent) did not print its metadata within the limit of 10 s"
            }
            return nil
        }
    }

    package func run(_ call: AgentCall) throws(CommandFailure) -> ProgramOutput? {
        if resolved(call.agent) == .systemd {
            return call.agent.isWellFormed ? operateUnit(call.agent.unitName, call.action, timeout: call.timeout) : nil
        }
        guard var invocation = call.invocation(on: host),
            let path = invocation.executables.first(where: { access($0, X_OK) == 0 })
        else { return nil }
        if let script = invocation.initScript {
            invocation.environment += LocalUnits.environment(ofInitScript: script, action: invocation.arguments.first)
        }
        try fillInSecrets(of: &invocation)
        return try? capture(invocation, at: path, includingErrors: true)
    }

    private func fillInSecrets(of invocation: inout AgentInvocation) throws(CommandFailure) {
        guard let owner = invocation.secretsResource else { return }
        let path = NodeDirectory(root: host.root).secrets
        let secrets = SecretDirectory(path: path)
        guard let missing = invocation.reveal({ secrets.value(of: $0, ofResource: owner) }) else { return }
        if access(path, R_OK | X_OK) != 0, errno == EACCES {
            throw CommandFailure(
                .insufficientPrivileges,
                "the agent was not run, because only root may read the secret \(missing) of \(owner)",
                advice: "Run the command as root.")
        }
        throw CommandFailure(
            .configuration, "the agent was not run, because this node does not have the secret \(missing) of \(owner)",
            advice: "To store it, run: crm resource secret \(owner) set \(missing)")
    }

    private func capture(_ invocation: AgentInvocation, at path: String, includingErrors: Bool)
        throws(SystemCallFailure) -> ProgramOutput
    {
        // Without this variable, shell agents print their messages instead of logging them.
        let environment = invocation.environment.filter { $0.name != "HA_LOGFACILITY" }
        var child = Subprocess(path, invocation.arguments, environment: environment.map { "\($0.name)=\($0.value)" })
        child.input = invocation.standardInput.isEmpty ? .null : .bytes(invocation.standardInput)
        child.errorOutput = .null
        let result = try child.capture(includingErrors: includingErrors, timeout: invocation.timeout, limit: 1 << 20)
        return ProgramOutput(status: result.termination.shellStatus, text: result.output)
    }

    package func source(of agent: AgentReference) -> String? {
        path(of: agent).flatMap { try? readFile($0) }.map { String(decoding: $0, as: UTF8.self) }
    }

    /// Returns the path of an OCF or fence agent, or `nil` if it is not installed.
    private func path(of agent: AgentReference) -> String? {
        guard agent.standard == .ocf || agent.standard == .stonith else { return nil }
        return host.executables(of: agent).first { access($0, X_OK) == 0 }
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
