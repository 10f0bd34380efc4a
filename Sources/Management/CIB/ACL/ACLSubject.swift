/// A local user to whom ACLs apply.
///
/// Root, `hacluster` and the daemon's own user are never subjects, because they have full access.
package struct ACLSubject: Hashable, Sendable {
    package var user: String
    /// The groups that list the user as a member. As in Pacemaker, the user's primary group does not count by itself.
    package var groups: [String]

    package init(user: String, groups: [String] = []) {
        self.user = user
        self.groups = groups
    }

    /// Creates the ACL subject for a user. Returns `nil` for root and `hacluster`, to whom ACLs do not apply.
    package init?(restricted user: String, groups: [String]) {
        if user == "root" || user == "hacluster" { return nil }
        self.init(user: user, groups: groups)
    }
}
