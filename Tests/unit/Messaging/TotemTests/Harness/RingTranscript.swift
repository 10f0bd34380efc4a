import Basics
import Totem

/// A transcript test for the ring protocol. Each line is a step, followed by the log messages that it causes.
///
/// Lines that start with `- ` are the expected output, which `replayed` regenerates.
///
/// - `nodes 3`: sets the number of nodes, and must come first
/// - `start`, `start n1 n2`: powers nodes on
/// - `kill n2`, `leave n2`: the node loses power, or leaves cleanly
/// - `cut n1 | n2 n3`, `cut n1 - n2`, `heal`: partitions the network, cuts one link, or repairs the network
/// - `pause n2 for 3 s`: suspends the node
/// - `lose 5 %`: sets the packet loss from now on
/// - `send 10 from n1`: multicasts messages
///
/// Each step lasts ten seconds. If a step ends with ` ...`, the next one follows after the number of milliseconds given
/// there, or 10 by default.
struct RingTranscript {
    struct Unreadable: Error, CustomStringConvertible {
        let line: String
        var description: String { "no such step: \(line)" }
    }

    private var network = RingNetwork(nodeCount: 1, seed: 1)
    /// By history: how much of it was told.
    private var toldReports: [Int] = []
    private var toldMessages: [Int] = []

    /// The same transcript, with what the nodes say now.
    static func replayed(_ text: String) throws -> String {
        var transcript = RingTranscript()
        var lines: [String] = []
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) where !line.hasPrefix("- ") {
            lines.append(String(line))
            if !line.isEmpty, !line.hasPrefix("#") { lines += try transcript.play(String(line)) }
        }
        return lines.joined(separator: "\n")
    }

    private mutating func play(_ line: String) throws -> [String] {
        let parts = line.split(separator: " ").map(String.init)
        let ending = parts.firstIndex(of: "...") ?? parts.count
        let words = Array(parts[..<ending])
        let pause: Duration =
            ending == parts.count ? .seconds(10) : .milliseconds(parts.last.flatMap { Int64($0) } ?? 10)
        let begin = network.now
        try perform(words, line)
        if words.first == "nodes" { return [] }
        network.run(for: pause)
        return reports(since: begin) + messages()
    }

    private mutating func perform(_ words: [String], _ line: String) throws {
        let nodes = words.compactMap { network.named($0) }
        let numbers = words.compactMap { Int($0) }
        switch words.first {
        case "nodes":
            guard let count = numbers.first, (1...32).contains(count) else { throw Unreadable(line: line) }
            network = RingNetwork(nodeCount: count, seed: 1)
        case "start": for node in nodes.isEmpty ? network.ids : nodes { network.start(node) }
        case "kill": for node in nodes { network.crash(node) }
        case "leave": for node in nodes { network.leave(node) }
        case "cut" where words.contains("-") && nodes.count == 2: network.cut(nodes[0], nodes[1])
        case "cut":
            network.split(words.dropFirst().split(separator: "|").map { $0.compactMap { network.named($0) } })
        case "heal": network.heal()
        case "pause":
            guard let seconds = numbers.first else { throw Unreadable(line: line) }
            for node in nodes { network.pause(node, for: .seconds(seconds)) }
        case "lose": network.faults.loss = Double(numbers.first ?? 0) / 100
        case "send":
            for node in nodes {
                for _ in 0..<(numbers.first ?? 1) { network.multicastNumbered(from: node, size: 100) }
            }
        default: throw Unreadable(line: line)
        }
    }

    /// What nodes said, those together who said the same in the same tenth of a second.
    private mutating func reports(since begin: Instant) -> [String] {
        var said: [(tenths: Int64, text: String, nodes: [NodeID])] = []
        while toldReports.count < network.histories.count {
            toldReports.append(0)
            toldMessages.append(0)
        }
        var news: [(time: Instant, node: NodeID, text: String)] = []
        for (index, history) in network.histories.enumerated() {
            news += history.reports[toldReports[index]...].map { ($0.time, history.node, $0.report.description) }
            toldReports[index] = history.reports.count
        }
        for item in news.sorted(by: { ($0.time, $0.node) < ($1.time, $1.node) }) {
            let tenths = ((item.time - begin).milliseconds + 50) / 100
            if let same = said.firstIndex(where: { $0.tenths == tenths && $0.text == item.text }) {
                if !said[same].nodes.contains(item.node) { said[same].nodes.append(item.node) }
            } else {
                said.append((tenths, item.text, [item.node]))
            }
        }
        return said.map { "- \($0.tenths / 10).\($0.tenths % 10) s \(Self.names($0.nodes)): \($0.text)" }
    }

    /// What nodes got, those together who got the same in the same order.
    private mutating func messages() -> [String] {
        var got: [(messages: [TestMessage], nodes: [NodeID])] = []
        for (index, history) in network.histories.enumerated() {
            let all = history.messages
            let new = Array(all[toldMessages[index]...])
            toldMessages[index] = all.count
            if new.isEmpty { continue }
            if let same = got.firstIndex(where: { $0.messages == new }) {
                got[same].nodes.append(history.node)
            } else {
                got.append((new, [history.node]))
            }
        }
        return got.map { item in
            let senders = Dictionary(grouping: item.messages, by: \.sender).sorted { $0.key < $1.key }
            let counts = senders.map { "\($0.value.count) from n\($0.key)" }.joined(separator: ", ")
            return "- \(Self.names(item.nodes)) got, in the same order: \(counts)"
        }
    }

    private static func names(_ nodes: [NodeID]) -> String {
        nodes.sorted().map { "n\($0)" }.joined(separator: " ")
    }
}

extension RingNetwork {
    /// `n2` is node 2.
    fileprivate func named(_ word: some StringProtocol) -> NodeID? {
        guard word.hasPrefix("n"), let number = UInt32(word.dropFirst()) else { return nil }
        return ids.first { $0.rawValue == number }
    }
}
