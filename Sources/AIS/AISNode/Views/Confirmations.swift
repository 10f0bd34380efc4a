import Basics

/// Tracks how much of the log all members of a view have, and decides when this member sends a confirmation.
///
/// If all members offer safe delivery, a confirmation also covers the next `lead` entries, as soon as the messaging layer
/// reports that they have reached every node. Most entries then need no message besides their own.
struct Confirmations: Sendable {
    /// The largest request that safe delivery confirms, in bytes. Together with `lead`, this limits how much can pile up
    /// at a member that is slow to read its messages.
    private static let sizeLimit = 32 << 10

    /// How many further entries a confirmation covers. Its sender must have reserved their fencing tokens. All members
    /// must use the same number, so changing it requires a new protocol version.
    let lead: UInt64
    private let member: GroupMember
    private var indices: [GroupMember: UInt64]
    /// The index up to which all members have sent confirmations.
    private var common: UInt64 = 0
    /// The index up to which the entries have reached every node.
    private var safe: UInt64 = 0
    /// The index of the last entry that safe delivery does not confirm.
    private var barrier: UInt64 = 0
    /// The index up to which this member must confirm without delay.
    private var due: UInt64 = 0

    init(of member: GroupMember, among members: [GroupMember] = [], usesSafeDelivery: Bool = false) {
        self.member = member
        indices = Dictionary(members.map { ($0, 0) }) { first, _ in first }
        lead = usesSafeDelivery ? 256 : 0
    }

    /// The index up to which entries may be applied.
    var limit: UInt64 { common < barrier ? common : max(common, min(safe, common &+ lead)) }

    /// Returns whether safe delivery confirms an entry. It never confirms one that changes the members or raises the
    /// fencing token by more than one.
    func acceptsSafeDelivery(of entry: LogEntry) -> Bool {
        switch entry.content {
        case .request, .sessionsEnded, .tick: lead > 0 && entry.content.size <= Self.sizeLimit
        case .leave, .configuration: false
        }
    }

    mutating func appended(_ entry: LogEntry, at index: UInt64) {
        if !acceptsSafeDelivery(of: entry) { (barrier, due) = (index, index) }
    }

    mutating func reachedAllNodes(upTo index: UInt64) { safe = index }

    /// Makes this member confirm the entries up to `index`, because their safe delivery may never be reported.
    mutating func requireConfirmation(upTo index: UInt64) { due = index }

    mutating func record(_ index: UInt64, from sender: GroupMember) {
        guard let known = indices[sender], known < index else { return }
        indices[sender] = index
        common = indices.values.min() ?? 0
    }

    /// Records that this member could confirm the entries up to `index`, and returns whether it does so now.
    mutating func confirm(upTo index: UInt64) -> Bool {
        guard let own = indices[member], own < index, own < due || index - own >= lead / 2 else { return false }
        record(index, from: member)
        return true
    }
}
