package import APIMessages
internal import Accounts
package import CIB
internal import Glibc
internal import ResourceManager

/// The user and group of the process at the other end of a Unix socket: `struct ucred` of unix(7).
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
package struct Visitor: Sendable, Equatable {
    /// The user's number when it has no name.
    package var name: String
    /// Whether it may ask this node anything at all.
    package var isAllowed: Bool
    /// Whom access rules see, its groups not looked up yet; `nil` for those who may do everything.
    package var subject: AccessSubject?
}

/// Decides who may ask this node for something: root, the daemon's own user, and the members of one group.
///
/// Remembers what it found for a while, so that a slow account database cannot hold up the connections one by one.
package struct Rights {
    private let group: String
    private let ownUser = geteuid()
    /// `hacluster`, for whom connections are kept free.
    package let clusterUser = Account.clusterUser
    private var findings: [UInt32: (visitor: Visitor, isValidUntil: Int)] = [:]
    private var memberships: [String: (groups: [String], isValidUntil: Int)] = [:]
    /// Whether access rules are in force, as far as is known here: only they ask for the groups of users.
    private var needsGroups = false

    package init(group: String) { self.group = group }

    package mutating func check(_ peer: PeerCredentials) -> Visitor {
        if peer.user == 0 { return Visitor(name: "root", isAllowed: true) }
        let now = time(nil)
        if let finding = findings[peer.user], finding.isValidUntil > now { return finding.visitor }
        // Users who may not come in could otherwise fill the memory, one entry each.
        if findings.count >= 1024 { findings = [:] }
        let visitor = look(at: peer)
        findings[peer.user] = (visitor, now + 60)
        return visitor
    }

    private func look(at peer: PeerCredentials) -> Visitor {
        let account = Account(number: peer.user)
        let name = account?.name ?? String(peer.user)
        if peer.user == ownUser { return Visitor(name: name, isAllowed: true) }
        let members = Account.groupNumber(named: group)
        guard let members, peer.group == members || account?.groups.contains(members) == true else {
            return Visitor(name: name, isAllowed: false)
        }
        return Visitor(name: name, isAllowed: true, subject: AccessSubject(restricted: name, groups: []))
    }

    /// Who asks, as the resource manager wants to know it: with groups where access rules may ask for them.
    package mutating func present(_ identity: ClientIdentity) -> ClientIdentity {
        guard needsGroups, let subject = identity.subject, !identity.hasGroups else { return identity }
        var identity = identity
        identity.subject = withGroups(subject)
        identity.hasGroups = true
        return identity
    }

    /// Whether an answer means that the request is to be made again, since `present` has more to say of the client now.
    package mutating func learn(from response: ClientResponse, to identity: ClientIdentity) -> Bool {
        guard case .groupsWanted = response, !identity.hasGroups else { return false }
        needsGroups = true
        return true
    }

    /// Access rules may have gone.
    package mutating func configurationChanged() { needsGroups = false }

    private mutating func withGroups(_ subject: AccessSubject) -> AccessSubject {
        let now = time(nil)
        if let known = memberships[subject.user], known.isValidUntil > now {
            return AccessSubject(user: subject.user, groups: known.groups)
        }
        if memberships.count >= 1024 { memberships = [:] }
        let groups = Account(name: subject.user)?.memberships ?? []
        memberships[subject.user] = (groups, now + 5)
        return AccessSubject(user: subject.user, groups: groups)
    }
}
