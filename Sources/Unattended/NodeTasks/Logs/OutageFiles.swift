package import APIClient
package import APIMessages
internal import Basics
internal import CorosyncConf
internal import Glibc
package import Incidents
internal import JSONText
internal import Linux
internal import NodeSupport

/// The outages that this node has recorded in its timeline, and its copies of those of the other nodes.
///
/// - Source: docs/how-to/history.md.
package struct OutageFiles: Sendable {
    private let timeline: String
    /// The path of the copies.
    package var copies: String { timeline + ".others" }

    package init(root: String?) { timeline = NodeDirectory(root: root).timeline }

    package init(timeline: String) { self.timeline = timeline }

    /// Reads this node's outages. Most lines of the timeline are about something else, and are not parsed.
    package func own() -> OutageLog {
        var (history, since) = (OutageHistory(), Double?.none)
        for path in [timeline + ".old", timeline] {
            for line in ((try? File.read(path)) ?? []).split(separator: UInt8(ascii: "\n")) {
                let isWanted =
                    since == nil || ["outage-", "daemon-started"].contains { line.prefix(80).contains(text: $0) }
                guard isWanted, let event = try? TimelineEvent(line: line) else { continue }
                since = since ?? event.seconds
                history.note(event)
            }
        }
        return OutageLog(history.outages, since: since ?? 0)
    }

    /// Returns the copies by node name.
    package func others() -> [String: OutageLog] {
        guard case .object(let members)? = try? JSON(parsing: try File.read(copies)) else { return [:] }
        return Dictionary(members.compactMap { member in OutageLog(member.value).map { (member.name, $0) } }) { $1 }
    }

    /// Returns the copies, after asking some members for their present logs.
    ///
    /// - Parameter ask: Returns a member's answer to the task `outages`.
    package func others(asking members: [String], _ ask: (String) -> String?) -> [String: OutageLog] {
        var logs = others()
        for node in members {
            let before = Double(WallTime.now().seconds)
            guard let json = ask(node).flatMap({ try? JSON(parsing: $0.utf8) }),
                var log = OutageLog(json, asked: before...max(before, Double(WallTime.now().seconds)))
            else { continue }
            if let earlier = logs[node] { log.extend(with: earlier) }
            logs[node] = log
        }
        return logs
    }

    func copyOthers(_ local: LocalNode) throws {
        let (client, now) = (local.client(), Double(WallTime.now().seconds))
        let status = try client.status()
        let logs = others(asking: status.members.filter { $0 != status.node }) { node in
            if case .text(let text)? = try? client.send(.runTask(NodeTask(.outages), node: node)) { text } else { nil }
        }
        var model = stat()
        guard logs != others(), stat(timeline, &model) == 0 else { return }
        let json = JSON.object(logs.sorted { $0.key < $1.key }.map { JSON.Member($0.key, $0.value.json(at: now)) })
        try File.replace(
            copies, with: Array(json.text.utf8),
            permissions: .owned(user: model.st_uid, group: model.st_gid, mode: model.st_mode & 0o777))
    }
}

extension OutageHistory {
    /// Takes any event of a timeline.
    package mutating func note(_ event: TimelineEvent) {
        // The previous daemon did not see how its outages ended.
        if event.name == "daemon-started" { return closeAll() }
        if let event = OutageEvent(name: event.name, fields: event.fields) { add(event) }
    }
}

extension OutageLog {
    /// Returns the outages of all nodes.
    ///
    /// - Parameter activity: Tells which are still going on. Without it, none is.
    package static func merging(own: [Outage], _ others: [String: OutageLog], _ activity: NodeStatus?, node: String)
        -> [Outage]
    {
        var logs = others
        for name in logs.keys {
            logs[name]?.close { activity?.members.contains(name) == true && activity?.outages[$0] != nil }
        }
        logs[node] = OutageLog(own, since: 0)
        return merging(logs)
    }
}
