internal import Linux
internal import PostgreSQLRules
internal import ToolSupport

/// Keeps a node's TLS key and certificate if they are in the data directory, where a rewind or a copy puts the primary's.
struct OwnKey {
    let server: LocalServer
    private var store: String { server.directory.path + ".tls" }

    /// The paths of the key and the certificate.
    var files: [String] {
        [("ssl_key_file", "server.key"), ("ssl_cert_file", "server.crt")].map {
            server.directory.absolute((try? server.configured($0)).flatMap { $0.isEmpty ? nil : $0 } ?? $1)
        }
    }

    /// Copies them to a place next to the data directory.
    func save() throws {
        let directory = server.directory
        // An interrupted rewind may have replaced them already.
        if directory.data.label == nil, fileExists(store) { return }
        let names = files.filter { $0.hasPrefix(directory.path + "/") }.map {
            String($0.dropFirst(directory.path.count + 1))
        }
        .filter(directory.contains)
        guard !names.isEmpty else { return }
        try server.user.acting { try Directory.create(store, mode: 0o700) }
        try copy(names, from: directory.path, to: store)
    }

    /// Puts back what `save` has copied.
    func restore() throws {
        guard case let names = try server.user.acting({ Directory.names(in: store) }), !names.isEmpty else { return }
        try copy(names, from: store, to: server.directory.path)
        try server.user.acting { Directory.removeTree(store) }
    }

    /// PostgreSQL refuses a key of its own user that the group may read, as it may a key of root.
    private func copy(_ names: [String], from source: String, to target: String) throws {
        let script =
            #"cd "$1" && to=$2 && shift 2 && umask 077 && cp -RP --parents --remove-destination -t "$to" -- "$@" && sync -f "$to""#
        guard try server.user.process("/bin/sh", ["-c", script, "sh", source, target] + names).run() == .exited(0)
        else {
            throw databaseFailure("cannot copy the TLS key from \(source) to \(target)")
        }
    }
}
