internal import Basics
package import XMLTree

/// Collects a tool's output in the requested format: text for people, or one XML document for programs.
///
/// The tool adds each item once, with both its text line and its XML element, and the format determines which is kept.
/// This type does no I/O: `chunks` holds the output in order.
///
/// - Source: behavior of the tools of Pacemaker 2.1 with `--output-as` (`text`, `xml`, `none`) and `--text-fancy`.
package struct ToolOutput: Sendable {
    package enum Form: Sendable, Equatable {
        /// Plain text; with `isFancy`, bulleted lists with titles.
        case text(isFancy: Bool)
        /// One `pacemaker-result` document.
        case xml
        /// An HTML page. `refresh` is the reload interval in seconds, and `stylesheet` is a URL.
        case html(title: String, refresh: Int64? = nil, stylesheet: String? = nil)
        /// No output.
        case none
    }

    /// A piece of output, for either standard output or standard error.
    package struct Chunk: Sendable, Equatable {
        package var isProblem: Bool
        package var text: String
    }

    package let form: Form
    /// Whether to omit non-essential output. XML output is always complete.
    package let isQuiet: Bool
    /// The schema version that XML output conforms to.
    package let api: APIVersion
    /// The output so far. Chunks marked as problems go to standard error.
    package private(set) var chunks: [Chunk] = []
    private var depth = 0
    /// Whether the next status section needs an empty line before it.
    var separatesSections = false
    /// The open XML elements, outermost first.
    private var open: [XMLElement]
    private var errors: [String] = []
    private var page = HTMLPage()

    private let includesStatusElement: Bool

    /// Creates an empty output in the given format.
    ///
    /// - Parameters:
    ///   - request: the command line to include in XML output.
    ///   - root: a root element to use instead of `pacemaker-result`. The output then has no `status` element.
    package init(
        _ form: Form, isQuiet: Bool = false, request: String = "", api: APIVersion = .oldest, root: XMLElement? = nil
    ) {
        includesStatusElement = root == nil
        self.form = form
        self.api = api
        self.isQuiet = isQuiet && form != .xml
        open = [root ?? XMLElement("pacemaker-result", ["api-version": api.description, "request": request])]
    }

    // MARK: - Adding output

    /// Adds an unindented informational line, and returns whether it will be printed.
    @discardableResult
    package mutating func remark(_ text: String) -> Bool {
        guard !isQuiet else { return false }
        switch form {
        case .text: write(text + "\n")
        case .html: page.add(text)
        case .xml, .none: return false
        }
        return true
    }

    /// Adds text unchanged. It is omitted from XML output.
    package mutating func verbatim(_ text: String) {
        if case .text = form { write(text) }
        if case .html = form { page.add(text) }
    }

    /// Adds an empty line to text output.
    package mutating func spacer() { if case .text = form { write("\n") } }

    /// Begins a list. In text output, the following items are indented, under `title` if there is one. In XML output,
    /// they become children of `element`.
    package mutating func begin(_ title: String?, _ element: XMLElement) {
        switch form {
        case .text(let isFancy):
            if isFancy, let title { write(margin + title + ":\n") }
            depth += 1
        case .html:
            if let title { page.add(title, level: depth, isTitle: true) }
            depth += 1
        case .xml: open.append(element)
        case .none: break
        }
    }

    package mutating func end() {
        switch form {
        case .text, .html: depth = max(0, depth - 1)
        case .xml:
            guard open.count > 1, let finished = open.popLast() else { return }
            open[open.count - 1].children.append(finished)
        case .none: break
        }
    }

    /// Adds a list item, as a text line and optionally as an XML element.
    ///
    /// - Parameters:
    ///   - label: a prefix for the line in fancy lists.
    ///   - deeper: the number of extra indentation levels.
    package mutating func item(label: String? = nil, _ line: String, deeper: Int = 0, _ element: XMLElement? = nil) {
        switch form {
        case .text(let isFancy):
            guard isFancy else {
                write(line + "\n")
                return
            }
            depth += deeper
            write(margin + (label.map { $0 + ": " } ?? "") + line + "\n")
            depth -= deeper
        case .html: page.add((label.map { $0 + ": " } ?? "") + line, level: depth + deeper)
        case .xml: if let element { add(element) }
        case .none: break
        }
    }

    /// Adds the title of a nested list to text or HTML output. The items that follow specify their own depth.
    package mutating func title(_ title: String, deeper: Int) {
        if case .html = form { page.add(title, level: depth + deeper, isTitle: true) }
        guard case .text(isFancy: true) = form else { return }
        depth += deeper
        write(margin + title + ":\n")
        depth -= deeper
    }

    /// Adds an element to XML output only.
    package mutating func add(_ element: XMLElement) {
        if case .xml = form { open[open.count - 1].children.append(element) }
    }

    /// Sets an attribute of the innermost open XML element.
    package mutating func set(_ attribute: String, _ value: String?) {
        if case .xml = form { open[open.count - 1][attribute] = value }
    }

    /// Adds an error message.
    package mutating func problem(_ message: String) {
        let text = message.shorteningLines(to: Console.errorLimit)
        switch form {
        case .text: chunks.append(Chunk(isProblem: true, text: text + "\n"))
        case .xml: errors.append(text)
        case .html: page.add(text)
        case .none: break
        }
    }

    /// Completes the output with the exit status. Nothing may be added afterwards.
    package mutating func finish(_ code: ExitCode) {
        if case .html(let title, let refresh, let stylesheet) = form {
            let text = page.text(title: title, refresh: refresh, stylesheet: stylesheet)
            chunks.append(Chunk(isProblem: false, text: text))
        }
        guard case .xml = form else { return }
        while open.count > 1 { end() }
        api.removeNewerAttributes(from: &open[0])
        var status = XMLElement("status", ["code": String(code.rawValue), "message": code.message])
        if !errors.isEmpty {
            var list = XMLElement("errors")
            list.children = errors.map { XMLElement("error", text: $0) }
            status.children = [list]
        }
        if includesStatusElement { open[0].children.append(status) }
        chunks.append(Chunk(isProblem: false, text: open[0].formatted()))
    }

    private var margin: String { depth == 0 ? "" : String(repeating: "  ", count: depth) + "* " }

    private mutating func write(_ text: String) {
        if let last = chunks.indices.last, !chunks[last].isProblem {
            chunks[last].text += text
        } else {
            chunks.append(Chunk(isProblem: false, text: text))
        }
    }
}
