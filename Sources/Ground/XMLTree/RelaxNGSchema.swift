internal import CLibXML2

/// A RELAX NG schema, ready to validate.
///
/// - Source: libxml2's implementation of RELAX NG 1.0 with the datatypes of XML Schema.
package struct RelaxNGSchema: Sendable {
    private let schema: ParsedSchema

    /// Parses a schema in RELAX NG's XML syntax.
    ///
    /// - Throws: `XMLFailure` `.malformed` if the text is not a valid schema.
    package init(parsing text: String) throws(XMLFailure) { schema = try ParsedSchema(text) }

    /// A schema violation and its location.
    package struct Violation: Sendable, Equatable {
        /// The path from the root to the offending element.
        package var path: XMLIndexPath
        /// The validation error. Its line number and ID are those of the offending element or, if that has none, of its
        /// nearest ancestor that does.
        package var failure: XMLFailure
    }

    /// Validates an XML document against the schema.
    ///
    /// - Returns: The most deeply nested violation, or `nil` if the XML is valid.
    /// - Complexity: At least linear in the size of the XML, because the tree is rebuilt in libxml2.
    /// - Throws: `XMLFailure` `.limitExceeded` if memory runs out.
    package func violation(in root: XMLElement) throws(XMLFailure) -> Violation? {
        try root.withDocument { (document) throws(XMLFailure) -> Violation? in
            guard let context = xmlRelaxNGNewValidCtxt(schema.pointer) else {
                throw XMLFailure(.limitExceeded, "not enough memory for schema validation")
            }
            defer { xmlRelaxNGFreeValidCtxt(context) }
            var errors = lockstep_xml_errors()
            let isValid = withUnsafeMutablePointer(to: &errors) { pointer in
                lockstep_relaxng_valid_collect(context, pointer)
                return xmlRelaxNGValidateDoc(context, document) == 0
            }
            return isValid ? nil : violation(errors, in: root)
        }
    }

    /// Builds a violation from libxml2's validation errors. libxml2 reports several errors for one violation; the error
    /// on the most deeply nested element is used, because it is closest to the cause.
    private func violation(_ errors: lockstep_xml_errors, in root: XMLElement) -> Violation {
        var deepest: (path: XMLIndexPath, message: String)?
        withUnsafePointer(to: errors) { pointer in
            for index in 0..<errors.count {
                let path = lockstep_xml_error_node(pointer, index).map(indexPath(ofElementAround:)) ?? []
                if let deepest, deepest.path.count >= path.count { continue }
                deepest = (path, String(cString: lockstep_xml_error_message(pointer, index)))
            }
        }
        guard let deepest else {
            return Violation(
                path: [], failure: XMLFailure(.invalid, "the XML does not conform to the schema", line: Int(root.line)))
        }
        var failure = XMLFailure(.invalid, deepest.message, line: 0)
        while failure.message.last?.isWhitespace == true { failure.message.removeLast() }
        var element = root
        for index in [nil] + deepest.path.map(Optional.some) {
            if let index {
                guard element.children.indices.contains(index) else { break }
                element = element.children[index]
            }
            if element.line > 0 { failure.line = Int(element.line) }
            failure.elementID = element.id ?? failure.elementID
        }
        return Violation(path: deepest.path, failure: failure)
    }
}

/// Returns the path of the node if it is an element, and otherwise the path of its parent element.
private func indexPath(ofElementAround node: xmlNodePtr) -> XMLIndexPath {
    if node.pointee.type == XML_ELEMENT_NODE { return indexPath(of: node) }
    guard let parent = node.pointee.parent, parent.pointee.type == XML_ELEMENT_NODE else { return [] }
    return indexPath(of: parent)
}

/// Owns a schema that libxml2 has parsed.
///
/// `@unchecked Sendable`: the schema is read-only after `init`, and each validation has its own context.
private final class ParsedSchema: @unchecked Sendable {
    let pointer: xmlRelaxNGPtr

    init(_ text: String) throws(XMLFailure) {
        xmlInitParser()
        let bytes = Array(text.utf8)
        var errors = lockstep_xml_errors()
        let parsed: xmlRelaxNGPtr? = bytes.withUnsafeBytes { buffer in
            guard let start = buffer.bindMemory(to: CChar.self).baseAddress, let count = Int32(exactly: buffer.count),
                let context = xmlRelaxNGNewMemParserCtxt(start, count)
            else { return nil }
            defer { xmlRelaxNGFreeParserCtxt(context) }
            return withUnsafeMutablePointer(to: &errors) { pointer in
                lockstep_relaxng_parser_collect(context, pointer)
                return xmlRelaxNGParse(context)
            }
        }
        guard let parsed else {
            let message = withUnsafePointer(to: errors) { String(cString: lockstep_xml_error_message($0, 0)) }
            throw XMLFailure(.malformed, "not a RELAX NG schema: \(message)")
        }
        pointer = parsed
    }

    deinit { xmlRelaxNGFree(pointer) }
}

private func indexPath(of node: xmlNodePtr) -> XMLIndexPath {
    var path: XMLIndexPath = []
    var current = node
    while let parent = current.pointee.parent, parent.pointee.type == XML_ELEMENT_NODE {
        var index = 0
        var sibling = current.pointee.prev
        while let element = sibling {
            if element.pointee.type == XML_ELEMENT_NODE { index += 1 }
            sibling = element.pointee.prev
        }
        path.append(index)
        current = parent
    }
    return path.reversed()
}
