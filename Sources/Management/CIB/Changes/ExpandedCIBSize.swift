internal import CIBReading
internal import XMLTree

/// Measures the size and depth that a CIB has once every `id-ref` is replaced by the element that it refers to.
///
/// Components that read the CIB expand references in this way. Without a limit, a few nested references could make a
/// small CIB expand without bound on every node.
struct ExpandedCIBSize {
    private struct Extent {
        var bytes: Int
        /// The number of element levels, including the element itself.
        var height = 1
    }

    private let root: XMLElement
    private let expandsReferences: Bool
    /// The elements by ID, collected when the first reference is found.
    private var definitions: [String: XMLElement]?
    private var extents: [String: Extent] = [:]

    /// Checks the size and depth of a CIB after a client's edits. A CIB that already exceeded the limits is allowed to
    /// shrink.
    ///
    /// - Parameters:
    ///   - root: The CIB after the edits.
    ///   - before: The CIB before the edits.
    /// - Complexity: Linear in the size of the CIB without its operation history.
    /// - Throws: `.malformed`, naming the limit that is exceeded.
    static func check(_ root: XMLElement, madeFrom before: XMLElement) throws(CIBFailure) {
        do { _ = try size(of: root) } catch {
            guard (try? size(of: before)) == nil, let old = try? size(of: before, expanding: false),
                let new = try? size(of: root, expanding: false), new < old
            else { throw error }
        }
    }

    /// Returns the approximate size of a CIB in bytes, without its operation history.
    ///
    /// - Parameter expanding: Pass `false` to measure without expanding references or enforcing limits.
    static func size(of root: XMLElement, expanding: Bool = true) throws(CIBFailure) -> Int {
        var measure = ExpandedCIBSize(root: root, expandsReferences: expanding)
        return try measure.extent(of: root, ancestors: 0).bytes
    }

    private init(root: XMLElement, expandsReferences: Bool) {
        self.root = root
        self.expandsReferences = expandsReferences
    }

    private mutating func extent(of element: XMLElement, ancestors: Int) throws(CIBFailure) -> Extent {
        guard ancestors < CIBLimits.depth || !expandsReferences else { throw tooDeep }
        let margin = 2 * ancestors + 8
        var result = Extent(bytes: 2 * (element.name.utf8.count + margin) + element.text.utf8.count)
        for attribute in element.attributes {
            result.bytes += attribute.name.utf8.count + attribute.value.utf8.count + 4
        }
        for comment in element.commentsBefore { result.bytes += comment.utf8.count + margin }
        for comment in element.commentsAtEnd { result.bytes += comment.utf8.count + margin }
        if expandsReferences, let id = element["id-ref"],
            let definition = try extent(ofID: id, ancestors: ancestors + 1)
        {
            result = Extent(bytes: result.bytes + definition.bytes, height: definition.height + 1)
        }
        // The history is in `/cib/status/node_state/lrm`, where clients cannot add anything.
        let holdsHistory = ancestors == 2 && element.isKind(.node)
        for child in element.children where !holdsHistory || !child.isKind(.history) {
            let inner = try extent(of: child, ancestors: ancestors + 1)
            result = Extent(bytes: result.bytes + inner.bytes, height: max(result.height, inner.height + 1))
        }
        guard result.bytes <= CIBLimits.size || !expandsReferences else {
            throw CIBFailure(
                .malformed, "the CIB would exceed its size limit of \(CIBLimits.size) bytes, with every id-ref expanded"
            )
        }
        return result
    }

    private mutating func extent(ofID id: String, ancestors: Int) throws(CIBFailure) -> Extent? {
        if definitions == nil {
            var found: [String: XMLElement] = [:]
            for section in root.children where section.name != "status" {
                section.forEachDescendant { if let id = $0.id, found[id] == nil { found[id] = $0 } }
            }
            definitions = found
        }
        guard let definition = definitions?[id] else { return nil }
        if extents[id] == nil {
            let measured = try extent(of: definition, ancestors: ancestors)
            extents[id] = measured
        }
        guard ancestors + (extents[id]?.height ?? 0) <= CIBLimits.depth else { throw tooDeep }
        return extents[id]
    }

    private var tooDeep: CIBFailure {
        guard definitions != nil else { return CIBLimits.tooDeep }
        return CIBFailure(
            .malformed,
            CIBLimits.tooDeep.message + ", with every id-ref expanded; check for an id-ref that refers to itself")
    }
}
