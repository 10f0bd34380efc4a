package import Agents
internal import CLinux
internal import ClusterConfiguration
internal import Glibc

/// The agents installed on this node. Their metadata is obtained by running them.
package final class MachineAgents: AgentSource {
    private let directories: AgentDirectories
    private var known: [AgentReference: AgentMetadata?] = [:]
    /// Loaded lazily, because most commands need no agents.
    package private(set) lazy var catalogue = readCatalogue()

    package init(directories: AgentDirectories) { self.directories = directories }

    /// Returns the agents in the system directories (or those set in corosync.conf), plus the agents shipped with this
    /// program in its build tree or installation prefix.
    ///
    /// - Parameter root: The node's root directory, or `nil` for the system paths.
    package static func ofThisMachine(root: String?) -> MachineAgents {
        let folders = foldersAboveProgram()
        let own = folders.map { $0 + "/resource-agents" }.first { fileExists($0 + "/lockstep") }
        var directories = AgentDirectories(ownFolder: own)
        let file = NodeDirectory(root: root).configuration
        if let text = try? readFile(file),
            let configured = try? ClusterSettings.parse(String(decoding: text, as: UTF8.self), file: file).settings
                .lockstep
        {
            directories = AgentDirectories(
                ownFolder: own, ocfRoot: configured.ocfRoot, fenceFolders: configured.fenceAgentDirectories)
        }
        if folders.count > 1 {
            for (folder, list) in [
                (folders[1] + "/lib/ocf/resource.d", \AgentDirectories.ocfFolders),
                (folders[1] + "/sbin", \.fenceFolders),
            ] where !directories[keyPath: list].contains(folder) && fileExists(folder) {
                directories[keyPath: list].append(folder)
            }
        }
        return MachineAgents(directories: directories)
    }

    package func metadata(of agent: AgentReference) -> AgentMetadata? {
        if let metadata = known[agent] { return metadata }
        let metadata = metadataText(of: agent).flatMap { try? AgentMetadata(parsing: $0) }
        known[agent] = metadata
        return metadata
    }

    private func readCatalogue() -> AgentCatalogue {
        let providers = directories.ocfFolders.flatMap { folder in
            folderEntries(folder).filter { $0 != "fence" && $0 != ".ocf-shellfuncs" }.map { provider in
                AgentCatalogue.Listing(folder: provider, names: programs(in: folder + "/" + provider))
            }
        }
        let connection = AgentCatalogue.Listing(folder: "pacemaker", names: [AgentReference.remoteConnection.type])
        let fences = directories.fenceFolders.map { AgentCatalogue.Listing(folder: $0, names: programs(in: $0)) }
        let units = ["/lib/systemd/system", "/etc/systemd/system"].flatMap(folderEntries).filter {
            $0.hasSuffix(".service") && !$0.hasSuffix("@.service")
        }
        return AgentCatalogue(
            providers: providers + [connection], fenceFolders: fences, plugins: fencePlugins,
            initScripts: programs(in: directories.initScriptFolder),
            units: units)
    }

    /// The cluster-glue fence plugins: external programs, and libraries loaded by the `stonith` program.
    private var fencePlugins: [String] {
        var names: [String] = []
        for folder in ["/usr/lib/stonith/plugins", "/usr/lib64/stonith/plugins"] {
            names += programs(in: folder + "/external").map { "external/" + $0 }
            for file in folderEntries(folder + "/stonith2") where file.hasSuffix(".so") {
                let name = String(file.dropLast(3))
                // These two are only wrappers for other plugins.
                if !["external", "rhcs"].contains(name) { names.append(name) }
            }
        }
        return names
    }

    private func programs(in folder: String) -> [String] {
        folderEntries(folder).filter { name in
            var entry = stat()
            let path = folder + "/" + name
            return stat(path, &entry) == 0 && entry.st_mode & S_IFMT == S_IFREG && access(path, X_OK) == 0
        }
    }

    package func metadataText(of agent: AgentReference) -> String? {
        guard let path = path(of: agent) else { return agent == .remoteConnection ? remoteConnectionMetadata : nil }
        let plugin = agent.fenceProgram?.plugin.map { ["--plugin=" + $0] } ?? []
        let arguments = agent.standard == .stonith ? ["-o", "metadata"] + plugin : ["meta-data"]
        return runProgram(path, arguments, environment: environment(agent, "meta-data"), limit: .seconds(10)).map {
            String(decoding: $0.text, as: UTF8.self)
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
        // Fence agents read one option per line. The `pcmk_` options are for the cluster, not the agent.
        let plugin = agent.fenceProgram?.plugin.map { [(name: "plugin", value: $0)] } ?? []
        let options = [(name: "action", value: action)] + plugin + parameters.filter { !$0.name.hasPrefix("pcmk_") }
        let lines = options.map { "\($0.name)=\($0.value)\n" }.joined()
        return runProgram(
            path, [], environment: environment(agent, action), input: Array(lines.utf8), limit: .seconds(60),
            takesErrors: true)
    }

    package func operate(
        _ agent: AgentReference, _ operation: String, variables: [(name: String, value: String)]
    ) -> ProgramOutput? {
        let timeout = variables.first { $0.name == "OCF_RESKEY_CRM_meta_timeout" }.flatMap { Int64($0.value) }
        let values = variables.map { "\($0.name)=\($0.value)" }
        // Init scripts and systemd units call the monitor action "status".
        let verb = operation == "monitor" ? "status" : operation
        let command: (path: String, words: [String])
        switch agent.standard {
        case .ocf:
            guard let path = path(of: agent) else { return nil }
            command = (path, [operation])
        case .lsb where agent.isWellFormed: command = ("\(directories.initScriptFolder)/\(agent.type)", [verb])
        case .systemd where agent.isWellFormed: command = ("/bin/systemctl", [verb, agent.type])
        default: return nil
        }
        return runProgram(
            command.path, command.words, environment: environment(agent, operation) + values,
            limit: .milliseconds(timeout ?? 20_000), takesErrors: true)
    }

    package func writesTraces(_ agent: AgentReference) -> Bool? {
        guard agent.standard == .ocf else { return false }
        guard let path = path(of: agent), let program = try? readFile(path) else { return nil }
        // Most agents get tracing from the shared OCF shell functions.
        let text = String(decoding: program, as: UTF8.self)
        return ["ocf-shellfuncs", "OCF_FUNCTIONS", "trace_ra"].contains { text.contains($0) }
    }

    /// Returns the path of an OCF or fence agent, or `nil` if it is not installed.
    private func path(of agent: AgentReference) -> String? {
        let fence = agent.fenceProgram
        guard agent.isWellFormed || fence != nil else { return nil }
        let paths: [String]
        switch agent.standard {
        case .ocf: paths = directories.ocfFolders.map { "\($0)/\(agent.provider ?? "")/\(agent.type)" }
        case .stonith: paths = directories.fenceFolders.map { "\($0)/\(fence?.name ?? agent.type)" }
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

/// The folders above the program, the nearest first.
private func foldersAboveProgram() -> [String] {
    var buffer = [CChar](repeating: 0, count: Int(PATH_MAX))
    let count = readlink("/proc/self/exe", &buffer, buffer.count)
    guard count > 0 else { return [] }
    var parts = String(decoding: buffer[..<count].map { UInt8(bitPattern: $0) }, as: UTF8.self).split(separator: "/")
    var folders: [String] = []
    while parts.popLast() != nil, !parts.isEmpty { folders.append("/" + parts.joined(separator: "/")) }
    return folders
}

/// Runs a program to its end; `nil` when it cannot be run, does not end in time, or prints more than 1 MiB.
///
/// - Parameters:
///   - input: what it can read, at most 4096 bytes.
///   - takesErrors: whether what it writes to standard error counts as output.
func runProgram(
    _ path: String, _ arguments: [String], environment: [String], input: [UInt8] = [], limit: Duration,
    takesErrors: Bool = false
) -> ProgramOutput? {
    var ends: [Int32] = [-1, -1]
    guard lockstep_pipe(&ends) == 0 else { return nil }
    defer { close(ends[0]) }
    var inputEnds: [Int32] = [-1, -1]
    // So much fits into any pipe before somebody reads.
    guard input.count <= 4096, lockstep_pipe(&inputEnds) == 0 else {
        close(ends[1])
        return nil
    }
    defer { close(inputEnds[0]) }
    let isWritten = write(inputEnds[1], input, input.count) == input.count
    close(inputEnds[1])
    guard isWritten else {
        close(ends[1])
        return nil
    }
    var actions = posix_spawn_file_actions_t()
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_adddup2(&actions, inputEnds[0], 0)
    posix_spawn_file_actions_adddup2(&actions, ends[1], 1)
    if takesErrors {
        posix_spawn_file_actions_adddup2(&actions, ends[1], 2)
    } else {
        posix_spawn_file_actions_addopen(&actions, 2, "/dev/null", O_WRONLY, 0)
    }
    var child: pid_t = 0
    let words = ([path] + arguments).map { strdup($0) } + [nil]
    let variables = environment.map { strdup($0) } + [nil]
    defer { for text in words + variables { free(text) } }
    let result = posix_spawn(&child, path, &actions, nil, words, variables)
    close(ends[1])
    guard result == 0 else { return nil }
    let output = readUntilEnd(ends[0], limit: limit)
    if output == nil { kill(child, SIGKILL) }
    var status: Int32 = 0
    while waitpid(child, &status, 0) < 0 && errno == EINTR {}
    // The status of one that was killed is none of its own.
    return output.map {
        ProgramOutput(status: status & 0x7f == 0 ? status >> 8 & 0xff : 128 + (status & 0x7f), text: $0)
    }
}

/// Everything up to the end of file; `nil` when that does not come in time.
private func readUntilEnd(_ descriptor: Int32, limit: Duration) -> [UInt8]? {
    let clock = ContinuousClock()
    let deadline = clock.now + limit
    var output: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    while true {
        let (seconds, fraction) = (deadline - clock.now).components
        guard seconds >= 0, fraction >= 0, output.count <= 1 << 20 else { return nil }
        var request = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        let ready = poll(&request, 1, Int32(clamping: seconds * 1000 + fraction / 1_000_000_000_000_000 + 1))
        if ready < 0 && errno == EINTR { continue }
        guard ready > 0 else { return nil }
        let count = read(descriptor, &buffer, buffer.count)
        if count < 0 && errno == EINTR { continue }
        guard count > 0 else { return count == 0 ? output : nil }
        output.append(contentsOf: buffer[..<count])
    }
}
