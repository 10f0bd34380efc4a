/// One value in the three versions of a merge.
struct Versions<Value> {
    /// The common ancestor of the other two.
    let base: Value
    /// The result of the change that is being repeated.
    let wanted: Value
    let present: Value

    var all: [Value] { [base, wanted, present] }

    func map<Other>(_ transform: (Value) -> Other) -> Versions<Other> {
        Versions<Other>(base: transform(base), wanted: transform(wanted), present: transform(present))
    }
}

extension Versions where Value: Equatable {
    /// Whether both sides have changed the value, in different ways.
    var isContested: Bool { wanted != base && present != base && wanted != present }
}

// MARK: - Lists without duplicates

extension Versions where Value: Collection, Value.Element: Hashable {
    private typealias Item = Value.Element

    /// The lists reduced to the items that all of them have.
    private var common: Versions<[Item]> {
        let items = Set(base).intersection(wanted).intersection(present)
        return map { $0.filter(items.contains) }
    }

    /// The items of both sides. The present order applies, unless only the wanted side has changed the order.
    var merged: [Value.Element] {
        let common = common
        let isReordered = common.wanted != common.base && common.present == common.base
        let (leading, other) = isReordered ? (wanted, present) : (present, wanted)
        let gaps = Self.gaps(in: other, between: Set(leading))
        return leading.flatMap { (gaps[$0] ?? []) + [$0] } + (gaps[nil] ?? [])
    }

    /// Whether `merged` has to guess the order, because both sides have put items in the same place, or one side has
    /// reordered a list that the other has also reordered or extended.
    var isAmbiguous: Bool {
        let common = common
        let shared = Set(wanted).intersection(present)
        let (wantedGaps, presentGaps) = (
            Self.gaps(in: wanted, between: shared), Self.gaps(in: present, between: shared)
        )
        if wantedGaps.keys.contains(where: { presentGaps[$0] != nil }) { return true }
        guard common.wanted != common.present else {
            return wanted.filter(shared.contains) != present.filter(shared.contains)
        }
        return common.isContested || (common.wanted == common.base ? wantedGaps : presentGaps).count > 0
    }

    /// Groups the items that are not `anchors` by the anchor that follows them, which is `nil` at the end.
    private static func gaps(in list: Value, between anchors: Set<Item>) -> [Item?: [Item]] {
        var gaps: [Item?: [Item]] = [:]
        var run: [Item] = []
        for item in list {
            if !anchors.contains(item) {
                run.append(item)
            } else if !run.isEmpty {
                (gaps[item], run) = (run, [])
            }
        }
        if !run.isEmpty { gaps[nil] = run }
        return gaps
    }
}
