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
