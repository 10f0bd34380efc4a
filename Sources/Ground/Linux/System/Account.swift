internal import Glibc

/// A local user account.
///
/// Every lookup may block, because the account database can be remote (LDAP, NIS).
package struct Account: Sendable, Equatable {
    package var name: String
    package var number: UInt32
    /// The user's primary group ID.
    package var primaryGroup: UInt32

    /// Looks up a user by ID. Returns `nil` if there is no such user.
    package init?(number: UInt32) {
        guard let account = withRecord(passwd(), { getpwuid_r(number, $0, $1, $2, $3) }, Account.init) else {
            return nil
        }
        self = account
    }

    /// Looks up a user by name. Returns `nil` if there is no such user.
    package init?(name: String) {
        guard let account = withRecord(passwd(), { getpwnam_r(name, $0, $1, $2, $3) }, Account.init) else { return nil }
        self = account
    }

    private init(_ record: passwd) {
        name = String(cString: record.pw_name)
        number = record.pw_uid
        primaryGroup = record.pw_gid
    }

    /// The IDs of the user's groups, including the primary group.
    package var groups: [UInt32] {
        var count: Int32 = 64
        while count <= 65536 {
            var groups = [gid_t](repeating: 0, count: Int(count))
            let room = count
            if getgrouplist(name, primaryGroup, &groups, &count) >= 0 {
                return Array(groups.prefix(Int(max(0, count))))
            }
            count = max(count, room * 2)
        }
        return [primaryGroup]
    }

    /// The names of the groups that list the user as a member. The primary group is included only if it lists the user
    /// too.
    package var memberships: [String] {
        groups.compactMap { number in
            withRecord(group(), { getgrgid_r(number, $0, $1, $2, $3) }) { record in
                number != primaryGroup || lists(record, name) ? String(cString: record.gr_name) : nil
            } ?? nil
        }
    }

    /// Returns the ID of a group, or `nil` if there is no such group.
    package static func groupNumber(named name: String) -> UInt32? {
        withRecord(group(), { getgrnam_r(name, $0, $1, $2, $3) }, \.gr_gid)
    }
}

private func lists(_ record: group, _ user: String) -> Bool {
    var member = record.gr_mem
    while let name = member?.pointee {
        if strcmp(name, user) == 0 { return true }
        member = member?.successor()
    }
    return false
}

/// Looks up a user or group record in the account database and passes it to `read`. Returns `nil` if the record does
/// not exist or is larger than 4 MiB.
private func withRecord<Record, Value>(
    _ empty: Record,
    _ find: (
        UnsafeMutablePointer<Record>, UnsafeMutablePointer<CChar>, Int,
        UnsafeMutablePointer<UnsafeMutablePointer<Record>?>
    ) -> Int32,
    _ read: (Record) -> Value
) -> Value? {
    var size = 1 << 14
    while size <= 1 << 22 {
        var record = empty
        var found: UnsafeMutablePointer<Record>?
        let space = UnsafeMutablePointer<CChar>.allocate(capacity: size)
        defer { space.deallocate() }
        let status = find(&record, space, size, &found)
        if status == 0 { return found == nil ? nil : read(record) }
        guard status == ERANGE else { return nil }
        size *= 4
    }
    return nil
}

extension Account {
    /// The user ID of `hacluster`, which the cluster's unprivileged processes run as, or `nil` if that user does not
    /// exist.
    package static var clusterUser: UInt32? { Account(name: "hacluster")?.number }
}
