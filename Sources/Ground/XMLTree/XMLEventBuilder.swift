internal import Basics
internal import CLibXML2

/// Builds elements from libxml2's SAX events, which avoids building, converting and freeing a libxml2 tree.
///
/// The result matches libxml2's own tree: white space between markup is dropped, element names lose a declared prefix,
/// and attribute names keep theirs.
struct XMLEventBuilder {
    /// The root element; `nil` until its end tag has been read.
    var root: XMLElement? { elements.root }
    private(set) var failure: XMLFailure?
    /// libxml2's first fatal error. The later ones follow from it, and may take parts of a value for names.
    private(set) var syntaxError: XMLFailure?

    private var elements = OpenElements()
    private var names = XMLNameCache()
    private var values = XMLValueCache()
    private let ignoresEmptyDoctype: Bool

    /// Creates a builder.
    ///
    /// - Parameter ignoresEmptyDoctype: whether a DOCTYPE without declarations is ignored rather than rejected.
    init(ignoresEmptyDoctype: Bool) { self.ignoresEmptyDoctype = ignoresEmptyDoctype }

    /// Routes a parser's events to a builder, whose address must stay valid until parsing ends.
    static func attach(_ builder: UnsafeMutablePointer<XMLEventBuilder>, to context: xmlParserCtxtPtr) {
        context.pointee._private = UnsafeMutableRawPointer(builder)
        guard let handler = context.pointee.sax else { return }
        handler.pointee.startElementNs = { context, name, prefix, space, _, _, count, _, attributes in
            guard let name else { return }
            target(context)?.pointee.begin(Name(name, prefix, space), attributes, Int(count), context)
        }
        handler.pointee.endElementNs = { context, _, _, _ in target(context)?.pointee.elements.end() }
        handler.pointee.characters = { context, bytes, count in target(context)?.pointee.add(bytes, Int(count)) }
        handler.pointee.ignorableWhitespace = handler.pointee.characters
        handler.pointee.cdataBlock = handler.pointee.characters
        handler.pointee.comment = { context, text in
            target(context)?.pointee.elements.addComment(text.map { String(cString: $0) } ?? "")
        }
        handler.pointee.processingInstruction = { context, _, _ in target(context)?.pointee.elements.endText() }
        handler.pointee.reference = { context, _ in target(context)?.pointee.elements.endText() }
        handler.pointee.internalSubset = { context, _, _, _ in target(context)?.pointee.handleDoctype(context) }
        handler.pointee.externalSubset = nil
        handler.pointee.serror = { context, error in
            guard let error = error?.pointee, error.level == XML_ERR_FATAL, let builder = target(context),
                builder.pointee.syntaxError == nil
            else { return }
            builder.pointee.syntaxError = XMLFailure(.malformed, message(of: error), line: Int(error.line))
        }
    }

    private struct Name {
        var local: UnsafePointer<xmlChar>
        var prefix: UnsafePointer<xmlChar>?
        var isDeclared: Bool

        init(_ local: UnsafePointer<xmlChar>, _ prefix: UnsafePointer<xmlChar>?, _ space: UnsafePointer<xmlChar>?) {
            self.local = local
            self.prefix = prefix
            isDeclared = space != nil
        }
    }

    // MARK: - Events

    private mutating func begin(
        _ name: Name, _ attributes: UnsafeMutablePointer<UnsafePointer<xmlChar>?>?, _ count: Int,
        _ context: UnsafeMutableRawPointer?
    ) {
        elements.endText()
        let line = lineNumber(context)
        guard elements.depth < XMLLimits.depth else {
            failure = failure ?? .tooDeep(line: Int(line))
            stop(context)
            return
        }
        var element = XMLElement(
            name: name.isDeclared ? names.text(name.local) : qualified(name), attributes: [], children: [], text: "",
            line: line)
        element.attributes.reserveCapacity(count)
        if let attributes {
            // Each attribute has five pointers: local name, prefix, namespace, start of the value and end of the value.
            for position in stride(from: 0, to: count * 5, by: 5) {
                guard let local = attributes[position], let start = attributes[position + 3],
                    let stop = attributes[position + 4]
                else { continue }
                let name = qualified(Name(local, attributes[position + 1], nil))
                let bytes = UnsafeBufferPointer(start: start, count: max(0, stop - start))
                element.attributes.append(XMLElement.Attribute(name, values.text(bytes)))
            }
        }
        elements.begin(element)
    }

    /// Handles a DOCTYPE after the parser has read its name. The DOCTYPE is accepted only if nothing follows the name
    /// and `ignoresEmptyDoctype` is set. Otherwise parsing fails.
    private mutating func handleDoctype(_ context: UnsafeMutableRawPointer?) {
        let next = context?.assumingMemoryBound(to: xmlParserCtxt.self).pointee.input?.pointee.cur?.pointee
        if ignoresEmptyDoctype, next == UInt8(ascii: ">") { return }
        failure = XMLFailure(
            .malformed, "document type declarations (DOCTYPE) are not accepted", line: Int(lineNumber(context)))
        stop(context)
    }

    private mutating func add(_ bytes: UnsafePointer<xmlChar>?, _ count: Int) {
        guard let bytes, count > 0 else { return }
        elements.add(UnsafeBufferPointer(start: bytes, count: count))
    }

    private mutating func qualified(_ name: Name) -> String {
        guard let prefix = name.prefix else { return names.text(name.local) }
        return names.text(prefix) + ":" + names.text(name.local)
    }
}

/// Returns libxml2's message, or another one where that would quote a value or a comment, which may hold a password.
private func message(of error: xmlError) -> String {
    switch xmlParserErrors(UInt32(clamping: error.code)) {
    case XML_ERR_UNDECLARED_ENTITY: return "unknown entity: write \"&\" as \"&amp;\""
    case XML_ERR_ATTRIBUTE_WITHOUT_VALUE: return "an attribute has no value: write a quote in a value as \"&quot;\""
    case XML_ERR_HYPHEN_IN_COMMENT: return "a comment contains \"--\", which XML does not allow"
    default:
        let text = error.message.map { String(cString: $0) } ?? "not well-formed XML"
        // Further lines quote the input.
        return Excerpt.of(text.prefix { !$0.isNewline }, length: 160)
    }
}

/// Returns the builder attached to a parser context.
private func target(_ context: UnsafeMutableRawPointer?) -> UnsafeMutablePointer<XMLEventBuilder>? {
    context?.assumingMemoryBound(to: xmlParserCtxt.self).pointee._private?
        .assumingMemoryBound(to: XMLEventBuilder.self)
}

private func stop(_ context: UnsafeMutableRawPointer?) {
    if let context { xmlStopParser(context.assumingMemoryBound(to: xmlParserCtxt.self)) }
}

private func lineNumber(_ context: UnsafeMutableRawPointer?) -> Int32 {
    guard let input = context?.assumingMemoryBound(to: xmlParserCtxt.self).pointee.input else { return 0 }
    return input.pointee.line
}
