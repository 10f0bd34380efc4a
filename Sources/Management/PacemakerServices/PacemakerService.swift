/// The daemons of Pacemaker that programs look for; this node answers for all of them.
package enum PacemakerService: UInt32, Sendable, CaseIterable {
    case launcher
    case configuration
    /// For programs that only ask.
    case configurationToRead
    case attributes
    case controller
    case fencing
    case executor
    case scheduler

    /// The name that libraries connect to.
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

    /// Whether it works for programs of this machine only: nobody on a remote node has anything run here.
    var isLocal: Bool { self == .executor || self == .scheduler }

    /// Whether whole documents are read here.
    package var tellsConfiguration: Bool { self == .configuration || self == .configurationToRead }
}
