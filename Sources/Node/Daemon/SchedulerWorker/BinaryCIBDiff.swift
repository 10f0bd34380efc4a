internal import Basics
internal import CIB
internal import XMLTree

// A binary diff of an XML document against a version that the receiver already has. A `CIBPatch` identifies elements by
// name, so that people and other replicas can use it. This format identifies children by position: it applies only to
// that one version, and reproduces the new version exactly.

/// How an element is encoded.
private enum ElementEncoding: UInt8 {
    /// The element is unchanged from the earlier version.
    case same
    /// The element has changed. The diff contains the element without its children. Then, for each child, it contains
    /// the child's index in the earlier version of the element, followed by the diff for that child.
    case changed
    /// The element is new, and is written with all its descendants.
    case new
}

/// The index that is written for a child that has no earlier version.
private let nowhere = UInt32.max

extension ByteWriter {
    /// Writes the diff that ``ByteReader/readElement(after:depth:)`` needs to turn `earlier` into `element`.
    ///
    /// Subtrees that still share storage are skipped, so the cost depends on the number of changed elements and their
    /// siblings.
    mutating func write(_ element: XMLElement, after earlier: XMLElement?) {
        if let earlier, element.isUntouchedCopy(of: earlier) { return write(ElementEncoding.same.rawValue) }
        write((earlier == nil ? ElementEncoding.new : .changed).rawValue)
        writeList(element.commentsBefore) { writer, comment in writer.write(comment) }
        guard let earlier else { return write(element) }
        var shell = element
        shell.children = []
        write(shell)
        var places = ChildMatcher(earlier.children)
        writeList(element.children) { writer, child in
            let place = places.find(child)
            writer.write(place.map { UInt32(clamping: $0) } ?? nowhere)
            writer.write(child, after: place.map { earlier.children[$0] })
        }
    }
}

extension ByteReader {
    /// Reads a diff and returns the result of applying it to `earlier`, which is `nil` if there is no earlier version.
    ///
    /// - Throws: if the data is truncated or refers to children that `earlier` does not have.
    mutating func readElement(after earlier: XMLElement?, depth: Int = 0) throws(DecodingFailure) -> XMLElement {
        guard let telling = ElementEncoding(rawValue: try read()), telling == .new || earlier != nil else {
            throw failure("the diff does not apply to this CIB")
        }
        if telling == .same, let earlier { return earlier }
        let comments = try readList { (reader) throws(DecodingFailure) in try reader.readText() }
        var element = try readElement(depth: depth)
        element.commentsBefore = comments
        guard telling == .changed, let earlier else { return element }
        element.children = try readList { (reader) throws(DecodingFailure) in
            let place = Int(try reader.read(UInt32.self))
            let child = earlier.children.indices.contains(place) ? earlier.children[place] : nil
            return try reader.readElement(after: child, depth: depth + 1)
        }
        return element
    }
}

extension XMLElement {
    /// Returns whether this element is an unmodified copy of `other` that still shares its storage. `==` alone is not
    /// enough: it treats the two Unicode forms of "é" as equal, although an agent would see them as different paths.
    fileprivate func isUntouchedCopy(of other: XMLElement) -> Bool {
        attributes.sharesStorage(with: other.attributes) && children.sharesStorage(with: other.children)
            && self == other
    }
}

extension Array {
    fileprivate func sharesStorage(with other: Self) -> Bool {
        if isEmpty { return other.isEmpty }
        return withUnsafeBufferPointer { own in other.withUnsafeBufferPointer { own.baseAddress == $0.baseAddress } }
    }
}

/// Matches each child of a changed element with its likely counterpart in the earlier version of that element. A wrong
/// match only makes the diff larger.
private struct ChildMatcher {
    private let children: [XMLElement]
    private var next = 0
    /// The position of each child in the earlier version, keyed by the child's ID, or by its element name if it has no
    /// ID. The dictionary is built only when a child is not at its expected position.
    private var byID: [String: Int]?

    init(_ children: [XMLElement]) { self.children = children }

    mutating func find(_ child: XMLElement) -> Int? {
        let isInTurn = next < children.count && children[next].name == child.name && children[next].id == child.id
        guard let place = isInTurn ? next : search(child) else { return nil }
        next = place + 1
        return place
    }

    private mutating func search(_ child: XMLElement) -> Int? {
        let known = byID ?? Dictionary(children.enumerated().map { ($1.id ?? $1.name, $0) }) { first, _ in first }
        byID = known
        return known[child.id ?? child.name]
    }
}
