package import XMLTree

/// Where elements are among many siblings, so that nobody searches thousands of resources' histories for one.
///
/// Holds while elements are edited where they are, or added behind their siblings; `CIBDocument` forgets it at every other edit. It
/// tells what a search from the first sibling on would find: so copies of the document stay equal, whatever each knows of its own.
struct SiblingPlaces: Sendable, Equatable {
    /// Fewer are searched faster than they are looked up.
    private static let leastCount = 16

    /// The children of one element.
    private struct Siblings {
        /// Of each key the first place.
        var places: [ElementKey: Int] = [:]
        /// How many children are known: those behind were added since.
        var count = 0
    }

    /// By the way to the element that they are in.
    private var known: [XMLIndexPath: Siblings] = [:]

    /// Always true: documents are the same whatever each knows of its places.
    static func == (left: Self, right: Self) -> Bool { true }

    /// The first of an element's children with a key.
    mutating func first(_ key: ElementKey, among children: [XMLElement], of parent: XMLIndexPath) -> Int? {
        if children.count < Self.leastCount { return children.firstIndex(where: key.matches) }
        if known[parent]?.count != children.count { learn(children, of: parent) }
        return known[parent]?.places[key]
    }

    /// The same for who only reads: what is not known yet is searched.
    func peek(_ key: ElementKey, among children: [XMLElement], of parent: XMLIndexPath) -> Int? {
        guard children.count >= Self.leastCount, let siblings = known[parent] else {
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

    /// A child of this element was taken out: where its siblings are, and what is in them, is not known any more.
    mutating func forget(below parent: some Sequence<Int>) {
        for way in Array(known.keys) where way.starts(with: parent) { known[way] = nil }
    }
}

extension CIBDocument {
    /// The element at the end of a way down from the root: at each step the first child of that name, and of that id where one is
    /// given. Siblings are not searched where edits have found their places.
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
