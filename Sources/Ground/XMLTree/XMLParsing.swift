internal import Basics
internal import CLibXML2

extension XMLElement {
    /// Parses a document, without network access and with only the predefined entities.
    ///
    /// A DOCTYPE that has only a name, as in agent metadata, is ignored. One with declarations is rejected.
    ///
    /// - Parameter text: UTF-8, or the encoding in the XML declaration; within the `XMLLimits`.
    /// - Throws: `XMLFailure` `.malformed` with the line, or `.limitExceeded`.
    package init(parsing text: [UInt8]) throws(XMLFailure) {
        self = try parseDocument(text, isTrusted: true, limitsMarkup: true)
    }

    /// Parses a document that the daemon or its scheduler has written, without the limits on tags, attributes and names.
    /// An action in a transition graph, for example, has an attribute for each parameter.
    package init(parsingOwn text: [UInt8]) throws(XMLFailure) {
        self = try parseDocument(text, isTrusted: true, limitsMarkup: false)
    }

    /// Parses an XML document from a string, with the same rules as the initializer that takes bytes.
    package init(parsing text: String) throws(XMLFailure) { try self.init(parsing: Array(text.utf8)) }

    /// Parses XML from a client or a remote node in linear time. It must be UTF-8, have no DOCTYPE, and stay within the
    /// `XMLLimits` and the `CombiningMarks` limit.
    package init(parsingUntrusted text: [UInt8]) throws(XMLFailure) {
        self = try parseDocument(text, isTrusted: false, limitsMarkup: true)
        try checkCombiningMarks()
    }
}

private func parseDocument(_ text: [UInt8], isTrusted: Bool, limitsMarkup: Bool) throws(XMLFailure) -> XMLElement {
    try text.withUnsafeBytes { bytes in
        Result { () throws(XMLFailure) in try parseDocument(bytes, isTrusted: isTrusted, limitsMarkup: limitsMarkup) }
    }.get()
}

private func parseDocument(_ bytes: UnsafeRawBufferPointer, isTrusted: Bool, limitsMarkup: Bool) throws(XMLFailure)
    -> XMLElement
{
    guard bytes.count <= XMLLimits.documentSize, let count = Int32(exactly: bytes.count) else {
        throw XMLFailure(
            .limitExceeded, "the XML is \(bytes.count) bytes long, and the limit is \(XMLLimits.documentSize)")
    }
    guard bytes.count > 0, let start = bytes.bindMemory(to: CChar.self).baseAddress else {
        throw XMLFailure(.malformed, "the XML is empty")
    }
    if limitsMarkup { try checkMarkupLimits(bytes) }
    if let root = FastXMLParser.read(bytes) { return root }
    return try parseByLibrary(start, count, isTrusted: isTrusted)
}

/// Parses an XML document with libxml2, without trying `FastXMLParser` first.
func parseByLibrary(
    _ start: UnsafePointer<CChar>, _ count: Int32, isTrusted: Bool = true
) throws(XMLFailure) -> XMLElement {
    guard let context = xmlNewParserCtxt() else { throw XMLFailure(.limitExceeded, "not enough memory to parse XML") }
    defer { xmlFreeParserCtxt(context) }
    var builder = XMLEventBuilder(ignoresEmptyDoctype: isTrusted)
    let document = withUnsafeMutablePointer(to: &builder) { builder in
        XMLEventBuilder.attach(builder, to: context)
        if isTrusted { return xmlCtxtReadMemory(context, start, count, nil, nil, parserOptions(count)) }
        // Another encoding would hide markup from `checkMarkupLimits`.
        let options = parserOptions(count) | Int32(XML_PARSE_IGNORE_ENC.rawValue)
        return xmlCtxtReadMemory(context, start, count, nil, "UTF-8", options)
    }
    defer { if let document { xmlFreeDoc(document) } }
    if let failure = builder.failure { throw failure }
    guard document != nil else {
        let failure = builder.syntaxError ?? XMLFailure(.malformed, "not well-formed XML")
        // libxml2 says only what it has expected where a web page has replaced a quote or a space.
        var rest = UnsafeRawBufferPointer(start: start, count: Int(count))[...]
        for _ in 1..<max(1, failure.line) { rest = rest.drop { $0 != UInt8(ascii: "\n") }.dropFirst() }
        let line = String(decoding: rest.prefix(64 << 10).prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self)
        guard let cause = line.unicodeScalars.drop(while: { $0 == "\u{feff}" }).compactMap(\.lookalikeName).first else {
            throw failure
        }
        throw XMLFailure(failure.code, "\(failure.message); the line contains \(cause)", line: failure.line)
    }
    guard let root = builder.root else { throw XMLFailure(.malformed, "the XML has no root element") }
    return root
}

private func parserOptions(_ size: Int32) -> Int32 {
    let options =
        XML_PARSE_NONET.rawValue | XML_PARSE_NOWARNING.rawValue
        | XML_PARSE_NOCDATA.rawValue | XML_PARSE_BIG_LINES.rawValue
    // Large documents exceed libxml2's default limits. Lifting them is safe because no entity can be declared.
    return Int32(options | (size > 8 << 20 ? XML_PARSE_HUGE.rawValue : 0))
}
