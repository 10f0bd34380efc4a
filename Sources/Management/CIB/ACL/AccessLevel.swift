/// A user's permission on a CIB element. Write access implies read access.
package enum AccessLevel: Int, Sendable, Comparable {
    case none, read, write

    package static func < (left: AccessLevel, right: AccessLevel) -> Bool { left.rawValue < right.rawValue }

    /// Parses the `kind` attribute of an `acl_permission`. Returns `nil` unless it is `read`, `write` or `deny`.
    init?(kind: String) {
        switch kind {
        case "read": self = .read
        case "write": self = .write
        case "deny": self = .none
        default: return nil
        }
    }
}
