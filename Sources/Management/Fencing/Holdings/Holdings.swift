internal import Basics

/// The record of what each node may still hold. Recovery, watchdog fencing, the locks, rejoining and the removal of a
/// node all ask this type, and it releases a node's work only on a ``Holding/Proof``. That a daemon is gone is no proof.
///
/// Every member keeps a copy and changes it in the agreed order. The copies are merged after each membership change.
///
/// - Source: docs/development/holdings.md.
package struct Holdings: Sendable, Equatable {
    private var records: [String: Holding] = [:]
    private var members: [FencingMember] = []

    package init() {}

    // MARK: - Questions

    /// Returns `nil` for a node that no member has ever heard of. Such a node may hold anything.
    package subscript(node: String) -> Holding? { records[node] }

    /// All records, sorted by node name.
    package var all: [Holding] { records.values.sorted { $0.node < $1.node } }

    /// The nodes that were fenced or confirmed to be down, and have not rejoined since.
    package var fenced: Set<String> { Set(records.values.lazy.filter(\.isFenced).map(\.node)) }

    package func mayHoldResources(_ node: String) -> Bool { records[node]?.mayHoldResources ?? true }

    package func mayHoldLocks(_ node: String) -> Bool { records[node]?.mayHoldLocks ?? true }

    /// Returns why the expiry of an absent node's watchdog would prove nothing, or `nil` if it would be proof.
    ///
    /// - Parameter hasWitness: With a witness, the nodes have verified each other's watchdogs themselves.
    package func objectionToWatchdog(of node: String, hasWitness: Bool) -> String? {
        guard let record = records[node] else { return nil }
        if !record.leftRunning.isEmpty {
            return "\(node) left \(resourceSummary(record.leftRunning)) running when its daemon stopped, "
                + "and its watchdog is disarmed"
        }
        if record.mayHaveWatchdog || hasWitness || !record.mayHoldResources { return nil }
        return "\(node) was running without watchdog_fencing, so no watchdog resets it"
    }

    /// The nodes that have disappeared without proof, sorted.
    var lost: [String] { all.filter { $0.state == .lost }.map(\.node) }

    /// Returns whether a daemon must not join, because another host may still be doing its node's work.
    ///
    /// - Parameter reported: The records of all members, so that all of them reach the same result.
    package static func isDuplicate(_ node: String, on host: HostIdentity, reported: [Holding]) -> Bool {
        guard let newest = reported.filter({ $0.node == node }).max(by: { $1.supersedes($0) }), let known = newest.host
        else { return false }
        return !newest.holdsNothing && !known.isSameHost(as: host)
    }

    // MARK: - Membership

    /// Takes over what other members know, where it is newer.
    package mutating func merge(_ reported: [Holding]) {
        for record in reported where records[record.node].map(record.supersedes) ?? true {
            records[record.node] = record
        }
    }

    /// Records the members of a new membership. Every other node that was a member is now lost.
    ///
    /// A member takes over the work of its predecessor. That is safe because a duplicate host never becomes a member,
    /// a reboot ends all work, and a restarted daemon ends the interrupted actions and probes the resources.
    package mutating func membersChanged(_ new: [FencingMember]) {
        members = new
        for record in records.values where record.state == .member && !new.contains(where: { $0.name == record.node }) {
            records[record.node]?.state = .lost
        }
        for member in new {
            var record = records[member.name] ?? Holding(member.name)
            if member.details.isDeparting, record.incarnation == member.incarnation, record.proof == .stopped {
                continue
            }
            if hasRebooted(member) { (record.leftRunning, record.deleted) = ([], []) }
            if record.holdsNothing { record.host = member.details.host }
            (record.incarnation, record.state, record.mayHoldLocks) = (member.incarnation, .member, true)
            record.announcesDeparture = true
            record.mayHaveWatchdog = member.details.hasWatchdog
            records[member.name] = record
        }
        invariant(records.values.count { $0.state == .member } <= new.count, "an absent node counts as a member")
    }

    /// Whether a node that is joining is known to have booted since its host was recorded.
    func hasRebooted(_ member: FencingMember) -> Bool {
        guard let known = records[member.name]?.host, let host = member.details.host else { return false }
        return known.boot != host.boot
    }

    /// Records that the members have quorum in the ring with this sequence number. Only from now on does a member's
    /// watchdog guard what its predecessor left running, and only from now on is its host the node's host.
    package mutating func quorumConfirmed(inRing ring: UInt64) {
        for member in members {
            guard var record = records[member.name], record.state == .member else { continue }
            (record.ring, record.host, record.leftRunning) = (max(record.ring, ring), member.details.host, [])
            records[member.name] = record
        }
    }

    /// Discards the records of the nodes that have been removed from the cluster.
    package mutating func forgetNodes(unless isKnown: (String) -> Bool) {
        records = records.filter { $0.value.state == .member || isKnown($0.key) }
    }

    // MARK: - Proofs

    /// Records that a daemon has stopped its actions, its lock holders and all resources except `leftRunning`.
    ///
    /// - Parameter unrecorded: The resources that may be running too, but have no operation history. The caller must
    ///   call `resourcesConfigured` next.
    package mutating func stopped(_ node: String, leftRunning: [String], unrecorded: [String]? = nil) {
        var record = records[node] ?? Holding(node)
        guard !record.isFenced else { return }
        (record.state, record.mayHoldLocks, record.leftRunning) = (.down(.stopped), false, leftRunning)
        if let unrecorded { record.deleted = unrecorded }
        records[node] = record
    }

    /// Counts a deleted resource as left running once it is configured again, because its node cannot probe it.
    package mutating func resourcesConfigured(_ isConfigured: (String) -> Bool) {
        for var record in records.values where record.proof == .stopped && !record.deleted.isEmpty {
            let returned = record.deleted.filter(isConfigured)
            record.leftRunning += returned.filter { !record.leftRunning.contains($0) }
            record.deleted.removeAll(where: returned.contains)
            records[record.node] = record
        }
    }

    /// Records that a node was fenced, or confirmed to be down.
    package mutating func release(_ node: String, by proof: Holding.Proof) {
        var record = records[node] ?? Holding(node)
        invariant(proof != .stopped, "a stop of \(node) was recorded without the resources that it left running")
        if proof == .watchdog, !record.leftRunning.isEmpty { return }
        record.state = max(record.state, .down(proof))
        record.mayHoldLocks = record.mayHoldLocks && proof == .storageFenced
        (record.leftRunning, record.deleted) = ([], [])
        invariant(!record.mayHoldResources, "\(node) may still hold resources after the proof \(proof)")
        records[node] = record
    }

    // MARK: - Knowledge from the CIB

    /// Takes over the stored note that a run of a daemon has left resources running, unless it is outdated.
    package mutating func recall(_ node: String, leftRunning: [String], incarnation: UInt64, ring: UInt64) {
        var record = records[node] ?? Holding(node)
        guard record.state != .member else { return }
        if record.incarnation == incarnation {
            if record.proof != nil || !record.leftRunning.isEmpty { return }
        } else {
            if record.ring >= ring { return }
            record = Holding(node, incarnation: incarnation)
        }
        (record.ring, record.leftRunning) = (max(record.ring, ring), leftRunning)
        records[node] = record
    }

    /// Records that a node which the members have not seen leave was still expected to be a member.
    package mutating func leftUncleanly(_ node: String) {
        guard let record = records[node], record.proof == nil, !record.announcesDeparture else { return }
        records[node]?.state = .lost
    }
}
