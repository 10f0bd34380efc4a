internal import Basics

/// Compares this node's `config_version` with those of the other nodes when it first joins them.
///
/// A node with an outdated file must not join, because it would use old vote or encryption settings. Only the first
/// join is checked, because running nodes briefly have different versions while a new file is being distributed.
///
/// - Source: `config_version` of corosync.conf(5); cmap.c.
struct ConfigurationVersions: Sendable {
    /// This node's `config_version`; 0 if the file has none, in which case the node is never considered outdated.
    var own: UInt64
    private(set) var highest: UInt64 = 0
    private var hasJoinedOtherNodes = false
    private var isAlone = true

    init(own: UInt64) { self.own = own }

    mutating func synchronizationBegan(members: [NodeID]) {
        highest = own
        isAlone = members.count < 2
    }

    mutating func delivered(_ version: UInt64, isOwn: Bool) {
        if !isOwn { highest = max(highest, version) }
    }

    /// Checks whether this node's configuration is outdated. Call this once all members of a new ring have announced
    /// their `config_version`.
    ///
    /// - Returns: false if this node must leave the cluster, because it is joining for the first time and another node
    ///   has a higher version.
    mutating func activate() -> Bool {
        if isAlone || hasJoinedOtherNodes { return true }
        hasJoinedOtherNodes = true
        return own == 0 || highest == own
    }
}
