internal import CommandSession
internal import CorosyncConf
internal import Linux
internal import ToolSupport

/// How the nodes reach each other's servers: on the addresses of the cluster's links, as the replication role.
struct PeerAccess {
    private static let marker = "# managed by Lockstep"

    private let nodes: [ConfiguredNode]

    init(_ session: Session) throws(CommandFailure) { nodes = try LocalCorosyncConfiguration(session).settings.nodes }

    /// Returns the connection string for another node's server. libpq tries the links in order.
    func address(of node: String, port: UInt16) -> ConnectionString {
        // A node without a name in corosync.conf goes by its host name.
        let hosts = nodes.first { $0.name == node }?.addresses.map(\.address) ?? [node]
        // The timeouts end a connection to a node that has lost power.
        return ConnectionString([
            "host": hosts.joined(separator: ","), "port": String(port), "user": DatabaseSettings.replicationRole,
            "dbname": "postgres", "connect_timeout": "3", "keepalives_idle": "3", "keepalives_interval": "1",
            "tcp_user_timeout": "10000",
        ])
    }

    /// Puts the lines that admit the replication role from every node at the top of `pg_hba.conf`. They are the same on
    /// all nodes.
    ///
    /// - Returns: Whether the file has changed.
    func admitPeers(in file: String, hasTLS: Bool, as user: DatabaseUser) throws -> Bool {
        let addresses = try nodes.flatMap(\.addresses).flatMap {
            try HostAddress.all(of: $0.address).compactMap(\.text)
        }
        return try Self.admit(addresses, in: file, hasTLS: hasTLS, as: user)
    }

    /// Admits exactly these addresses. If any of the administrator's rules insists on TLS, so do these.
    static func admit(_ addresses: [String], in file: String, hasTLS: Bool, as user: DatabaseUser) throws -> Bool {
        try user.acting {
            let old = try user.readText(file).split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
            let others = old.filter { !$0.hasSuffix(marker) }
            let needsTLS =
                hasTLS
                && others.contains { ["hostssl", "hostnossl", "include"].contains(where: trimmed($0).hasPrefix) }
            let own = addresses.uniqued.sorted().map { address in
                "\(needsTLS ? "hostssl" : "host") replication,postgres \(DatabaseSettings.replicationRole) \(address.prefix { $0 != "%" })/"
                    + "\(address.contains(":") ? 128 : 32) scram-sha-256 \(marker)"
            }
            guard old.filter({ $0.hasSuffix(marker) }) != own else { return false }
            try File.replace(file, with: Array((own + others).joined(separator: "\n").utf8))
            return true
        }
    }
}
