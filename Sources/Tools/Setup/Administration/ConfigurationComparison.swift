internal import APIMessages
internal import CommandSession
internal import CorosyncConf
internal import ToolSupport

/// The corosync.conf settings that must be identical on all nodes, by key: `totem.token`, `nodelist.alpha.ring0_addr`.
struct SharedConfiguration: Equatable {
    private var values: [String: String] = [:]

    init(_ text: String, file: String) {
        let keys = ConfigurationMap.configuredKeys(of: text, file: file)
        var names: [Substring: String] = [:]
        for entry in keys.entries(withPrefix: "nodelist.node.") where entry.key.hasSuffix(".name") {
            names[entry.key.dropFirst("nodelist.node.".count).prefix { $0 != "." }] = entry.value.rendered
        }
        for section in ["totem.", "nodelist.", "quorum."] {
            for entry in keys.entries(withPrefix: section) {
                // `bindnetaddr` is specific to each node, and `config_version` is only a counter.
                if entry.key.hasSuffix(".bindnetaddr") || entry.key == "totem.config_version" { continue }
                var parts = entry.key.split(separator: ".").map(String.init)
                // Key nodes by name, because they may be listed in any order.
                if parts.count > 3, parts[0] == "nodelist", let name = names[parts[2][...]] { parts[1...2] = [name] }
                values[parts.joined(separator: ".")] = entry.value.rendered
            }
        }
    }

    /// Returns a phrase for each key whose value differs on the other node.
    func differences(from other: SharedConfiguration) -> [String] {
        Set(values.keys).union(other.values.keys).sorted().compactMap { key in
            let (here, there) = (values[key], other.values[key])
            guard here != there else { return nil }
            return "\(key) is \(there ?? "not set") there, \(here ?? "not set") here"
        }
    }
}

/// Compares this node's corosync.conf with those of other members, fetched over SSH.
///
/// - Returns: A sentence for each node that differs, and the nodes that could not be reached.
func comparedConfigurations(_ members: [String], _ session: Session) -> (differences: [String], silent: [String]) {
    // Nodes that share one host under separate root directories cannot be reached over SSH.
    guard session.root == nil, let present = try? LocalCorosyncConfiguration(session) else { return ([], []) }
    let file = present.directory.configuration
    let own = SharedConfiguration(present.text, file: file)
    let here = (try? session.connection().activity())?.node
    var result: (differences: [String], silent: [String]) = ([], [])
    for member in members where member != here {
        session.console.progress("fetching corosync.conf from \(member) …")
        let answer = try? SSHLogin(node: member, session).run("cat \(file)", mayPrompt: false)
        guard let answer else {
            result.silent.append(member)
            continue
        }
        let phrases = own.differences(from: SharedConfiguration(answer, file: file))
        guard !phrases.isEmpty else { continue }
        let more = phrases.count > 3 ? ", and \(phrases.count - 3) more" : ""
        result.differences.append(
            "\(file) differs on \(member): " + phrases.prefix(3).joined(separator: "; ") + more)
    }
    session.console.progress("")
    return result
}
