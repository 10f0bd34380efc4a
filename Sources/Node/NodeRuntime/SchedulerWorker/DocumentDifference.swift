internal import CIB
internal import ClusterTypes
internal import XMLTree

// A document, told to somebody who has an earlier state of it. Unlike a `CIBPatch`, which names elements so that people and other
// copies can use it, this counts children by their places: it fits that one state only, and gives the document exactly.

/// How an element is told.
private enum Telling: UInt8 {
    /// As the earlier one.
    case same
    /// Itself without children, then each child: its place in the earlier element, and how it is told.
    case changed
    /// With all that is in it.
    case new
}

/// The place of a child that was not there before.
private let nowhere = UInt32.max

extension ByteWriter {
    /// Writes what ``ByteReader/readElement(after:depth:)`` needs to make `element` of `earlier`.
    ///
    /// What the two still share in memory is not looked into, so the work follows the number of changed elements and their siblings.
    mutating func write(_ element: XMLElement, after earlier: XMLElement?) {
        if let earlier, element.isUntouchedCopy(of: earlier) { return write(Telling.same.rawValue) }
        write((earlier == nil ? Telling.new : .changed).rawValue)
        writeList(element.commentsBefore) { writer, comment in writer.write(comment) }
        guard let earlier else { return write(element) }
        var shell = element
        shell.children = []
        write(shell)
        var places = EarlierPlaces(earlier.children)
        writeList(element.children) { writer, child in
            let place = places.find(child)
            writer.write(place.map { UInt32(clamping: $0) } ?? nowhere)
            writer.write(child, after: place.map { earlier.children[$0] })
        }
    }
}

extension ByteReader {
    /// - Throws: when the bytes are cut short, or speak of children that `earlier` has not.
    mutating func readElement(after earlier: XMLElement?, depth: Int = 0) throws(DecodingFailure) -> XMLElement {
        guard let telling = Telling(rawValue: try read()), telling == .new || earlier != nil else {
            throw failure("the changes are not those of this document")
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
    /// Stricter than `==`, for which two spellings of "é" are the same, while they are two paths to an agent.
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

/// Finds for each child in turn the earlier one that it most likely is. A wrong guess costs bytes, no more.
private struct EarlierPlaces {
    private let children: [XMLElement]
    private var next = 0
    /// Made when the first child is out of turn.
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
