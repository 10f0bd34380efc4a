/// A generation number that decides which copy of the CIB wins when network partitions merge.
///
/// The CIB version alone cannot decide this: any partition can raise it, so an acknowledged change could be lost. The
/// lineage number can be raised only by a primary membership, which is the one partition that may act for the cluster
/// (see `PrimaryMembership`). This takes two steps:
///
/// 1. The members reserve a number that is higher than every number any of them has seen, and write it to disk.
/// 2. Once all members have written the reservation, they adopt the number for their copy of the CIB.
///
/// Consecutive primary memberships always share a node, and that node has the earlier number on disk. The copy with the
/// higher number therefore contains every change that was acknowledged earlier. CIB versions are compared only between
/// copies with equal lineage numbers.
package struct CIBLineage: Hashable, Sendable, Comparable {
    /// The generation number of this copy of the CIB. When partitions merge, the copy with the higher number wins. It
    /// is 0 if the copy has never belonged to a primary partition (see `PrimaryMembership`).
    package var number: UInt64
    /// The highest generation number that any partition has reserved for its CIB, as far as this node knows. A number
    /// is reserved first and adopted later, so this is at least `number`.
    package private(set) var reserved: UInt64
    /// Whether this node has itself taken part in reserving a generation number, according to its disk.
    ///
    /// This is false for a node with a new disk, which has only learned the numbers from other nodes. Before it lost
    /// its disk, it may have helped to reserve a higher number.
    package private(set) var isRemembered: Bool

    /// Creates a lineage from its adopted and its reserved generation number. `reserved` is raised to at least
    /// `number`. If both are 0, `isRemembered` is ignored.
    package init(_ number: UInt64, reserved: UInt64 = 0, isRemembered: Bool = true) {
        self.number = number
        self.reserved = max(number, reserved)
        self.isRemembered = isRemembered && self.reserved > 0
    }

    /// The lineage of a CIB that has never belonged to a primary partition, as in a new cluster. It is lower than all
    /// others.
    package static let none = CIBLineage(0)

    /// Compares the adopted generation numbers (`number`) and, if they are equal, the reserved ones.
    package static func < (left: CIBLineage, right: CIBLineage) -> Bool {
        (left.number, left.reserved) < (right.number, right.reserved)
    }

    /// The lineage to use when this node has lost its copy of the CIB. `number` becomes 0. `reserved` is kept, so that
    /// the same generation number is never reserved twice.
    package var withoutCopy: CIBLineage { CIBLineage(0, reserved: reserved, isRemembered: isRemembered) }

    /// Records that this node took part in reserving `number` as the CIB's next generation number.
    mutating func reserve(_ number: UInt64) {
        reserved = number
        isRemembered = true
    }
}

extension CIBLineage: LosslessStringConvertible {
    private static let learnedSuffix = "heard"

    /// The text stored in `cib.lineage`: the adopted and the reserved number, such as `4.5`. The suffix `.heard` is
    /// added if this node only learned the numbers from other nodes (`isRemembered` is false).
    package var description: String {
        "\(number).\(reserved)\(isRemembered || reserved == 0 ? "" : ".\(Self.learnedSuffix)")"
    }

    /// Parses `NUMBER`, `NUMBER.RESERVED` or `NUMBER.RESERVED.heard`, as written by `description`. Returns `nil` for
    /// any other text.
    package init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard let number = UInt64(parts[0]), parts.count <= 3 else { return nil }
        guard let reserved = parts.count > 1 ? UInt64(parts[1]) : 0 else { return nil }
        if parts.count == 3, parts[2] != Self.learnedSuffix { return nil }
        self.init(number, reserved: reserved, isRemembered: parts.count < 3)
    }
}
