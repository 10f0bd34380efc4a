internal import Basics
package import CorosyncConf
package import CorosyncIPC
internal import Glibc
internal import Linux
package import Transport

/// The validated settings that a node reads at startup.
package struct NodeSettings: Sendable {
    package let directory: NodeDirectory
    package private(set) var cluster: ClusterSettings
    /// The text of the configuration file that `cluster` was parsed from.
    package let text: String
    package private(set) var local: ConfiguredNode
    /// The settings of the built-in transport, or `nil` if Corosync is the messaging layer.
    package private(set) var transport: TransportSettings?
    /// The locations of the sockets that Corosync clients connect to.
    package let socketLocations: [ServiceSocketLocation]
    /// Warnings to log once the log is open.
    package private(set) var warnings: [String]
    /// The changes in a reloaded corosync.conf that take effect only after a restart.
    package private(set) var changesNeedingRestart: [RestartRequiredChange]

    /// This node's addresses on the cluster's links. With Corosync as the messaging layer, host names are not resolved.
    var linkAddresses: [String] { transport?.ownAddresses.values.compactMap(\.host) ?? local.addresses.map(\.address) }

    /// Reads the configuration and the key, and resolves host names.
    ///
    /// - Parameter running: on a reload, the current settings. Some of them cannot change without a restart.
    package init(_ options: DaemonOptions, running: NodeSettings? = nil) throws(DaemonFailure) {
        directory = NodeDirectory(root: options.root)
        var places: [ServiceSocketLocation] = []
        if options.servesClients ?? (options.root == nil) { places.append(.machine) }
        if options.root != nil, options.servesClients != false { places.append(.directory(directory.run)) }
        socketLocations = places
        let file = options.configuration ?? directory.configuration
        var warnings: [String] = []
        text = try Self.readText(file)
        var cluster = try Self.cluster(text, file: file, warnings: &warnings)
        changesNeedingRestart = running.map { cluster.revertChangesRequiringRestart(of: $0.cluster) } ?? []
        do {
            let found = try cluster.localNode(
                named: options.node, hostName: LocalHost.hostName, addresses: LocalHost.addresses,
                lookUp: LocalHost.addresses(of:))
            // Nodes started with `--root` share a host, so they do not take its name.
            if options.root == nil { cluster.nameNode(found.id, LocalHost.hostName) }
            local = cluster.node(found.id) ?? found
        } catch { throw DaemonFailure(.configuration, error.description) }
        self.cluster = cluster
        if let running, local.id != running.local.id {
            throw DaemonFailure(
                .configuration,
                "\(file): changing this node from \(running.local.name) (id \(running.local.id)) to "
                    + "\(local.name) (id \(local.id)) requires a restart")
        }
        switch cluster.lockstep.messaging {
        case .corosync: transport = nil
        case .builtIn:
            let transport = try Self.transport(of: cluster, local: local, directory: directory, warnings: &warnings)
            if transport.protection == nil {
                let remedy =
                    transport.datagrams == nil
                    ? "to add a key, run: crm cluster key --new" : "encryption requires 'transport: knet' and a key"
                warnings.append("packets are neither encrypted nor authenticated; \(remedy)")
            }
            self.transport = transport
        }
        self.warnings = warnings
    }

    /// Checks, after a reload, that each new link address of this node is assigned to one of the host's interfaces.
    ///
    /// - Parameter running: the settings before the reload. Addresses that have not changed since then are not checked,
    ///   so that an interface that is down does not block unrelated changes.
    func checkOwnAddresses(beyond running: NodeSettings) throws(DaemonFailure) {
        for (link, address) in transport?.ownAddresses.sorted(by: { $0.key < $1.key }) ?? []
        where address.addressBytes != running.transport?.ownAddresses[link]?.addressBytes {
            do { try address.checkIsLocal() } catch { throw DaemonFailure(.unavailable, "\(cluster.file): \(error)") }
        }
    }

    /// Returns these settings with clients' cmap changes applied on top of corosync.conf. The cluster key is not
    /// reloaded.
    func tuned(by changes: RuntimeOverrides) throws(DaemonFailure) -> NodeSettings {
        var changed = self
        do {
            var parsed = try ClusterSettings.parse(
                text, file: cluster.file, changes: changes, logging: PacemakerEnvironment.present.logging,
                lookUp: LocalHost.addresses(of:))
            parsed.settings.nameNode(local.id, local.name)
            changed.changesNeedingRestart = parsed.settings.revertChangesRequiringRestart(of: cluster)
            changed.cluster = parsed.settings
            // Some of these come from files in `uidgid.d`, which are not reloaded here.
            changed.cluster.lockstep.allowedUsers = cluster.lockstep.allowedUsers
            changed.cluster.lockstep.allowedGroups = cluster.lockstep.allowedGroups
            // Warnings about the file were already logged. Warnings about run-time changes have no line number.
            changed.warnings = parsed.warnings.filter { $0.line == 0 }.map(\.description)
        } catch {
            let ofChanges = error.problems.filter { $0.line == 0 && $0.severity == .error }
            throw DaemonFailure(
                .configuration,
                (ofChanges.isEmpty ? error.problems : ofChanges).map(\.message).joined(separator: "\n"))
        }
        changed.local = changed.cluster.node(local.id) ?? local
        if let transport {
            do {
                changed.transport = try TransportSettings(
                    changed.cluster, local: changed.local, key: transport.protection?.key)
            } catch { throw DaemonFailure(.configuration, error.description) }
        }
        return changed
    }

    /// Parses the configuration and the `uidgid.d` files, which list the users and groups that may connect.
    private static func cluster(
        _ text: String, file: String, warnings: inout [String]
    ) throws(DaemonFailure) -> ClusterSettings {
        let uidgidFiles = try uidgidFiles(beside: file)
        do {
            var (settings, problems) = try ClusterSettings.parse(
                text, file: file, logging: PacemakerEnvironment.present.logging, lookUp: LocalHost.addresses(of:))
            for admission in uidgidFiles { problems += try settings.admit(admission.text, file: admission.file) }
            warnings += problems.map(\.description)
            let variables = PacemakerEnvironment.present
            warnings += variables.remarks + variables.overrideWarnings(by: settings.logging)
            warnings += EnvironmentFile.installed.flatMap(\.warnings)
            let access = AccessList(users: settings.lockstep.allowedUsers, groups: settings.lockstep.allowedGroups)
            warnings += access.unknown.map { "uidgid: this node has no user or group '\($0)'" }
            return settings
        } catch { throw DaemonFailure(.configuration, error.description) }
    }

    /// Reads the files in the `uidgid.d` directory next to the configuration file, sorted by name.
    private static func uidgidFiles(beside file: String) throws(DaemonFailure) -> [(file: String, text: String)] {
        let uidgidDirectory = (file.lastIndex(of: "/").map { file[..<$0] + "/" } ?? "") + "uidgid.d"
        let files = Directory.regularFiles(in: String(uidgidDirectory))
        return try files.map { (file) throws(DaemonFailure) in
            (file, try readText(file, purpose: "uidgid configuration"))
        }
    }

    private static func transport(
        of cluster: ClusterSettings, local: ConfiguredNode, directory: NodeDirectory, warnings: inout [String]
    ) throws(DaemonFailure) -> TransportSettings {
        let key = try key(of: cluster, directory: directory, warnings: &warnings)
        do { return try TransportSettings(cluster, local: local, key: key) } catch {
            throw DaemonFailure(.configuration, error.description)
        }
    }

    /// Reads a file in the format of corosync.conf. Its parser reports the invalid bytes that matter.
    static func readText(_ path: String, purpose: String = "cluster configuration") throws(DaemonFailure) -> String {
        let bytes = try read(path, limit: ClusterSettings.fileSizeLimit, purpose: purpose)
        do { return try UserText.decode(bytes, replacesInvalid: true) } catch {
            throw DaemonFailure(.configuration, "\(path): \(error)")
        }
    }

    private static func read(_ path: String, limit: Int, purpose: String) throws(DaemonFailure) -> [UInt8] {
        do { return try File.read(path, limit: limit) } catch {
            throw DaemonFailure(
                error.code == ENOENT ? .noInput : .configuration,
                "\(error.description) (\(purpose)\(error.code == EFBIG ? ", at most \(limit) bytes" : ""))")
        }
    }

    /// Returns the path of the key file, which is used unless the configuration contains the key itself.
    private static func keyFilePath(of cluster: ClusterSettings, directory: NodeDirectory) -> String {
        cluster.totem.crypto.keyFile ?? directory.authKey
    }

    /// Returns the file that a new key must be written to.
    func pathForNewKey() throws(ClusterFileFailure) -> String {
        guard cluster.totem.crypto.key == nil else {
            throw ClusterFileFailure(
                "\(cluster.file): the key is set by totem.key in this file, so change it there")
        }
        guard transport?.datagrams == nil else {
            throw ClusterFileFailure(
                "only the transport knet can use a key. Stop the cluster on all nodes, set 'transport: knet' in "
                    + "\(cluster.file) on each, and start it again")
        }
        return Self.keyFilePath(of: cluster, directory: directory)
    }

    /// Returns the cluster key from `totem.key`, the configured key file or the default key file, in that order.
    /// Returns `nil` if none is configured and the default file does not exist.
    private static func key(
        of cluster: ClusterSettings, directory: NodeDirectory, warnings: inout [String]
    ) throws(DaemonFailure) -> [UInt8]? {
        let crypto = cluster.totem.crypto
        if let key = crypto.key { return Array(key.utf8) }
        let path = keyFilePath(of: cluster, directory: directory)
        if crypto.keyFile == nil, access(path, F_OK) != 0, errno == ENOENT { return nil }
        var information = stat()
        if stat(path, &information) == 0, information.st_mode & 0o077 != 0 {
            warnings.append("\(path): other users may read the cluster key. To fix this, run: chmod 0400 \(path)")
        }
        return try read(path, limit: TransportSettings.keyLengths.upperBound, purpose: "cluster key")
    }
}
