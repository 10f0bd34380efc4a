internal import Basics
internal import JSONText
internal import ToolSupport

/// Text in aligned columns.
struct Table {
    /// A line above the heading. The table is then indented.
    var title: String?
    let heading: [String]
    var rows: [[String]]

    /// Returns the heading and the rows. If `width` is given, longer lines lose the end of their last column.
    func lines(width: Int? = nil) -> [String] {
        let all = [heading] + rows.map { $0.map(printable) }
        let titleLines = title.map { [printable($0) + ":"] } ?? []
        return titleLines
            + zip(alignedColumns(all), all).map { text, row in
                let line = (title == nil ? "" : "  ") + text
                guard let width, line.count > width, line.count - (row.last?.count ?? 0) < width - 10 else {
                    return line
                }
                return line.prefix(width - 1) + "…"
            }
    }
}

extension Console {
    func print(_ table: Table) { for line in table.lines(width: isTerminal ? width : nil) { print(line) } }
}

/// Replaces control characters. Any client can choose names and labels, and they must not control the terminal.
func printable(_ text: String) -> String {
    String(String.UnicodeScalarView(text.unicodeScalars.map { $0.properties.generalCategory == .control ? "?" : $0 }))
}

extension JSON {
    /// Returns a member of this object as the text of a table cell. An array is shown as the number of its elements.
    func cell(_ name: String) -> String {
        switch self[name] {
        case nil, .null?, .string("")?: "-"
        case .string(let text)?: text
        case .bool(let value)?: value ? "yes" : "no"
        case .array(let elements)?: String(elements.count)
        case let value?: value.text
        }
    }

    func elements(_ name: String) -> [JSON] { self[name]?.array ?? [] }
}
