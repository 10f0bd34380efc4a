/// A typed index into a `Table`, which cannot be confused with an index into another table.
struct Index<Element>: Hashable, Comparable, Sendable {
    let position: Int32

    init(_ position: Int) { self.position = Int32(truncatingIfNeeded: position) }

    var int: Int { Int(position) }

    static func < (left: Index, right: Index) -> Bool { left.position < right.position }
}

/// An array with its own index type.
struct Table<Element> {
    private(set) var elements: [Element] = []

    var count: Int { elements.count }
    var indices: [Index<Element>] { elements.indices.map { Index($0) } }

    subscript(index: Index<Element>) -> Element {
        _read { yield elements[index.int] }
        _modify { yield &elements[index.int] }
    }

    mutating func append(_ element: Element) -> Index<Element> {
        elements.append(element)
        return Index(elements.count - 1)
    }

    mutating func reserveCapacity(_ count: Int) { elements.reserveCapacity(count) }
}

extension Table: Sendable where Element: Sendable {}

extension Array {
    /// Returns the elements sorted by a stable merge sort. `compare` returns a negative number if its first argument
    /// sorts first, 0 for a tie, and a positive number otherwise.
    ///
    /// The comparison of clone instances is not always a strict ordering. This algorithm gives a deterministic result
    /// even then, because it always splits in the middle and prefers the left half on ties.
    func mergeSorted(by compare: (Element, Element) -> Int) -> [Element] {
        guard count > 1 else { return self }
        let left = Array(self[..<(count / 2)]).mergeSorted(by: compare)
        let right = Array(self[(count / 2)...]).mergeSorted(by: compare)
        var result: [Element] = []
        result.reserveCapacity(count)
        var (l, r) = (0, 0)
        while l < left.count && r < right.count {
            if compare(left[l], right[r]) <= 0 {
                result.append(left[l])
                l += 1
            } else {
                result.append(right[r])
                r += 1
            }
        }
        result.append(contentsOf: left[l...])
        result.append(contentsOf: right[r...])
        return result
    }
}
