package import XMLTree

/// A cache of the positions of elements among their siblings. It avoids a linear search through thousands of
/// `lrm_resource` elements for every status update.
///
/// The cache stays valid while elements are edited in place or appended, and `CIBDocument` clears it on any other edit.
/// A lookup returns the same result as a linear search, so the nodes' CIBs stay equal whatever their caches contain.
struct SiblingIndex: Sendable, Equatable {
    /// The minimum number of siblings for which the cache is used. With fewer, a linear search is faster.
    private static let minimumCount = 16

    /// The cached positions of one element's children.
    private struct Siblings {
        /// For each element name and ID, the index of the first child that has them.
        var places: [ElementKey: Int] = [:]
        /// The number of children that have been indexed. Any further children were appended since.
        var count = 0
    }

    /// The indexed children, by the path of their parent.
    private var known: [XMLIndexPath: Siblings] = [:]

    /// Always true, because the cache must not affect whether two CIBs are equal.
    static func == (left: Self, right: Self) -> Bool { true }

    /// Returns the index of the first child that has the name and ID in `key`, and updates the cache.
    mutating func first(_ key: ElementKey, among children: [XMLElement], of parent: XMLIndexPath) -> Int? {
        if children.count < Self.minimumCount { return children.firstIndex(where: key.matches) }
        if known[parent]?.count != children.count { learn(children, of: parent) }
        return known[parent]?.places[key]
    }

    /// Returns the index of the first child that has the name and ID in `key`, without updating the cache. Children
    /// that are not indexed yet are searched linearly.
    func peek(_ key: ElementKey, among children: [XMLElement], of parent: XMLIndexPath) -> Int? {
        guard children.count >= Self.minimumCount, let siblings = known[parent] else {
            return children.firstIndex(where: key.matches)
        }
        return siblings.places[key] ?? children.dropFirst(siblings.count).firstIndex(where: key.matches)
    }

    private mutating func learn(_ children: [XMLElement], of parent: XMLIndexPath) {
        var siblings = known.removeValue(forKey: parent) ?? Siblings()
        for place in siblings.count..<max(siblings.count, children.count) {
            let key = ElementKey(children[place])
            if siblings.places[key] == nil { siblings.places[key] = place }
        }
        siblings.count = children.count
        known[parent] = siblings
    }

    /// Invalidates the cache for an element and its descendants after one of its children was removed.
    mutating func forget(below parent: some Sequence<Int>) {
        for way in Array(known.keys) where way.starts(with: parent) { known[way] = nil }
    }
}

extension CIBDocument {
    /// Returns the element at a path from the root. Each step selects the first child with that name and, if given,
    /// that ID. Cached positions are used where available.
    package func element(along steps: [(name: String, id: String?)]) -> XMLElement? {
        var (element, path) = (root, XMLIndexPath())
        for (name, id) in steps {
            let place =
                if let id { places.peek(ElementKey(name: name, id: id), among: element.children, of: path) } else {
                    element.childIndex(name)
                }
            guard let place else { return nil }
            element = element.children[place]
            path.append(place)
        }
        return element
    }
}
