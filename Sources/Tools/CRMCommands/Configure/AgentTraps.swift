internal import Agents
internal import Applications
internal import Basics
internal import CIBReading
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport
internal import XMLTree

/// Finds the known defects of stock agents that a configuration would run into.
struct AgentTraps {
    private let session: Session

    init(_ session: Session) { self.session = session }

    /// Returns a warning for each `KnownAgent.Trap` that a resource would fall into with the software of this host.
    func warnings(in reader: ConfigurationReader) -> [String] {
        reader.primitives { !KnownAgent(AgentReference(of: $0)).traps.isEmpty }.flatMap { primitive in
            primitive.known.traps.compactMap { warning(about: $0, primitive, reader) }.map { "\(primitive.id): \($0)" }
        }
    }

    private func warning(
        about trap: KnownAgent.Trap, _ primitive: ConfiguredPrimitive, _ reader: ConfigurationReader
    ) -> String? {
        guard let agent = AgentReference(of: primitive.element) else { return nil }
        func parameter(_ name: String) -> String? { reader.parameters(of: primitive).first { $0.name == name }?.value }
        let clone = reader.promotableClone(of: primitive)
        switch trap {
        case .needsNotifications:
            guard let clone, Bool(flagText: clone.meta["notify"] ?? "") != true else { return nil }
            return "\(agent) cannot manage replication unless its clone has notify=true. To set it, run: "
                + "\(session.programName) resource meta \(clone.id) set notify true"
        case .missesNumericProtocol:
            // The agent has no version of its own. Once fixed, it accepts "6" as an alternative to "tcp".
            guard session.agents.source(of: agent)?.contains("|6") == false,
                systemCommand("iptables", ["--version"])?.lines.first?.contains("v1.8.9 ") == true
            else { return nil }
            return "with iptables 1.8.9, this version of \(agent) never removes its rule, so the port stays blocked. "
                + "Install resource-agents 4.14.0 or later, or another version of iptables."
        case .matchesTargetAsPattern:
            guard let target = parameter("target").map(resolvedPath),
                let sign = target.first(where: "+*?^$([{".contains)
            else {
                return nil
            }
            return "\(agent) does not recognize its link, because \(target) contains \"\(sign)\". The start fails, and "
                + "the stop can fail too, which gets the node fenced. Rename the target."
        case .needsAppendOnlyFile:
            let path =
                parameter("config") ?? (File.isRegular("/etc/redis.conf") ? "/etc/redis.conf" : "/etc/redis/redis.conf")
            guard clone != nil, appendOnlySetting(in: path) == "no" else { return nil }
            return "a Redis primary that crashes is promoted again with its last snapshot, if any, and its replicas "
                + "then discard their newer data. On every node, run \"redis-cli config set appendonly yes\", and "
                + "then set \"appendonly yes\" in \(path)."
        }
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
