package import XMLTree

/// One item of the scheduler's score or utilization report, both as a line of text and as an XML element.
package struct ReportEntry: Sendable, Equatable {
    package var text: String
    package var element: XMLElement

    package init(_ text: String, _ element: XMLElement) {
        self.text = text
        self.element = element
    }
}
