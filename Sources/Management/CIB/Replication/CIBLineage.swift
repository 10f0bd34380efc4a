/// The number of the last primary membership that shared a copy of the CIB.
///
/// A change acknowledged in a primary membership must not be lost to another partition whose copy merely has a higher
/// version. The members of a primary membership therefore reserve ("draw") a number higher than any they know, and
/// adopt it once all of them have it on disk. Consecutive primary memberships always share a node (see
/// `PrimaryMembership`), which has the earlier number on disk. So the copy with the higher number contains every change
/// acknowledged before it, and CIB versions are compared only between copies with equal numbers.
package struct CIBLineage: Hashable, Sendable, Comparable {
    /// The lineage number of this copy, or 0 if no primary membership has shared it.
    package var number: UInt64
    /// The highest number that this node knows was reserved, whether or not it was adopted. It is at least `number`.
    package private(set) var drawn: UInt64
    /// Whether this node has taken part in reserving a number since its disk was initialized. If not, it only learned
    /// the numbers from others, and may have forgotten taking part in reserving a higher one.
    package private(set) var isRemembered: Bool

    /// - Parameter isRemembered: Ignored if no number was ever reserved.
    package init(_ number: UInt64, drawn: UInt64 = 0, isRemembered: Bool = true) {
        self.number = number
        self.drawn = max(number, drawn)
        self.isRemembered = isRemembered && self.drawn > 0
    }

    /// The lineage of a copy that no primary membership has shared. It is lower than all others.
    package static let none = CIBLineage(0)

    /// Orders by `number`. If the numbers are equal, the copy whose members were about to adopt a new one is higher.
    package static func < (left: CIBLineage, right: CIBLineage) -> Bool {
        (left.number, left.drawn) < (right.number, right.drawn)
    }

    /// The lineage after the copy itself is lost. The reserved number is kept so that it is never used again.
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
