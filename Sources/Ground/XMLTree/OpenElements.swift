/// Builds the element tree while XML is being parsed. It holds the stack of elements whose end tag has not been read
/// yet, outermost first, and the text since the last markup. Both `FastXMLParser` and `XMLEventBuilder` use it.
struct OpenElements {
    /// An element whose end tag has not been read yet. Its text and comments are collected separately, because
    /// appending to the element itself would copy them each time.
    private struct Open {
        var element: XMLElement
        var text = ""
        /// The comments since the last child.
        var comments: [String] = []
    }

    /// The root element; `nil` until its end tag has been read.
    private(set) var root: XMLElement?
    private var open: [Open] = []
    private var text: [UInt8] = []

    /// How many elements are open.
    var depth: Int { open.count }

    mutating func begin(_ element: XMLElement) { open.append(Open(element: element)) }

    mutating func end() {
        endText()
        guard var ended = open.popLast() else { return }
        if !ended.text.isEmpty { ended.element.text = ended.text }
        if !ended.comments.isEmpty { ended.element.commentsAtEnd = ended.comments }
        guard let parent = open.indices.last else { return root = ended.element }
        if !open[parent].comments.isEmpty {
            ended.element.commentsBefore = open[parent].comments
            open[parent].comments = []
        }
        open[parent].element.children.append(ended.element)
    }

    /// Adds the text of a comment. Comments outside the root element are dropped.
    mutating func addComment(_ text: String) {
        endText()
        if !open.isEmpty { open[open.count - 1].comments.append(text) }
    }

    mutating func add(_ bytes: UnsafeBufferPointer<UInt8>) { text.append(contentsOf: bytes) }

    /// Ends the current run of text. A run that is only white space is dropped.
    mutating func endText() {
        guard !text.isEmpty else { return }
        let isBlank = text.allSatisfy(\.isXMLSpace)
        if !isBlank, !open.isEmpty { open[open.count - 1].text += String(decoding: text, as: UTF8.self) }
        text.removeAll(keepingCapacity: true)
    }
}

extension UInt8 {
    /// White space as XML 1.0 and XPath define it.
    var isXMLSpace: Bool { self == 0x20 || self == 0x09 || self == 0x0A || self == 0x0D }
}
