internal import Basics
internal import CorosyncConf
internal import Messaging

/// A host's corosync.conf, which the daemon's own code parses and edits. It determines the node list, the quorum rules
/// and the witness.
struct SimulatedCorosyncFile {
    private static let path = "corosync.conf"

    private let text: String
    let settings: ClusterSettings

    /// Creates the file with which a cluster begins. Returns `nil` if the daemon would reject it.
    init?(nodes: [NamedNode], device: QuorumDevice.Rules?, hasWitness: Bool) {
        var lines = ["totem {", "version: 2", "cluster_name: simulated", "config_version: 1", "}", "nodelist {"]
        for node in nodes {
            lines += ["node {", "name: \(node.name)", "nodeid: \(node.id)", "ring0_addr: \(Self.address(node))", "}"]
        }
        lines += ["}", "quorum {", "provider: corosync_votequorum"]
        if let device {
            lines += ["device {", "model: net", "votes: \(device.votes)", "timeout: \(device.timeout.milliseconds)"]
            lines += ["sync_timeout: \(device.synchronizationTimeout.milliseconds)"]
            lines += ["net {", "host: 10.0.1.1", "algorithm: ffsplit", "}", "}"]
        } else if nodes.count == 2 {
            lines.append("two_node: 1")
        }
        lines.append("}")
        if hasWitness { lines += ["witness {"] + Self.witness(id: SimulatedWitness.firstID).lines + ["}"] }
        self.init(lines.joined(separator: "\n") + "\n")
    }

    private init?(_ text: String) {
        guard let parsed = try? ClusterSettings.parse(text, file: Self.path) else { return nil }
        (self.text, settings) = (text, parsed.settings)
    }

    static func address(_ node: NamedNode) -> String { "10.0.0.\(node.id)" }

    static func witness(id: String) -> ClusterFileChange.Witness {
        .init(lines: ["directory: /witness", "id: \(id)", "watchdog_timeout: 1"], key: [])
    }

    /// The node list, in ascending order of ID.
    var nodes: [NamedNode] { settings.nodes.map { NamedNode(id: $0.id, name: $0.name) }.sorted { $0.id < $1.id } }

    var version: UInt64 { settings.totem.configVersion }

    func lists(_ node: NodeID) -> Bool { settings.nodes.contains { $0.id == node } }

    /// Returns the request for a change that is based on this file.
    func change(_ step: ClusterFileChange.Step) -> ClusterFileChange { .init(step, basis: settings.nodeListDigest) }

    /// Returns the file after a change, or throws the reason why a daemon would refuse it.
    func applying(_ change: ClusterFileChange) throws(ClusterFileFailure) -> SimulatedCorosyncFile {
        guard let changed = Self(try ClusterSettings.text(text, file: Self.path, after: change)) else {
            throw ClusterFileFailure("the changed file is invalid")
        }
        return changed
    }
}
