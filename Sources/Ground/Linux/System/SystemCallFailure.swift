internal import Glibc

/// A failed system call and its error number.
package struct SystemCallFailure: Error, Equatable, CustomStringConvertible {
    /// The operation that failed, such as `epoll_create1` or `cannot open /etc/corosync/authkey`.
    package let operation: String
    /// The error number; see errno(3).
    package let code: Int32

    package init(_ operation: String, code: Int32) {
        self.operation = operation
        self.code = code
    }

    /// Returns the failure that `errno` describes. Call it immediately after the system call.
    package static func latest(_ operation: @autoclosure () -> String) -> SystemCallFailure {
        let code = errno
        return SystemCallFailure(operation(), code: code)
    }

    /// The system's text for the error number, such as `Permission denied`.
    package var reason: String { String(cString: strerror(code)) }

    package var description: String { "\(operation): \(reason)" }
}
