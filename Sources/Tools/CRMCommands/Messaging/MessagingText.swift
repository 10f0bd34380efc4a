internal import Basics
internal import CommandSession
internal import ToolSupport

/// Formats a `MessagingSnapshot` as a one-page text report.
struct MessagingText {
    let snapshot: MessagingSnapshot
    /// The width at which to wrap lines, or `nil` for no wrapping.
    var width: Int?
    let styled: (String, TextStyle) -> String

    func render() -> String {
        var lines = head + quorum + nodes + groups + supervised + traffic
        lines.append("")
        lines.append(
            "Use --map to show the \(snapshot.map.count) configuration map keys, "
                + "or --statistics to show the \(snapshot.statistics.count) statistics.")
        let text = lines.joined(separator: "\n")
        return (width.map { wrapped(text, to: $0) } ?? text) + "\n"
    }

    private var head: [String] {
        let members = snapshot.ring.members.map(snapshot.name).joined(separator: " ")
        let name = snapshot.clusterName.isEmpty ? "" : " of cluster \(snapshot.clusterName)"
        return [
            "Messaging layer" + name
                + " as seen from node \(snapshot.name(of: snapshot.localNode)) (id \(snapshot.localNode))",
            "  * Transport: \(snapshot.transport), "
                + (snapshot.isEncrypted ? "encrypted" : styled("not encrypted", .yellow)),
            "  * Ring: \(snapshot.ring.id), members [ \(members) ]",
        ]
    }

    private var quorum: [String] {
        let quorum = snapshot.quorum
        let state = quorum.isQuorate ? styled("quorate", .green) : styled("not quorate", .red)
        guard quorum.quorum > 0 else { return ["  * Quorum: \(state) (no quorum provider)"] }
        let flags = quorum.flags.isEmpty ? "" : ", " + quorum.flags.joined(separator: " ")
        return [
            "  * Quorum: \(state), \(quorum.totalVotes) of \(quorum.expectedVotes) votes, \(quorum.quorum) needed\(flags)"
        ]
    }

    // MARK: Nodes and links

    private var nodes: [String] {
        var lines = ["", styled("Nodes", .bold) + ":"]
        for node in snapshot.nodes {
            let votes = node.votes.map { ", \($0) vote\($0 == 1 ? "" : "s")" } ?? ""
            let joins = node.joinCount.map { $0 > 1 ? ", joined \($0) times" : "" } ?? ""
            lines.append("  * \(node.name ?? "node") (id \(node.id)): \(state(node))\(votes)\(joins)")
            lines += node.links.map(line)
        }
        return lines
    }

    private func state(_ node: MessagingSnapshot.Node) -> String {
        if node.isLocal { return "this node" }
        switch (node.isMember, node.isReachable) {
        case (true, true): return "member"
        case (true, false): return styled("member, unreachable", .yellow)
        case (false, true): return styled("reachable, not a member", .yellow)
        case (false, false): return styled("not a member", .red)
        }
    }

    private func line(_ link: MessagingSnapshot.Link) -> String {
        var words = ["link \(link.number)", "\(link.source) → \(link.destination)"]
        words.append(link.isConnected ? styled("connected", .green) : styled("down", .red))
        if link.mtu > 0 { words.append("mtu \(link.mtu)") }
        if let latency = link.latency, latency > 0 { words.append("latency \(Self.milliseconds(latency))") }
        if let sent = link.sentBytes, let received = link.receivedBytes {
            words.append("\(Self.size(sent)) out, \(Self.size(received)) in")
        }
        // Kronosnet counts the link's initial state as one down event.
        if let count = link.downCount, count > 1 { words.append("went down \(count) times") }
        if let count = link.errorCount, count > 0 { words.append(styled("\(count) errors", .yellow)) }
        return "      " + words.joined(separator: ", ")
    }

    // MARK: Groups and traffic

    private var groups: [String] {
        var lines = ["", styled("Groups", .bold) + ":"]
        for group in snapshot.groups {
            let members = group.members.map { "\(snapshot.name(of: $0.node)) (process \($0.process))" }
            lines.append("  * \(group.name): \(members.joined(separator: ", "))")
        }
        if snapshot.groups.isEmpty { lines.append("  * none") }
        return lines
    }

    /// The processes under `lockstep supervise` or libsam, from the `resources.process` keys.
    private var supervised: [String] {
        let prefix = "resources.process."
        let keys = snapshot.map.filter { $0.key.hasPrefix(prefix) }
        let values = Dictionary(keys.map { ($0.key, $0.value.text) }) { first, _ in first }
        let lines = keys.compactMap { entry -> String? in
            guard entry.key.hasSuffix(".state") else { return nil }
            let process = entry.key.dropFirst(prefix.count).prefix { $0 != "." }
            let recovery = values["\(prefix)\(process).recovery"].map { ", recovery by \($0)" } ?? ""
            let isWell = entry.value.text == "running" || entry.value.text == "stopped"
            return "  * process \(process): " + styled(entry.value.text, isWell ? .green : .yellow) + recovery
        }
        return lines.isEmpty ? [] : ["", styled("Supervised", .bold) + ":"] + lines
    }

    private var traffic: [String] {
        func count(_ name: String) -> String { snapshot.statistic("stats.srp.\(name)").map { String($0) } ?? "?" }
        var lines = [
            "", styled("Counters since startup", .bold) + ":",
            "  * Tokens: \(count("orf_token_rx")) received, \(count("operational_token_lost")) lost",
            "  * Messages: \(count("mcast_tx")) sent, \(count("mcast_rx")) received, \(count("mcast_retx")) retransmitted, "
                + "\(count("rx_msg_dropped")) packets rejected",
            "  * Rings: \(count("operational_entered")) formed, \(count("gather_entered")) gather rounds, "
                + "\(count("consensus_timeouts")) consensus timeouts",
            "  * Clients: \(snapshot.statistic("stats.ipcs.global.active").map { String($0) } ?? "?") connected",
        ]
        if snapshot.statistic("stats.srp.firewall_enabled_or_nic_failure") == 1 {
            lines.append(
                "  * "
                    + styled(
                        "This node is receiving no cluster traffic. Check the firewall and the network interface.", .red
                    ))
        }
        return lines
    }

    static func milliseconds(_ microseconds: Int64) -> String {
        let tenths = (microseconds + 50) / 100
        return "\(tenths / 10).\(tenths % 10) ms"
    }

    static func size(_ bytes: Int64) -> String {
        for (unit, factor) in [("GB", Int64(1_000_000_000)), ("MB", 1_000_000), ("kB", 1000)] where bytes >= factor {
            let tenths = bytes / (factor / 10)
            return "\(tenths / 10).\(tenths % 10) \(unit)"
        }
        return "\(bytes) B"
    }
}
