internal import APIMessages
internal import ClusterConfiguration
internal import ClusterSession
internal import CommandLineSupport
internal import Glibc
internal import LocalServices

/// What a corosync.conf says where all nodes must say the same, by key: `totem.token`, `nodelist.alpha.ring0_addr`.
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
                // The network is each node's own, and a number of the file says nothing of what is in it.
                if entry.key.hasSuffix(".bindnetaddr") || entry.key == "totem.config_version" { continue }
                var parts = entry.key.split(separator: ".").map(String.init)
                // Nodes may stand in any order.
                if parts.count > 3, parts[0] == "nodelist", let name = names[parts[2][...]] { parts[1...2] = [name] }
                values[parts.joined(separator: ".")] = entry.value.rendered
            }
        }
    }

    /// A phrase for each key that another node has otherwise.
    func differences(from other: SharedConfiguration) -> [String] {
        Set(values.keys).union(other.values.keys).sorted().compactMap { key in
            let (here, there) = (values[key], other.values[key])
            guard here != there else { return nil }
            return "\(key) is \(there ?? "not set") there, \(here ?? "not set") here"
        }
    }
}

extension Session {
    /// What other members have in their corosync.conf that this node has otherwise, asked by ssh.
    ///
    /// - Returns: a sentence for each node that differs, and the nodes that could not be asked.
    func comparedConfigurations(_ members: [String]) -> (differences: [String], silent: [String]) {
        // Several nodes on one machine, each with a root of its own, are nowhere to be asked.
        guard root == nil, let present = try? LocalCorosyncConfiguration(self) else { return ([], []) }
        let file = present.directory.configuration
        let own = SharedConfiguration(present.text, file: file)
        let here = (try? connection().activity())?.node
        var result: (differences: [String], silent: [String]) = ([], [])
        for member in members where member != here {
            console.progress("fetching corosync.conf from \(member) …")
            let answer = try? shellOutput(on: member, "cat \(file)", isPatient: false)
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
        console.progress("")
        return result
    }
}
