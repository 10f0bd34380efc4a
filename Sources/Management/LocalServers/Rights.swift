package import APIMessages
package import CIB
internal import Glibc
internal import Linux

/// The credentials of the process at the other end of a Unix socket (`struct ucred` in unix(7)).
package struct PeerCredentials: Sendable, Equatable {
    package var processID: Int32 = 0
    package var user: UInt32 = 0
    package var group: UInt32 = 0

    package init(processID: Int32 = 0, user: UInt32 = 0, group: UInt32 = 0) {
        self.processID = processID
        self.user = user
        self.group = group
    }
}

/// The user at the other end of a connection.
package struct PeerUser: Sendable, Equatable {
    /// The user name, or the numeric user ID if it has no name.
    package var name: String
    /// Whether the user may connect at all.
    package var isAllowed: Bool
    /// The user whose ACLs apply to the connection, or `nil` for a user with full access. The user's groups are not
    /// filled in yet.
    package var subject: ACLSubject?
}

/// Decides who may connect to this node: root, the daemon's own user, and the members of one group.
///
/// Results are cached briefly, so that a slow account database does not delay every connection.
package struct Rights {
    private let group: String
    private let ownUser = geteuid()
    /// The user ID of `hacluster`. Some of the local API's connection slots are reserved for this user.
    package let clusterUser = Account.clusterUser
    private var findings: [UInt32: (peerUser: PeerUser, isValidUntil: Int)] = [:]
    private var memberships: [String: (groups: [String], isValidUntil: Int)] = [:]
    /// Whether ACLs are known to be enabled. Groups are looked up only in that case.
    private var needsGroups = false

    package init(group: String) { self.group = group }

    package mutating func check(_ peer: PeerCredentials) -> PeerUser {
        if peer.user == 0 { return PeerUser(name: "root", isAllowed: true) }
        let now = time(nil)
        if let finding = findings[peer.user], finding.isValidUntil > now { return finding.peerUser }
        // Bound the cache, or denied users could exhaust memory with one entry each.
        if findings.count >= 1024 { findings = [:] }
        let peerUser = look(at: peer)
        findings[peer.user] = (peerUser, now + 60)
        return peerUser
    }

    private func look(at peer: PeerCredentials) -> PeerUser {
        let account = Account(number: peer.user)
        let name = account?.name ?? String(peer.user)
        if peer.user == ownUser { return PeerUser(name: name, isAllowed: true) }
        let members = Account.groupNumber(named: group)
        guard let members, peer.group == members || account?.groups.contains(members) == true else {
            return PeerUser(name: name, isAllowed: false)
        }
        return PeerUser(name: name, isAllowed: true, subject: ACLSubject(restricted: name, groups: []))
    }

    /// Returns the identity to send to the resource manager, adding the user's groups if ACLs need them.
    package mutating func present(_ identity: ClientIdentity) -> ClientIdentity {
        guard needsGroups, let subject = identity.subject, !identity.hasGroups else { return identity }
        var identity = identity
        identity.subject = withGroups(subject)
        identity.hasGroups = true
        return identity
    }

    /// Checks whether the resource manager answered a request with `.groupsRequired`. If so, it returns `true`, and the
    /// caller must send the request again. From then on, `present(_:)` adds the user's groups to every identity.
    package mutating func learn(from response: ClientResponse, to identity: ClientIdentity) -> Bool {
        guard case .groupsRequired = response, !identity.hasGroups else { return false }
        needsGroups = true
        return true
    }

    /// Resets the cached ACL state, because ACLs may have been disabled.
    package mutating func configurationChanged() { needsGroups = false }

    private mutating func withGroups(_ subject: ACLSubject) -> ACLSubject {
        let now = time(nil)
        if let known = memberships[subject.user], known.isValidUntil > now {
            return ACLSubject(user: subject.user, groups: known.groups)
        }
        if memberships.count >= 1024 { memberships = [:] }
        let groups = Account(name: subject.user)?.memberships ?? []
        memberships[subject.user] = (groups, now + 5)
        return ACLSubject(user: subject.user, groups: groups)
    }
}
