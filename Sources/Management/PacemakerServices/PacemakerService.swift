/// The Pacemaker daemons that clients connect to. Lockstep emulates all of them.
package enum PacemakerService: UInt32, Sendable, CaseIterable {
    case launcher
    case configuration
    /// The read-only CIB service.
    case configurationToRead
    case attributes
    case controller
    case fencing
    case executor
    case scheduler

    /// The IPC name that client libraries connect to.
    package var name: String {
        switch self {
        case .launcher: "pacemakerd"
        case .configuration: "cib_rw"
        case .configurationToRead: "cib_ro"
        case .attributes: "attrd"
        case .controller: "crmd"
        case .fencing: "stonith-ng"
        case .executor: "lrmd"
        case .scheduler: "pengine"
        }
    }

    /// Whether the service is for local clients only. Clients on remote nodes cannot run anything on this node.
    var isLocal: Bool { self == .executor || self == .scheduler }

    /// Whether the service's replies can contain the whole CIB.
    package var returnsWholeCIB: Bool { self == .configuration || self == .configurationToRead }
}
