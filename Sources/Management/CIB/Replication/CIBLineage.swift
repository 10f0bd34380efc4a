/// A generation number that decides which copy of the CIB wins when partitions merge.
///
/// The CIB version alone cannot decide this, because any partition can raise it, and an acknowledged change could then
/// be lost. So each primary membership (the only one that can act for the cluster; see `PrimaryMembership`) reserves a
/// number higher than any that its members know. They adopt it once all of them have it on disk.
///
/// Consecutive primary memberships always share a node, which has the earlier number on disk. The copy with the higher
/// number therefore contains every change acknowledged earlier. CIB versions are compared only between copies with
/// equal numbers.
package struct CIBLineage: Hashable, Sendable, Comparable {
    /// The lineage number of this copy of the CIB, or 0 if it has never belonged to a primary membership.
    package var number: UInt64
    /// The highest lineage number that this node knows to have been reserved, whether or not it was adopted. It is at
    /// least `number`.
    package private(set) var drawn: UInt64
    /// Whether this node's disk records that the node took part in reserving a lineage number. A node with a new disk
    /// has only learned the numbers from others, and may once have helped to reserve a higher one.
    package private(set) var isRemembered: Bool

    /// Creates a lineage. `drawn` is raised to at least `number`, and `isRemembered` is ignored if both are 0.
    package init(_ number: UInt64, drawn: UInt64 = 0, isRemembered: Bool = true) {
        self.number = number
        self.drawn = max(number, drawn)
        self.isRemembered = isRemembered && self.drawn > 0
    }

    /// The lineage of a copy that no primary membership has shared. It is lower than all others.
    package static let none = CIBLineage(0)

    /// Orders by the adopted number, and then by the reserved number.
    package static func < (left: CIBLineage, right: CIBLineage) -> Bool {
        (left.number, left.drawn) < (right.number, right.drawn)
    }

    /// The lineage to use when this node's copy of the CIB is lost: `number` is 0, but the reserved number is kept so
    /// that it is never used again.
    package var withoutCopy: CIBLineage { CIBLineage(0, drawn: drawn, isRemembered: isRemembered) }

    /// Records that this node took part in reserving a number.
    mutating func draw(_ number: UInt64) {
        drawn = number
        isRemembered = true
    }
}

extension CIBLineage: LosslessStringConvertible {
    private static let hearsay = "heard"

    /// The stored format: `NUMBER.DRAWN`, followed by `.heard` if this node did not take part in reserving the number.
    package var description: String { "\(number).\(drawn)\(isRemembered || drawn == 0 ? "" : ".\(Self.hearsay)")" }

    /// Parses `NUMBER`, `NUMBER.DRAWN` or `NUMBER.DRAWN.heard`. Returns `nil` for any other text.
    package init?(_ text: String) {
        let parts = text.split(separator: ".", omittingEmptySubsequences: false)
        guard let number = UInt64(parts[0]), parts.count <= 3 else { return nil }
        guard let drawn = parts.count > 1 ? UInt64(parts[1]) : 0 else { return nil }
        if parts.count == 3, parts[2] != Self.hearsay { return nil }
        self.init(number, drawn: drawn, isRemembered: parts.count < 3)
    }
}
