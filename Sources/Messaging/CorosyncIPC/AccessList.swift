internal import Linux

/// The users and groups that may connect in addition to root: the `uidgid` sections of corosync.conf(5).
package struct AccessList: Sendable {
    package private(set) var users: Set<UInt32> = []
    package private(set) var groups: Set<UInt32> = []
    /// The configured user and group names that do not exist on this host.
    package private(set) var unknown: [String] = []

    /// Looks up the given users and groups, each of which may be a name or a numeric ID.
    package init(users: [String], groups: [String]) {
        for name in users {
            if let number = UInt32(name) ?? Account(name: name)?.number {
                self.users.insert(number)
            } else {
                unknown.append(name)
            }
        }
        for name in groups {
            if let number = UInt32(name) ?? Account.groupNumber(named: name) {
                self.groups.insert(number)
            } else {
                unknown.append(name)
            }
        }
    }

    package func contains(user: UInt32, group: UInt32) -> Bool { users.contains(user) || groups.contains(group) }
}
