import XMLTree

/// Builds an HTML page of headings and nested lists, line by line.
struct HTMLPage: Sendable {
    private struct Line {
        var text: String
        /// The nesting level; 0 for top-level headings and paragraphs.
        var level: Int
        var isTitle: Bool
    }

    private var lines: [Line] = []

    mutating func add(_ text: String, level: Int = 0, isTitle: Bool = false) {
        lines.append(Line(text: text, level: level, isTitle: isTitle))
    }

    func text(title: String, refresh: Int64?, stylesheet: String? = nil) -> String {
        var head = XMLElement(
            "head", children: [XMLElement("title", text: title), XMLElement("meta", ["charset": "utf-8"])])
        if let refresh {
            head.children.append(XMLElement("meta", ["http-equiv": "refresh", "content": String(refresh)]))
        }
        if let stylesheet {
            head.children.append(XMLElement("link", ["rel": "stylesheet", "href": stylesheet]))
        }
        var rest = lines[...]
        let page = XMLElement(
            "html", ["lang": "en"], children: [head, XMLElement("body", children: elements(&rest, level: 0))])
        return "<!DOCTYPE html>\n" + page.formatted()
    }

    /// Consumes the lines at `level` or deeper and returns their elements, stopping at the first shallower line.
    private func elements(_ rest: inout ArraySlice<Line>, level: Int) -> [XMLElement] {
        var result: [XMLElement] = []
        while let line = rest.first, line.level >= level {
            rest.removeFirst()
            guard line.isTitle else {
                result.append(XMLElement(line.level == 0 ? "p" : "li", text: line.text))
                continue
            }
            let list = XMLElement("ul", children: elements(&rest, level: line.level + 1))
            let heading = XMLElement(line.level == 0 ? "h2" : "h3", text: line.text)
            result += line.level == 0 ? [heading, list] : [XMLElement("li", children: [heading, list])]
        }
        return result
    }
}
