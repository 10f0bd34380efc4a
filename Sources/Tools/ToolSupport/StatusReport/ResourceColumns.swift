import Basics

/// Replaces the tabs in the resource lines of a status with spaces, so that the agents and the states line up.
///
/// If that would make a line wider than the terminal, only the states are aligned. A name and agent that are too
/// long even for that push their own state to the right.
package func aligningResourceColumns(_ text: String, to width: Int) -> String {
    let lines = text.split(separator: "\n", omittingEmptySubsequences: false)
    let rows = lines.map { line -> [Substring]? in
        let cells = line.split(separator: "\t")
        guard cells.count == 3, cells[1].hasPrefix("("), cells[1].hasSuffix("):") else { return nil }
        return [cells[0], cells[1], cells[2].drop { $0 == " " }]
    }
    func length(_ text: Substring) -> Int { endColumn(of: text, from: 0) }
    func widest(_ measure: ([Substring]) -> Int) -> Int { rows.compactMap { $0.map(measure) }.max() ?? 0 }
    func padded(_ text: String, to column: Int) -> String {
        text + String(repeating: " ", count: max(1, column + 1 - length(text[...])))
    }
    // Remarks such as "(unmanaged)" may continue on the next line.
    let room = width - 1 - widest { length($0[2].prefix { $0 != "(" && $0 != "[" }) }
    let (name, agent) = (widest { length($0[0]) }, widest { length($0[1]) })
    let both = widest { length($0[0]) + 1 + length($0[1]) }
    let (first, second) = name + 1 + agent <= room ? (name, name + 1 + agent) : (0, min(both, room))
    return zip(lines, rows).map { line, row in
        guard let row else { return String(line) }
        return padded(padded(String(row[0]), to: first) + row[1], to: second) + row[2]
    }.joined(separator: "\n")
}
