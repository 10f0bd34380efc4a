internal import Glibc

/// The reason why a transport could not be started or reconfigured.
package struct TransportFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }

    /// Returns a failure for the system call that has just failed. Its text is `attempt` (such as "cannot bind to …"),
    /// followed by the description of `errno`.
    package static func latest(_ attempt: String) -> TransportFailure {
        TransportFailure("\(attempt): \(String(cString: strerror(errno)))")
    }
}
