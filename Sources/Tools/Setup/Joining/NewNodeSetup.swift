internal import APIMessages
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import StateStorage
internal import ToolSupport

/// A host that is not yet in a cluster. Installs the files that make it a node.
struct NewNodeSetup {
    private let directory: NodeDirectory

    /// Checks that this host is free to create or join a cluster.
    ///
    /// - Throws: `.exists` if it is already running a cluster daemon or is configured for a cluster.
    init(_ session: Session) throws(CommandFailure) {
        directory = NodeDirectory(root: session.root)
        let program = session.programName
        if let activity = try? session.connection().activity() {
            let others = activity.members.filter { $0 != activity.node }
            throw CommandFailure(
                .exists,
                "this host is already the cluster node \(activity.node)"
                    + (others.isEmpty ? " (the only member)" : " (other members: \(list(others, last: "and")))"),
                advice: "To add another node, run: \(program) cluster invite\n"
                    + "To remove this host from the cluster, run: \(program) cluster stop, then \(program) cluster remove --force"
            )
        }
        if session.root == nil, let other = Self.runningClusterDaemon {
            throw CommandFailure(
                .exists, "\(other) is running on this host and would conflict with Lockstep",
                advice: "If it is no longer needed, run: systemctl disable --now pacemaker corosync. "
                    + "To take over its cluster, keep its corosync.conf and authkey, and run: \(program) cluster start"
            )
        }
        let file = directory.configuration
        guard fileExists(file) else { return }
        let text = try readCorosyncFile(file)
        let settings = try? ClusterSettings.parse(text, file: file).settings
        let addresses = settings?.nodes.flatMap(\.addresses).map(\.address) ?? []
        // Debian's corosync package ships an example configuration, which is not a real cluster.
        let isExample = !addresses.isEmpty && addresses.allSatisfy { $0 == "127.0.0.1" }
        guard isExample else {
            let nodes = settings?.nodes.map(\.name).joined(separator: ", ") ?? ""
            throw CommandFailure(
                .exists,
                "this host is already configured for a cluster" + (nodes.isEmpty ? "" : " with the nodes \(nodes)")
                    + ": \(file)",
                advice:
                    "To start that cluster, run: \(program) cluster start. To discard the configuration, run: \(program) cluster remove --force"
            )
        }
    }

    /// The name of a Corosync or Pacemaker daemon that is running on this host, if any.
    private static var runningClusterDaemon: String? {
        for process in directoryEntries("/proc") where process.allSatisfy(\.isNumber) {
            guard let name = try? readFile("/proc/\(process)/comm") else { continue }
            let text = String(decoding: name.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
            if ["corosync", "pacemakerd"].contains(text) { return text }
        }
        return nil
    }

    // MARK: Files

    private static let draft = ".joining"

    /// Writes all files under temporary names, so that any write error occurs before the cluster is changed.
    func prepare(_ files: NodeFiles) throws(CommandFailure) {
        for (path, content, mode) in places(of: files) {
            try makeDirectory(ofFile: path)
            try writeFile(path + Self.draft, content, mode: mode)
        }
    }

    /// Renames the prepared files into place, and backs up any files left from a previous cluster.
    ///
    /// - Returns: The paths of the backups.
    func establish(_ files: NodeFiles) throws(CommandFailure) -> [String] {
        var former = try clearPacemakerDirectory(of: directory)
        if !directoryEntries(directory.cib).isEmpty { former.append(try moveToBackup(directory.state)) }
        // Install corosync.conf last, because its presence makes this host a node.
        for (path, _, _) in places(of: files).reversed() {
            if fileExists(path) { former.append(try moveToBackup(path)) }
            do throws(SystemCallFailure) {
                try File.rename(path + Self.draft, to: path)
                try Directory.sync(containing: path)
            } catch { throw CommandFailure(.cannotCreate, error.description) }
        }
        return former
    }

    func discard(_ files: NodeFiles) { for (path, _, _) in places(of: files) { unlink(path + Self.draft) } }

    private func places(of files: NodeFiles) -> [(path: String, content: [UInt8], mode: mode_t)] {
        let settings = try? ClusterSettings.parse(files.configuration, file: directory.configuration).settings
        let mode: mode_t = settings?.totem.crypto.key == nil ? 0o644 : 0o600
        var places = [(path: directory.configuration, content: Array(files.configuration.utf8), mode: mode)]
        if let key = files.key { places.append((directory.authKey, key, 0o400)) }
        if let key = files.remoteKey { places.append((directory.remoteKey, key, 0o400)) }
        return places
    }
}

/// Removes what pcs would take for a cluster, and what the daemon would take for its CIB. Pacemaker's own files stay.
///
/// - Returns: The paths of the backups.
func clearPacemakerDirectory(of directory: NodeDirectory) throws(CommandFailure) -> [String] {
    let shown = PacemakerCIBDirectory(path: directory.shadows, store: directory.cib)
    do { try shown.withdraw() } catch { throw CommandFailure(.cannotCreate, error.description) }
    guard let file = shown.preparedFile else { return [] }
    return [try moveToBackup(file)]
}

/// Renames a file or directory to an unused backup name.
///
/// - Returns: The new path.
func moveToBackup(_ path: String) throws(CommandFailure) -> String {
    var name = path + ".former"
    var number = 1
    while fileExists(name) {
        number += 1
        name = "\(path).former-\(number)"
    }
    // A directory in a container image layer cannot be renamed, only copied.
    do { try File.rename(path, to: name) } catch {
        guard error.code == EXDEV, runShellLine("mv \"$@\"", path, name) else {
            throw CommandFailure(.cannotCreate, error.description)
        }
    }
    try? Directory.sync(containing: name)
    return name
}
