/// Lays out rows of cells as a table, with two spaces between columns, and returns its lines.
///
/// - Parameters:
///   - rows: They may differ in length. Color codes in a cell take no room.
///   - rightAligned: The indices of the columns that are aligned on the right.
package func alignedColumns(_ rows: [[String]], rightAligned: Range<Int> = 0..<0) -> [String] {
    let lengths = rows.map { $0.map { endColumn(of: $0[...], from: 0) } }
    let widths = (0..<(rows.map(\.count).max() ?? 0)).map { column in
        lengths.compactMap { $0.dropFirst(column).first }.max() ?? 0
    }
    return zip(rows, lengths).map { row, lengths in
        var line = row.indices.map { column in
            let padding = String(repeating: " ", count: widths[column] - lengths[column])
            return rightAligned.contains(column) ? padding + row[column] : row[column] + padding
        }.joined(separator: "  ")
        while line.last == " " { line.removeLast() }
        return line
    }
}
