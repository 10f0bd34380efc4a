internal import CLibXML2

extension XMLElement {
    /// Builds a libxml2 document, passes it to `body`, and frees it.
    func withDocument<Result>(_ body: (xmlDocPtr) throws(XMLFailure) -> Result) throws(XMLFailure) -> Result {
        let document = try makeDocument()
        defer { xmlFreeDoc(document) }
        return try body(document)
    }

    /// Builds a libxml2 document, which the caller must free.
    private func makeDocument() throws(XMLFailure) -> xmlDocPtr {
        guard let document = xmlNewDoc("1.0") else { throw XMLFailure(.limitExceeded, "not enough memory for the XML") }
        guard let root = build(self, in: document) else {
            xmlFreeDoc(document)
            throw XMLFailure(.limitExceeded, "not enough memory for the XML")
        }
        xmlDocSetRootElement(document, root)
        return document
    }
}

/// Builds the libxml2 node for an element and its descendants. Returns `nil` if memory runs out.
private func build(_ element: XMLElement, in document: xmlDocPtr) -> xmlNodePtr? {
    guard let node = element.name.withXMLText({ xmlNewDocNode(document, nil, $0, nil) }) else { return nil }
    node.pointee.line = UInt16(clamping: element.line)
    for attribute in element.attributes {
        attribute.name.withXMLText { name in
            attribute.value.withXMLText { value in _ = xmlNewProp(node, name, value) }
        }
    }
    if !element.text.isEmpty { xmlAddChild(node, xmlNewDocText(document, element.text)) }
    for child in element.children {
        guard let built = build(child, in: document) else {
            xmlFreeNode(node)
            return nil
        }
        xmlAddChild(node, built)
    }
    return node
}

extension String {
    /// Passes the string to `body` as a libxml2 string, without copying where possible.
    fileprivate func withXMLText<Result>(_ body: (UnsafePointer<UInt8>) -> Result) -> Result {
        withCString { $0.withMemoryRebound(to: UInt8.self, capacity: utf8.count + 1, body) }
    }
}
