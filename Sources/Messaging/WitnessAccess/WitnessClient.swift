package import CorosyncConf
package import WitnessProtocol

/// The reason why a witness could not be asked, as a phrase that can follow "cannot reach the witness HOST: ".
package struct WitnessFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
}

/// A node's connection to its witness, which is a server or a shared directory. Use it from one thread.
package final class WitnessClient {
    private enum Access {
        case server(ServerConnection)
        case directory(SharedDirectory)
    }

    package let settings: WitnessSettings
    /// The witness's wall clock minus this host's, as of the last reply. It is too low by the time that the reply took
    /// to arrive. It is `nil` before the first reply, and for a directory.
    package private(set) var clockDifference: Duration?
    private let access: Access

    /// Creates the client without any I/O.
    ///
    /// - Parameter keyFile: The file with the key that the cluster shares with a witness server.
    package init(_ settings: WitnessSettings, keyFile: String) {
        self.settings = settings
        access =
            switch settings.location {
            case .server(let host, let port):
                .server(ServerConnection(host: host, port: port, cluster: settings.id, keyFile: keyFile))
            case .directory(let path): .directory(SharedDirectory(path: "\(path)/\(settings.id)"))
            }
    }

    /// Sends a request, and returns the record that the witness holds afterwards. This blocks: for at most a second
    /// with a server, and for as long as the file system does with a directory. The directory must already contain a
    /// subdirectory that is named after the cluster's ID.
    ///
    /// - Throws: if there is no reply. The request may still take effect, at any later time.
    package func exchange(_ request: WitnessRequest) throws(WitnessFailure) -> WitnessRecord? {
        switch access {
        case .directory(let directory): return try directory.exchange(request)
        case .server(let server):
            let reply = try server.exchange(request)
            clockDifference = reply.clockDifference
            return reply.record
        }
    }
}
