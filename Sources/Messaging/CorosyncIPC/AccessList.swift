internal import Accounts

/// The users and groups that may connect in addition to root: the `uidgid` sections of corosync.conf(5).
package struct AccessList: Sendable {
    package private(set) var users: Set<UInt32> = []
    package private(set) var groups: Set<UInt32> = []
    /// The user and group names that do not exist on this host.
    package private(set) var unknown: [String] = []

    /// - Parameters:
    ///   - users: names or numbers.
    ///   - groups: names or numbers.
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
