package import XMLTree

/// One item of output, as both a line of text and an XML element.
package struct ReportEntry: Sendable, Equatable {
    package var text: String
    package var element: XMLElement

    package init(_ text: String, _ element: XMLElement) {
        self.text = text
        self.element = element
    }
}
