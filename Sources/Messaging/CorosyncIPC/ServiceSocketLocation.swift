package import CorosyncServices
package import LocalIPC

/// Where the Unix sockets of the Corosync-compatible services (cmap, cfg, cpg, quorum and votequorum) are.
package enum ServiceSocketLocation: Sendable, Equatable {
    /// The system-wide abstract Unix sockets, which Corosync's libraries connect to. Only one daemon per network
    /// namespace can listen on them.
    case machine
    /// Socket files in a node's directory, which lets several nodes run on one host.
    case directory(String)

    /// Returns the path of a service's socket, or `nil` if the socket is abstract.
    package func file(of service: LocalServiceKind) -> String? {
        if case .file(let path) = socket(of: service) { path } else { nil }
    }

    package func socket(of service: LocalServiceKind) -> UnixSocketAddress {
        switch self {
        case .machine: .abstract(service.name)
        case .directory(let path): .file("\(path)/corosync-\(service.name).sock")
        }
    }
}
