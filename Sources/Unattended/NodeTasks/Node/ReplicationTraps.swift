internal import APIMessages
internal import Agents
internal import Basics
package import CIBReading
internal import Glibc
internal import Linux
internal import NodeSupport
internal import XMLTree

/// The `KnownAgent.Trap`s through which one failure costs a promotable clone its data.
package enum ReplicationTraps {
    /// These refuse to start without notifications. The others would promote a replica that has never followed the primary.
    private static let checkingAgents = ["drbd", "pgsqlms"]

    /// Returns the obstacles that this node sees. Each detail includes the remedy.
    static func findings(about primitive: ConfiguredPrimitive, _ node: NodeView) -> [NodeFinding] {
        guard mayApply(to: primitive, node.reader), !node.reader.bannedNodes(of: primitive).contains(node.name) else {
            return []
        }
        let unfollowed = cloneWithoutNotifications(of: primitive, node.reader).map {
            "its replicas do not follow the primary unless \($0) has notify=true, so a failover loses data. "
                + "Add that meta-attribute to \($0)"
        }
        let file = redisConfiguration(given: node.parameters(of: primitive)["config"])
        return [unfollowed, lossInCrash(of: primitive, file, node.reader)].compactMap(\.self).map {
            NodeFinding(subject: primitive.id, kind: .obstacle, detail: printable($0))
        }
    }

    package static func mayApply(to primitive: ConfiguredPrimitive, _ reader: ConfigurationReader) -> Bool {
        primitive.known.traps.contains(.needsNotifications) && reader.promotableClone(of: primitive) != nil
            && !checkingAgents.contains(primitive.element["type"] ?? "")
    }

    /// Returns the ID of a primitive's promotable clone, unless that has `notify=true`.
    package static func cloneWithoutNotifications(of primitive: ConfiguredPrimitive, _ reader: ConfigurationReader)
        -> String?
    {
        reader.promotableClone(of: primitive).flatMap { Bool(flagText: $0.meta["notify"] ?? "") == true ? nil : $0.id }
    }

    /// Returns the file that the agent gives Redis on this host.
    package static func redisConfiguration(given parameter: String?) -> String {
        parameter ?? (File.isRegular("/etc/redis.conf") ? "/etc/redis.conf" : "/etc/redis/redis.conf")
    }

    /// Describes the loss if a Redis primary would come back from a crash with its last snapshot, which its replicas then copy.
    package static func lossInCrash(of primitive: ConfiguredPrimitive, _ file: String, _ reader: ConfigurationReader)
        -> String?
    {
        guard primitive.known.traps.contains(.needsAppendOnlyFile), reader.promotableClone(of: primitive) != nil,
            !DataRisk.redisCrash.isAccepted(in: reader), appendOnlySetting(in: file) == "no"
        else { return nil }
        return
            "a crash of the primary also takes the replicas back to its last snapshot. Set \"appendonly yes\" in \(file) "
            + "on every node; where Redis has data, first run \"redis-cli config set appendonly yes\". "
            + "If it is only a cache, run: \(DataRisk.redisCrash.acceptance(programName: "crm"))"
    }
}

/// Returns the value of `appendonly` after Redis has read a file and those that it includes, or `nil` if that is unknown.
///
/// - Source: The comments in redis.conf of Redis 7.0. The last value wins.
private func appendOnlySetting(in path: String, startingWith initial: String? = "no", depth: Int = 0) -> String? {
    guard depth < 3, File.isRegular(path), let text = try? File.readText(path, limit: 1 << 20) else { return nil }
    return text.split(whereSeparator: \.isNewline).reduce(initial) { value, line in
        let words = line.split(maxSplits: 2) { $0.isWhitespace || $0 == "\"" || $0 == "'" }
        switch words.count > 1 ? words[0].lowercased() : "" {
        case "appendonly": return words[1].lowercased()
        case "include":
            let (pattern, directory) = (String(words[1]), parentDirectory(of: String(words[1])))
            let files: [String] = directoryEntries(directory).map { "\(directory)/\($0)" }.filter {
                fnmatch(pattern, $0, 0) == 0
            }
            return (files.isEmpty && !pattern.contains("*") ? [pattern] : files).reduce(value) {
                appendOnlySetting(in: $1, startingWith: $0, depth: depth + 1)
            }
        default: return value
        }
    }
}
