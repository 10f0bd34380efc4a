/// A service that clients connect to.
package struct IPCService: Sendable, Equatable {
    /// The number by which the daemon identifies the service.
    package var number: UInt32
    /// The name that client libraries connect to.
    package var name: String

    package init(number: UInt32, name: String) {
        self.number = number
        self.name = name
    }
}

/// The peer of a connection, as reported by the kernel.
package struct IPCClient: Sendable, Equatable {
    /// The connection's ID, which is never reused.
    package let id: UInt64
    package let service: IPCService
    /// The client's process ID, or 0 if it is in another PID namespace.
    package let processID: Int32
    package let userID: UInt32
    package let groupID: UInt32
    /// The process name, at most 15 bytes; empty if unknown.
    package let processName: String
}
