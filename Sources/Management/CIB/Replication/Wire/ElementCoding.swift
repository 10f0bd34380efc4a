package import Basics
package import XMLTree

/// A flag in the encoded line number that marks an element with comments. Real line numbers never reach this bit.
private let commentMark: UInt32 = 1 << 31

extension ByteWriter {
    package mutating func write(_ element: XMLElement) {
        write(element.name)
        write(element.text)
        let hasComments = element.hasComments
        write(UInt32(clamping: element.line) | (hasComments ? commentMark : 0))
        write(UInt32(clamping: element.attributes.count))
        for attribute in element.attributes {
            write(attribute.name)
            write(attribute.value)
        }
        write(UInt32(clamping: element.children.count))
        for child in element.children { write(child) }
        if hasComments { writeComments(of: element) }
    }

    /// Writes each comment with its position among the element's child nodes.
    private mutating func writeComments(of element: XMLElement) {
        write(UInt32(clamping: element.comments.count))
        for (place, node) in element.nodes.enumerated() {
            guard case .comment(let text) = node else { continue }
            write(text)
            write(UInt32(clamping: place))
        }
    }
}

extension ByteReader {
    package mutating func readElement(depth: Int = 0) throws(DecodingFailure) -> XMLElement {
        guard depth < XMLLimits.depth else {
            throw failure("elements are nested more than \(XMLLimits.depth) levels deep")
        }
        let name = try readName()
        let text = try readText()
        let mark = try read(UInt32.self)
        let line = Int32(clamping: mark & ~commentMark)
        var attributes: [XMLElement.Attribute] = []
        let attributeCount = try readCount(eachAtLeast: 8)
        attributes.reserveCapacity(attributeCount)
        for _ in 0..<attributeCount {
            let name = try readName()
            attributes.append(XMLElement.Attribute(name, try readText()))
        }
        var children: [XMLElement] = []
        let childCount = try readCount(eachAtLeast: 20)
        children.reserveCapacity(childCount)
        for _ in 0..<childCount { children.append(try readElement(depth: depth + 1)) }
        var element = XMLElement(name: name, attributes: attributes, children: children, text: text, line: line)
        if mark & commentMark != 0 {
            // The positions are in ascending order, so one pass merges comments and children.
            var (nodes, rest) = ([XMLNode](), children[...])
            for _ in 0..<(try readCount(eachAtLeast: 8)) {
                let (comment, place) = (try readText(), Int(clamping: try read(UInt32.self)))
                while nodes.count < place, let child = rest.popFirst() { nodes.append(.element(child)) }
                nodes.append(.comment(comment))
            }
            element.nodes = nodes + rest.map(XMLNode.element)
        }
        return element
    }

    private mutating func readName() throws(DecodingFailure) -> String {
        let name = try readText()
        guard name.isXMLName else { throw failure("\"\(name)\" is not a valid XML name") }
        return name
    }
}
