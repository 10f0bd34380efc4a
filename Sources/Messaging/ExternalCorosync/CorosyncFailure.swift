/// The reason why the corosync daemon cannot be used.
package struct CorosyncFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String

    init(_ description: String) { self.description = description }

    /// Describes an error returned by a client library function.
    init(_ function: String, _ code: UInt32) {
        description = "\(function) failed: \(Self.meaning(of: code)) (\(code))"
    }

    /// Returns a description of a Corosync error code.
    ///
    /// - Source: `cs_error_t` of corotypes.h.
    private static func meaning(of code: UInt32) -> String {
        switch code {
        case 2: "corosync is not running, or the connection to it was lost"
        case 5: "timed out waiting for corosync"
        case 6: "corosync is busy"
        case 9: "corosync has closed the connection"
        case 11: "corosync denied access; run as root or add a 'uidgid' section to corosync.conf"
        case 12: "the requested object does not exist"
        case 14: "the object already exists"
        case 18: "corosync is out of resources"
        case 100: "corosync denied the request for security reasons"
        default: "corosync returned an error"
        }
    }
}
