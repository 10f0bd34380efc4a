internal import Basics

/// A corosync.conf(5) converted from a legacy cluster configuration, with notes on the settings that have no
/// equivalent.
package struct ConvertedConfiguration: Sendable, Equatable {
    package struct Node: Sendable, Equatable {
        package var id: UInt32
        package var name: String
        /// The node's addresses, indexed by link number.
        package var addresses: [String]
        package var votes = 1
    }

    /// A note about a setting in the old file that was dropped or changed.
    package struct Note: Sendable, Equatable, CustomStringConvertible {
        /// The line number in the old file, starting at 1, or 0 if the note is about the whole file.
        package var line: Int
        package var text: String

        package var description: String { line > 0 ? "line \(line): \(text)" : text }
    }

    struct Entry: Sendable, Equatable {
        var key: String
        var value: String
    }

    package internal(set) var nodes: [Node] = []
    /// The notes on settings that were dropped or changed, in the order in which they were found.
    package internal(set) var notes: [Note] = []
    var totem: [Entry] = []
    var quorum: [Entry] = []
    var logging: [Entry] = []
    /// The UDP port of the first link.
    var port: String?

    mutating func note(_ line: Int, _ text: String) { notes.append(Note(line: line, text: text)) }

    /// The text of the generated corosync.conf.
    package var text: String {
        var lines = ["totem {", "    version: 2"]
        lines += totem.map { "    \($0.key): \($0.value)" } + ["    transport: knet"]
        if let port { lines += ["    interface {", "        linknumber: 0", "        mcastport: \(port)", "    }"] }
        lines += ["}", "", "nodelist {"]
        for node in nodes {
            lines += ["    node {", "        name: \(node.name)", "        nodeid: \(node.id)"]
            lines += node.addresses.enumerated().map { "        ring\($0)_addr: \($1)" }
            if node.votes != 1 { lines.append("        quorum_votes: \(node.votes)") }
            lines.append("    }")
        }
        lines += ["}", "", "quorum {", "    provider: corosync_votequorum"]
        lines += quorum.map { "    \($0.key): \($0.value)" } + ["}"]
        if !logging.isEmpty { lines += ["", "logging {"] + logging.map { "    \($0.key): \($0.value)" } + ["}"] }
        return lines.joined(separator: "\n") + "\n"
    }

    /// Replaces newlines and braces, so that a value cannot end its line or open a section.
    static func cleaned(_ value: String) -> String {
        String(value.map { $0.isNewline || $0 == "{" || $0 == "}" ? " " : $0 })
    }

    /// Assigns unused node IDs to the nodes that have none.
    mutating func numberNodes() {
        var used = Set(nodes.map(\.id))
        var next: UInt32 = 1
        for index in nodes.indices where nodes[index].id == 0 {
            while used.contains(next) { next += 1 }
            nodes[index].id = next
            used.insert(next)
        }
    }
}

/// The reason why a file cannot be converted.
package struct ConversionFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
    init(_ description: String) { self.description = description }
}

extension ConvertedConfiguration {
    /// Converts a cluster.conf(5) or an ha.cf.
    package init(converting bytes: [UInt8]) throws(ConversionFailure) {
        let content: TextOrXML
        do { content = try TextOrXML(bytes) } catch { throw ConversionFailure(error.description) }
        switch content {
        case .xml: self = try .fromClusterConf(bytes)
        case .text(let text): self = try .fromHeartbeat(text)
        }
    }
}
