internal import Basics
package import NetworkConditions

/// Formats the link matrix as one grid for each link, and as a table of measurements.
package struct NetworkGrid {
    /// The most rows that the table has unless more are asked for.
    private static let rowLimit = 12

    /// What a cell of the grid shows.
    private enum Mark: Character, CaseIterable {
        case good = "."
        case down = "X"
        case relayed = "R"
        case lossy = "L"
        case smallMTU = "M"
        case held = "H"
        case off = "-"
        case unknown = "?"

        var meaning: String {
            switch self {
            case .good: "up"
            case .down: "down"
            case .relayed: "down, relayed"
            case .lossy: "loses packets"
            case .smallMTU: "drops large packets"
            case .held: "held (avoided after a failure)"
            case .off: "node does not answer"
            case .unknown: "not reported"
            }
        }

        var isFault: Bool { ![.good, .off, .unknown].contains(self) }
    }

    private let map: NetworkMap
    private let width: Int
    private let highlight: (String) -> String
    private let paths: [[String]: NetworkMap.Path]
    private let stopped: Set<String>
    /// Whether the names of the nodes differ without their domains.
    private let omitsDomains: Bool

    /// - Parameters:
    ///   - width: The number of columns of the terminal.
    ///   - highlight: Styles the text of a fault.
    package init(_ map: NetworkMap, width: Int, highlight: @escaping (String) -> String = { $0 }) {
        self.map = map
        self.width = width
        self.highlight = highlight
        paths = Dictionary(map.paths.map { ([$0.from, $0.to], $0) }) { first, _ in first }
        stopped = Set(map.nodes.filter { !$0.isRunning }.map(\.name))
        omitsDomains = Set(map.nodes.map { $0.name.prefix { $0 != "." } }).count == map.nodes.count
    }

    private func label(_ node: String) -> String { omitsDomains ? String(node.prefix { $0 != "." }) : node }

    private func cell(_ path: NetworkMap.Path, _ link: LinkReading) -> (mark: Mark, text: String) {
        if stopped.contains(path.to) { return (.off, "-") }
        if link.state == .down { return path.relay.map { (.relayed, "via \(label($0))") } ?? (.down, "down") }
        if link.isLossy { return (.lossy, link.lossPercent > 0 ? "\(link.lossPercent)% loss" : "lossy") }
        if link.dropsLargePackets { return (.smallMTU, "MTU \(link.mtu)") }
        return link.state == .held ? (.held, "held") : (.good, Self.delay(link) ?? "up")
    }

    private static func delay(_ link: LinkReading) -> String? {
        guard link.roundTrip > .zero else { return nil }
        let tenths = max(1, (link.roundTripMicroseconds + 50) / 100)
        return tenths < 100 ? "\(tenths / 10).\(tenths % 10) ms" : "\((tenths + 5) / 10) ms"
    }

    // MARK: - Grids

    /// The grids, each followed by an empty line. If words do not fit, the cells are single characters.
    package var grids: [String] {
        let names = map.nodes.map(\.name)
        var (lines, legend) = ([String](), Set<Mark>())
        for number in Set(map.paths.flatMap(\.links).map(\.number)).sorted() {
            let cells = names.map { from in
                names.map { to -> (mark: Mark, text: String)? in
                    guard from != to else { return nil }
                    guard let path = paths[[from, to]] else {
                        return stopped.contains(from) ? (.off, "-") : (.unknown, "?")
                    }
                    return path.links.first { $0.number == number }.map { cell(path, $0) }
                }
            }
            let marks = Set(cells.joined().compactMap { $0?.mark })
            let rows = zip(names, cells).map { name, row in
                [(label(name), false)] + row.map { ($0?.text ?? "", $0?.mark.isFault ?? false) }
            }
            let words = aligned([(["from \\ to"] + names.map(label)).map { ($0, false) }] + rows, limit: width)
            lines += ["Link \(number)"] + (words ?? compact(cells.map { $0.map { $0?.mark } })) + [""]
            legend.formUnion(words == nil ? marks : marks.intersection([.off, .unknown]))
        }
        guard !legend.isEmpty else { return lines }
        var keys = [""]
        for mark in Mark.allCases where legend.contains(mark) {
            let key = "  \(mark.rawValue) \(mark.meaning)"
            if keys[keys.count - 1].count + key.count + 1 > width { keys.append("") }
            keys[keys.count - 1] += (keys[keys.count - 1].isEmpty ? "" : " ") + key
        }
        return lines + keys + [""]
    }

    /// Returns a grid whose columns are numbered like its rows. Columns that do not fit continue in another block.
    private func compact(_ marks: [[Mark?]]) -> [String] {
        let digits = String(marks.count).count
        let longest = map.nodes.map { label($0.name).count }.max() ?? 0
        let nameWidth = min(longest, max(12, width - digits - 2 - 2 * marks.count))
        let margin = digits + 1 + nameWidth
        let step = (width - margin) / max(1, marks.count) > digits ? digits + 1 : 2
        let perBlock = max(1, (width - margin) / step)
        return stride(from: 0, to: marks.count, by: perBlock).flatMap { start -> [String] in
            let columns = start..<min(start + perBlock, marks.count)
            let numbers = columns.map { String($0 + 1).leftPadded(to: digits, with: " ") }
            // Narrow columns have their numbers written downward.
            let headings =
                step > digits
                ? [numbers.map { " " + $0 }.joined()]
                : (0..<digits).map { place in numbers.map { " " + $0.dropFirst(place).prefix(1) }.joined() }
            let rows = marks.indices.map { row in
                // Host names usually differ at the end.
                let whole = label(map.nodes[row].name)
                let name = whole.count > nameWidth ? "…" + whole.suffix(nameWidth - 1) : whole
                let cells = marks[row][columns].map { mark in
                    let symbol = String(mark?.rawValue ?? " ")
                    return String(repeating: " ", count: step - 1)
                        + (mark?.isFault == true ? highlight(symbol) : symbol)
                }
                return String(row + 1).leftPadded(to: digits, with: " ") + " " + name.padded(to: nameWidth)
                    + cells.joined()
            }
            return (headings.map { String(repeating: " ", count: margin) + $0 } + rows).map(Self.trimmed)
        }
    }

    // MARK: - The table

    /// Returns the measurements, and the number of links that are left out.
    ///
    /// - Parameter nodes: The nodes whose links to list. If it is empty, a long table has only the first faulty links.
    package func table(of nodes: [String]) -> (lines: [String], omitted: Int) {
        let all = map.paths.filter { nodes.isEmpty || nodes.contains($0.from) || nodes.contains($0.to) }
            .flatMap { path in path.links.map { (path: path, link: $0) } }
        let chosen =
            !nodes.isEmpty || all.count <= Self.rowLimit
            ? all : Array(all.filter { cell($0.path, $0.link).mark.isFault }.prefix(Self.rowLimit))
        guard !chosen.isEmpty else { return ([], all.count) }
        let headings = ["From", "To", "Link", "State", "Loss", "Delay", "MTU", "Failures", "Traffic"]
        let rows = chosen.map { path, link -> [(String, Bool)] in
            let (isDown, isOff) = (link.state == .down, stopped.contains(path.to))
            let mtu = link.dropsLargePackets ? "\(link.mtu)/\(link.interfaceMTU)" : link.mtu > 0 ? "\(link.mtu)" : "-"
            return [
                (label(path.from), false), (label(path.to), false), ("\(link.number)", false),
                (link.state.name, link.state != .up && !isOff),
                isDown ? ("-", false) : ("\(link.lossPercent)%", link.isLossy),
                (isDown ? "-" : Self.delay(link) ?? "-", false), isDown ? ("-", false) : (mtu, link.dropsLargePackets),
                ("\(link.recentFailures)", false),
                (path.relay.map { "via \(label($0))" } ?? (link.isInUse ? "yes" : "no"), false),
            ]
        }
        return (aligned([headings.map { ($0, false) }] + rows, limit: .max) ?? [], all.count - chosen.count)
    }

    /// Aligns cells in columns, or returns `nil` if the lines would be longer than `limit`.
    private func aligned(_ rows: [[(text: String, isFault: Bool)]], limit: Int) -> [String]? {
        let lines = alignedColumns(rows.map { $0.map { $0.isFault ? highlight($0.text) : $0.text } })
        return lines.allSatisfy { endColumn(of: $0[...], from: 0) <= limit } ? lines : nil
    }

    private static func trimmed(_ line: String) -> String { String(line.reversed().drop { $0 == " " }.reversed()) }
}
