package import Basics

/// The reason why corosync.conf(5) or the cluster's authkey cannot be changed as requested.
package struct ClusterFileFailure: Error, Sendable, Equatable, CustomStringConvertible {
    package let description: String
    package init(_ description: String) { self.description = description }
}

extension ClusterSettings {
    /// A hash of the nodelist. Two nodelists have the same digest if their node IDs, names, addresses and votes match.
    package var nodeListDigest: UInt64 {
        var digest = FNV1a()
        for node in nodes {
            digest.add(node.id.rawValue)
            let name = node.isNamed ? node.name : node.addresses.first?.address ?? ""
            for text in [name] + node.addresses.map({ "\($0.link) \($0.address)" }) {
                digest.add(text.utf8)
                digest.add(UInt8(0))
            }
            digest.add(node.votes)
        }
        return digest.value
    }

    /// The highest node ID that Kronosnet supports.
    private static let highestAssignedID = UInt32(UInt16.max)

    /// The ID for a new node, chosen so that a removed host that restarts is not mistaken for that node.
    ///
    /// If possible, it is above the existing IDs and `config_version`, which is at least the ID of any removed node.
    package var unusedNodeID: NodeID {
        let assigned = nodes.map(\.id.rawValue).filter { $0 <= Self.highestAssignedID }
        let highest = max(UInt64(assigned.max() ?? 0), totem.configVersion)
        if highest < Self.highestAssignedID { return NodeID(UInt32(highest) + 1) }
        // `config_version` uses another scheme, such as a date. A restarted host is refused for its older version.
        return NodeID((UInt32(1)...).first { !assigned.contains($0) } ?? 1)
    }

    /// Returns the text of a corosync.conf(5) with `change` applied. A change of the authkey returns the text as is.
    ///
    /// Any other change also updates `two_node` and `expected_votes` to match the nodes, and increments
    /// `config_version` if the file has one. Removing a node also removes the witness, which needs exactly two nodes,
    /// and sets `config_version` to at least that node's ID (see `unusedNodeID`). The rest of the file is preserved.
    ///
    /// - Throws: if the change was based on a different nodelist, or the result would be an invalid configuration.
    package static func text(
        _ text: String, file: String, after change: ClusterFileChange
    ) throws(ClusterFileFailure) -> String {
        let present = try parsed(text, file: file)
        guard present.nodeListDigest == change.basis else {
            throw ClusterFileFailure(
                "\(file): this node's nodelist differs from that of the node that requested the change")
        }
        var editor = try ConfigurationEditor(text, file: file)
        var lowestVersion: UInt64 = 0
        switch change.step {
        case .add(let node, let addresses):
            editor.addNode(
                node.name, id: node.id.rawValue, try present.entries(addresses, of: node),
                after: present.nodes.map(\.line).max())
        case .remove(let node):
            guard let found = present.node(node.id) else {
                throw ClusterFileFailure("\(file): the nodelist has no node \(node.name) with nodeid \(node.id)")
            }
            guard present.nodes.count > 1 else {
                throw ClusterFileFailure("cannot remove \(node.name): it is the only node in the cluster")
            }
            editor.removeSection(at: found.line)
            editor.setSection("witness", to: nil)
            lowestVersion = node.id.rawValue <= Self.highestAssignedID ? UInt64(node.id.rawValue) : 1
        case .setAddresses(let node, let addresses):
            guard let found = present.node(node.id) else {
                throw ClusterFileFailure("\(file): the nodelist has no node \(node.name) with nodeid \(node.id)")
            }
            for entry in try present.entries(addresses, of: node) {
                editor.set(entry.key, inSectionAt: found.line, to: entry.value)
            }
        case .setWitness(let witness):
            guard witness?.isWellFormed != false else { throw ClusterFileFailure("the witness section is malformed") }
            editor.setSection("witness", to: witness?.lines)
        case .setName(let name): editor.set("cluster_name", in: "totem", to: name)
        case .setKey: return text
        }
        return try finish(editor, from: present, growth: change.growth(of: present), lowestVersion: lowestVersion)
    }

    /// Returns the text of a corosync.conf(5) with encryption turned on, in the words that Corosync needs too.
    package static func textWithEncryption(_ text: String, file: String) throws(ClusterFileFailure) -> String {
        var editor = try ConfigurationEditor(text, file: file)
        editor.set("secauth", in: "totem", to: nil)
        editor.set("crypto_cipher", in: "totem", to: "aes256")
        editor.set("crypto_hash", in: "totem", to: "sha256")
        _ = try parsed(editor.text, file: file)
        return editor.text
    }

    /// Returns the text of a corosync.conf(5) with a different quorum device. `two_node`, `expected_votes` and
    /// `config_version` are updated to match. The rest of the file is preserved.
    ///
    /// - Parameter quorumDevice: the lines of the new `quorum.device` section, or `nil` for no device.
    /// - Throws: if the result would be an invalid configuration.
    package static func text(
        _ text: String, file: String, quorumDevice: [String]?
    ) throws(ClusterFileFailure) -> String {
        let present = try parsed(text, file: file)
        var editor = try ConfigurationEditor(text, file: file)
        editor.set("two_node", in: "quorum", to: nil)
        editor.setSubsection("device", in: "quorum", to: quorumDevice)
        // Count the device's votes without `expected_votes`, which is not valid for the new device yet.
        var draft = editor
        draft.set("expected_votes", in: "quorum", to: nil)
        let votes = try parsed(draft.text, file: file).deviceVotes - present.deviceVotes
        return try finish(editor, from: present, growth: (nodes: 0, votes: votes))
    }

    /// Updates the settings that depend on the number of nodes and votes, and returns the validated text.
    private static func finish(
        _ editor: ConfigurationEditor, from present: ClusterSettings, growth: (nodes: Int, votes: Int),
        lowestVersion: UInt64 = 0
    ) throws(ClusterFileFailure) -> String {
        var editor = editor
        let (nodes, votes) = growth
        if present.quorum.provider != nil, present.quorum.tieBreaker == .none {
            let isPair = present.nodes.count + nodes == 2 && present.expectedVotes + votes == 2
            editor.set("two_node", in: "quorum", to: isPair ? "1" : nil)
        }
        if let expected = present.quorum.expectedVotes {
            editor.set("expected_votes", in: "quorum", to: String(max(1, expected + votes)))
        }
        return try nextVersion(editor, of: present, atLeast: lowestVersion)
    }

    /// Increments `config_version`, and returns the validated text. If the file has none, it gets one only if `lowest`
    /// is above 0.
    private static func nextVersion(
        _ editor: ConfigurationEditor, of present: ClusterSettings, atLeast lowest: UInt64 = 0
    ) throws(ClusterFileFailure) -> String {
        var editor = editor
        let version = present.totem.configVersion
        guard version < .max else {
            throw ClusterFileFailure("totem.config_version in \(present.file) is too large. Lower it on all nodes")
        }
        if version > 0 || lowest > 0 {
            editor.set("config_version", in: "totem", to: String(max(version + 1, lowest)))
        }
        let result = editor.text
        _ = try parsed(result, file: present.file)
        return result
    }

    /// Returns the text of a corosync.conf(5) with one setting, such as `totem.token`, changed. The rest of the file is
    /// preserved.
    ///
    /// - Parameter index: which of several sections with the same path to change, counted from 0.
    /// - Throws: if the key is not of the form `SECTION.KEY`, or the result would be an invalid configuration.
    package static func text(
        _ text: String, file: String, setting key: String, to value: String, index: Int = 0
    ) throws(ClusterFileFailure) -> String {
        let parts = key.split(separator: ".").map(String.init)
        guard let name = parts.last, parts.count > 1, !value.contains(where: \.isNewline) else {
            throw ClusterFileFailure(
                "invalid key \"\(key)\": expected SECTION.KEY, such as totem.token, with a one-line value")
        }
        var editor = try ConfigurationEditor(text, file: file)
        let path = Array(parts.dropLast())
        let present = sections(at: path, in: text)
        if present.indices.contains(index) {
            editor.set(name, inSectionAt: present[index].line, to: value)
        } else if index == present.count {
            let depth = path.indices.last { !sections(at: Array(path[..<$0]), in: text).isEmpty } ?? 0
            let parent = sections(at: Array(path[..<depth]), in: text).first?.line
            editor.addSection(Array(path[depth...]), ["\(name): \(value)"], inSectionAt: parent)
        } else {
            throw ClusterFileFailure("\(file) has no section \(path.joined(separator: ".")) with the index \(index)")
        }
        let result = editor.text
        _ = try parsed(result, file: file)
        return result
    }

    /// Returns the values that a corosync.conf(5) has for a key such as `nodelist.node.name`, in file order.
    package static func values(of key: String, in text: String) -> [String] {
        let parts = key.split(separator: ".").map(String.init)
        return sections(at: parts.dropLast(), in: text).flatMap(\.entries).filter { $0.key == parts.last }.map(\.value)
    }

    /// Returns the text of a corosync.conf(5) with a link added, changed or removed.
    ///
    /// - Parameters:
    ///   - addresses: the new addresses on this link by node name, or `nil` to remove the link.
    ///   - options: entries for the link's `interface` section. An empty value removes the entry.
    /// - Throws: if the result would be an invalid configuration.
    package static func text(
        _ text: String, file: String, link: Int, addresses: [String: String]?, options: [String: String]
    ) throws(ClusterFileFailure) -> String {
        let present = try parsed(text, file: file)
        var editor = try ConfigurationEditor(text, file: file)
        for node in present.nodes where addresses == nil || addresses?[node.name] != nil {
            editor.set("ring\(link)_addr", inSectionAt: node.line, to: addresses?[node.name])
        }
        let options = options.sorted { $0.key < $1.key }
        if let option = options.first(where: { $0.value.contains(where: \.isNewline) }) {
            throw ClusterFileFailure("the value of \(option.key) must be on one line")
        }
        let section = sections(at: ["totem", "interface"], in: text).first { section in
            section.entries.last { ["linknumber", "ringnumber"].contains($0.key) }?.value ?? "0" == String(link)
        }
        if let section {
            for (key, value) in options { editor.set(key, inSectionAt: section.line, to: value.isEmpty ? nil : value) }
            if addresses == nil { editor.removeSection(at: section.line) }
        } else if case let entries = options.filter({ !$0.value.isEmpty }), !entries.isEmpty {
            editor.addSection(
                ["interface"], ["linknumber: \(link)"] + entries.map { "\($0.key): \($0.value)" },
                inSectionAt: sections(at: ["totem"], in: text).first?.line)
        }
        return try nextVersion(editor, of: present)
    }

    /// Returns the sections with a path such as `["nodelist", "node"]`. The empty path gives the whole file.
    private static func sections(at path: [String], in text: String) -> [ConfigurationSection] {
        var problems: [ConfigurationProblem] = []
        return path.reduce([ConfigurationSection.parse(text, file: "", problems: &problems)]) { sections, name in
            sections.flatMap { $0.sections(named: name) }
        }
    }

    /// Returns the `ringN_addr` entries for a node's addresses.
    private func entries(
        _ addresses: [String], of node: NamedNode
    ) throws(ClusterFileFailure) -> [(key: String, value: String)] {
        let links = nodes.first?.addresses.map(\.link) ?? Array(addresses.indices)
        guard links.count == addresses.count else {
            throw ClusterFileFailure(
                "\(file): \(node.name) needs exactly one address per link: expected \(links.count), got \(addresses.count)"
            )
        }
        return zip(links, addresses).map { ("ring\($0)_addr", $1) }
    }

    private static func parsed(_ text: String, file: String) throws(ClusterFileFailure) -> ClusterSettings {
        do { return try parse(text, file: file).settings } catch {
            throw ClusterFileFailure(
                error.problems.filter { $0.severity == .error }.map(\.description).joined(separator: "\n"))
        }
    }
}

extension ClusterFileChange {
    /// Returns how many nodes and votes this change adds to the cluster that `present` describes. Both numbers are
    /// negative if the change removes a node.
    fileprivate func growth(of present: ClusterSettings) -> (nodes: Int, votes: Int) {
        switch step {
        case .add: (1, 1)
        case .setAddresses, .setName, .setKey, .setWitness: (0, 0)
        case .remove(let node): (-1, -(present.node(node.id)?.votes ?? 1))
        }
    }
}

/// Edits individual lines of a corosync.conf(5), preserving the rest.
private struct ConfigurationEditor {
    private struct Section {
        var name: String
        /// The section's range of lines, from `name {` to `}`. Lines are counted from 0.
        var lines: ClosedRange<Int>
        var depth: Int

        /// The indentation for new entries.
        var margin: String { String(repeating: "    ", count: depth + 1) }
    }

    /// The text, with one element per line of the original file. A removed line becomes `nil`. Inserted lines are
    /// appended to the element before them, so that the indices stay valid.
    private var lines: [String?]
    private let sections: [Section]

    init(_ text: String, file: String) throws(ClusterFileFailure) {
        let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map(String.init)
        var open: [(name: String, line: Int)] = []
        var sections: [Section] = []
        for (number, line) in lines.enumerated() {
            let words = line[...].trimmed
            if words.hasPrefix("#") { continue }
            if words == "}" {
                guard let begin = open.popLast() else {
                    throw ClusterFileFailure("\(file):\(number + 1): unexpected '}': no section is open")
                }
                sections.append(Section(name: begin.name, lines: begin.line...number, depth: open.count))
            } else if words.hasSuffix("{"), !words.contains(":") {
                open.append((String(words.dropLast().trimmed), number))
            }
        }
        self.lines = lines
        self.sections = sections
    }

    var text: String { lines.compactMap { $0 }.joined(separator: "\n") }

    private func section(_ name: String) -> Section? { sections.last { $0.name == name && $0.depth == 0 } }

    /// Replaces a top-level section, or removes it if `content` is `nil`.
    mutating func setSection(_ name: String, to content: [String]?) {
        for old in sections where old.name == name && old.depth == 0 { removeSection(at: old.lines.lowerBound + 1) }
        guard let content, let last = lines.lastIndex(where: { $0?.isEmpty == false }) else { return }
        append("\(name) {\n" + content.map { "    \($0)\n" }.joined() + "}", to: last)
    }

    /// Adds a `node` section to the nodelist, after the section that starts at `line` (counted from 1). If no section
    /// starts there, the node goes at the top of the nodelist.
    mutating func addNode(_ name: String, id: UInt32, _ addresses: [(key: String, value: String)], after line: Int?) {
        let node = Self.node(name, id: id, addresses)
        if let former = sections.first(where: { $0.lines.lowerBound + 1 == line }) {
            append(node, to: former.lines.upperBound)
        } else if let list = section("nodelist") {
            append(node, to: list.lines.lowerBound)
        } else {
            append("nodelist {\n\(node)\n}", to: lines.count - 1)
        }
    }

    static func node(_ name: String, id: UInt32, _ addresses: [(key: String, value: String)]) -> String {
        let entries: [(key: String, value: String)] = [("name", name), ("nodeid", String(id))] + addresses
        return "    node {\n" + entries.map { "        \($0.key): \($0.value)\n" }.joined() + "    }"
    }

    private mutating func append(_ text: String, to line: Int) {
        lines[line] = (lines[line].map { $0 + "\n" } ?? "") + text
    }

    mutating func removeSection(at line: Int) {
        guard let section = sections.first(where: { $0.lines.lowerBound + 1 == line }) else { return }
        for line in section.lines { lines[line] = nil }
    }

    /// Replaces a subsection of the top-level section `parent`, or removes it if `content` is `nil`.
    mutating func setSubsection(_ name: String, in parent: String, to content: [String]?) {
        guard let parent = section(parent) else { return }
        for old in sections where old.name == name && old.depth == 1 && parent.lines.overlaps(old.lines) {
            removeSection(at: old.lines.lowerBound + 1)
        }
        guard let content else { return }
        append(
            "    \(name) {\n" + content.map { "        \($0)\n" }.joined() + "    }", to: parent.lines.upperBound - 1)
    }

    /// Sets an entry in a section, or removes it if `value` is `nil`.
    mutating func set(_ key: String, in name: String, to value: String?) {
        if let section = section(name) { set(key, in: section, to: value) }
    }

    /// Adds nested sections, outermost first, to the section that starts at `line` (one-based), or else to the file.
    mutating func addSection(_ path: [String], _ content: [String], inSectionAt line: Int?) {
        let parent = sections.first { $0.lines.lowerBound + 1 == line }
        let margin = parent?.margin ?? ""
        let added = path.reversed().reduce(content) { inner, name in ["\(name) {"] + inner.map { "    \($0)" } + ["}"] }
        append(added.map { margin + $0 }.joined(separator: "\n"), to: (parent?.lines.upperBound ?? lines.count) - 1)
    }

    /// Sets an entry in the section that starts at `line` (one-based), or removes the entry if `value` is `nil`.
    mutating func set(_ key: String, inSectionAt line: Int, to value: String?) {
        if let section = sections.first(where: { $0.lines.lowerBound + 1 == line }) { set(key, in: section, to: value) }
    }

    private mutating func set(_ key: String, in section: Section, to value: String?) {
        let nested = Set(sections.filter { $0.depth == section.depth + 1 }.flatMap(\.lines))
        let present = section.lines.filter { line in
            let parts = lines[line]?.split(separator: ":", maxSplits: 1) ?? []
            return parts.first?.trimmed == key[...] && parts.count == 2 && !nested.contains(line)
        }
        guard let value else { return present.forEach { lines[$0] = nil } }
        guard let last = present.last else {
            return append("\(section.margin)\(key): \(value)", to: section.lines.upperBound - 1)
        }
        let margin = lines[last]?.prefix(while: \.isWhitespace) ?? ""
        // Keep any lines that were inserted after this one.
        let added = lines[last]?.firstIndex(where: \.isNewline).map { lines[last]?[$0...] ?? "" } ?? ""
        lines[last] = "\(margin)\(key): \(value)\(added)"
    }
}
