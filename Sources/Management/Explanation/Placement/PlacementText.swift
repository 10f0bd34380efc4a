import Basics

/// Formats a placement table for a terminal.
package struct PlacementText {
    private let table: PlacementTable
    private let style: (String, ExplanationStyle) -> String

    package init(_ table: PlacementTable, style: @escaping (String, ExplanationStyle) -> String = { text, _ in text }) {
        self.table = table
        self.style = style
    }

    package func render() -> String {
        guard !table.rows.isEmpty else { return "No resources.\n" }
        let heading = ["RESOURCE"] + table.nodes.map { $0.name + ($0.state.map { " (\($0))" } ?? "") }
        let aligned = alignedColumns([heading] + table.rows.map(cells), rightAligned: 1..<heading.count)
        var lines = [style(aligned[0], .heading)]
        var outermostParent: String?
        for (row, line) in zip(table.rows, aligned.dropFirst()) {
            if row.outermostParent != outermostParent, let next = row.outermostParent {
                lines.append(style(next, .quiet))
            }
            outermostParent = row.outermostParent
            lines.append(line)
        }
        lines.append("→ assigned node   · current node   -∞ not allowed   – not a candidate")
        return lines.joined(separator: "\n") + "\n"
    }

    private func cells(_ row: PlacementTable.Row) -> [String] {
        let scores = table.nodes.indices.map { node -> String in
            let text = table.cell(row, node)
            if row.chosen == node { return style(text, .chosen) }
            return row.scores[node]?.isMinusInfinite == true ? style(text, .rejected) : text
        }
        return [name(row)] + scores + (row.outcome.isChange ? [row.outcome.rawValue] : [])
    }

    private func name(_ row: PlacementTable.Row) -> String {
        (row.outermostParent == nil ? "" : "  ") + row.resource + (row.isPromoted ? "*" : "")
    }
}
