/// Identifies one connection from a local client to one service. IDs are never reused.
package struct ClientID: Hashable, Sendable, Comparable {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
    package static func < (left: ClientID, right: ClientID) -> Bool { left.rawValue < right.rawValue }
}

/// The Corosync services that local clients can connect to, with their IDs from corodefs.h.
package enum LocalServiceKind: UInt32, Sendable, CaseIterable {
    case configurationMap = 0
    case configuration = 1
    case processGroups = 2
    case quorum = 3
    case voteQuorum = 5

    /// The IPC service name that client libraries connect to, such as `cpg`.
    package var name: String {
        switch self {
        case .configurationMap: "cmap"
        case .configuration: "cfg"
        case .processGroups: "cpg"
        case .quorum: "quorum"
        case .voteQuorum: "votequorum"
        }
    }
}

/// A connected client, with its credentials as reported by the kernel.
package struct LocalClient: Sendable, Equatable {
    package let id: ClientID
    package let service: LocalServiceKind
    /// The client's PID; 0 if it is in another PID namespace.
    package let processID: Int32
    package let userID: UInt32
    package let groupID: UInt32
    /// The process name, at most 15 bytes long; empty if it is unknown.
    package let processName: String

    package init(
        id: ClientID, service: LocalServiceKind, processID: Int32, userID: UInt32, groupID: UInt32,
        processName: String = ""
    ) {
        self.id = id
        self.service = service
        self.processID = processID
        self.userID = userID
        self.groupID = groupID
        self.processName = processName
    }
}
