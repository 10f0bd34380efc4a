internal import Basics
internal import CRMSyntax
package import ToolSupport

/// A template for the resources of a common service, such as a web server with its IP address. crmsh calls this a
/// script.
///
/// - Source: the configuration that crmsh 4.4.1 generates for its scripts of the same names. The differences
///   are the address agent, and that stateless services are cloned.
package struct ServiceScript: Sendable {
    /// Another service template that this one depends on. Its resource is placed earlier in the same group, so it
    /// starts first.
    package struct ScriptDependency: Sendable {
        package var script: String
        /// The suffix that is appended to the service's ID to form the dependency's resource ID, as in `web-vip`.
        package var ending: String
        /// Whether the dependency is omitted if no parameters are given for it.
        package var isOptional = true
    }

    package var name: String
    package var summary: String
    /// The agent, such as `ocf:heartbeat:apache`.
    package var agent: String
    /// The clauses that follow the parameters in the `primitive` statement.
    var settings: String
    package var needs: [ScriptDependency] = []
    /// Example values for the required parameters.
    var example: String
    /// Whether the service keeps no data, so that it can run on all nodes while only its address moves.
    package var isStateless = false

    package static let all = [
        ServiceScript(
            name: "apache", summary: "Apache web server with a virtual IP address", agent: "ocf:heartbeat:apache",
            settings: "op start timeout=40 op stop timeout=60 op monitor interval=10 timeout=20", needs: webNeeds,
            example: "id=web virtual-ip:ip=10.0.0.10"),
        ServiceScript(
            name: "nginx", summary: "Nginx web server with a virtual IP address", agent: "ocf:heartbeat:nginx",
            settings: "op start timeout=40 op stop timeout=60 op monitor interval=10 timeout=30", needs: webNeeds,
            example: "id=web virtual-ip:ip=10.0.0.10", isStateless: true),
        ServiceScript(
            name: "haproxy", summary: "HAProxy", agent: "systemd:haproxy", settings: "op monitor interval=10s",
            needs: [ScriptDependency(script: "virtual-ip", ending: "vip")], example: "id=proxy virtual-ip:ip=10.0.0.10",
            isStateless: true),
        ServiceScript(
            name: "database", summary: "MySQL or MariaDB", agent: "ocf:heartbeat:mysql",
            settings: "op start timeout=120s op stop timeout=120s op monitor interval=20s timeout=30s",
            example: "id=db"),
        ServiceScript(
            name: "filesystem", summary: "File system mounted by the cluster",
            agent: "ocf:heartbeat:Filesystem",
            settings: "meta target-role=Stopped op start timeout=60s op stop timeout=60s "
                + "op monitor interval=20s timeout=40s",
            example: "id=data device=/dev/sdb1 directory=/srv fstype=ext4"),
        ServiceScript(
            name: "virtual-ip", summary: "Virtual IP address", agent: "ocf:lockstep:VirtualIP",
            settings: "op start timeout=20 op stop timeout=20 op monitor interval=10 timeout=20",
            example: "id=vip ip=10.0.0.10"),
    ]

    /// The name of the one script that is a procedure on the nodes rather than a template: `DatabaseSetup`.
    static let postgreSQL = "postgresql"
    static let names = all.map(\.name) + [postgreSQL]

    /// The beginnings of the parameter names that only IPaddr2 has.
    private static let ipaddr2Parameters = [
        "broadcast=", "iflabel=", "lvs_", "mac=", "clusterip_hash=", "unique_clone_address=", "arp_interval=",
        "arp_count_refresh=", "arp_bg=", "arp_sender=", "send_arp_opts=", "flush_routes=", "run_arping=", "nodad=",
        "noprefixroute=", "preferred_lft=", "network_namespace=", "monitor_retries=",
    ]

    private static let webNeeds = [
        ScriptDependency(script: "filesystem", ending: "fs"), ScriptDependency(script: "database", ending: "db"),
        ScriptDependency(script: "virtual-ip", ending: "vip", isOptional: false),
    ]

    package static func named(_ name: String) throws(CommandFailure) -> ServiceScript {
        if let script = all.first(where: { $0.name == name }) { return script }
        throw .noSuchObject(
            "script \"\(name)\" does not exist",
            advice: suggestion(for: name, among: names)
                ?? "Available scripts: \(list(names, last: "and")). For other services, use: crm configure primitive"
        )
    }

    /// Returns the configuration statements for arguments such as `id=web` and `virtual-ip:ip=10.0.0.10`.
    package func lines(_ answers: [String]) throws(CommandFailure) -> [[String]] {
        var values: [String: [String]] = [:]
        var ids: [String: String] = [:]
        var wantsAllNodes: Bool?
        for answer in answers {
            guard let pair = splitPair(answer) else {
                throw .usage(
                    "script \(name): unexpected argument \"\(answer)\", expected NAME=VALUE",
                    advice: "For example: \(example)")
            }
            let colon = pair.name.firstIndex(of: ":")
            let script = colon.map { String(pair.name[..<$0]) } ?? name
            let parameter = colon.map { String(pair.name[pair.name.index(after: $0)...]) } ?? pair.name
            guard script == name || needs.contains(where: { $0.script == script }) else {
                throw .usage(
                    "script \(name): unknown prefix \"\(script):\" in \"\(pair.name)\"",
                    advice: suggestion(for: script, among: needs.map(\.script))
                        ?? "Valid prefixes: \(list([name] + needs.map(\.script), last: "and")).")
            }
            if parameter == "install" {
                throw .usage(
                    "script \(name) does not install packages",
                    advice: "Install the packages on every node, and omit \(answer).")
            }
            if parameter == "id" {
                ids[script] = pair.value
            } else if pair.name == "all-nodes" {
                wantsAllNodes = Bool(flagText: pair.value)
                if wantsAllNodes == nil {
                    throw .usage("script \(name): all-nodes must be true or false, not \"\(pair.value)\"")
                }
            } else {
                values[script, default: []].append("\(parameter)=\(pair.value)")
            }
        }
        guard let id = ids[name] else {
            throw .usage("script \(name): the id parameter is required", advice: "For example: \(example)")
        }
        var lines: [[String]] = []
        var members: [String] = []
        var hasData = false
        for need in needs where !need.isOptional || ids[need.script] != nil || values[need.script] != nil {
            let member = ids[need.script] ?? "\(id)-\(need.ending)"
            members.append(member)
            hasData = hasData || need.script != "virtual-ip"
            lines.append(try Self.named(need.script).line(member, values[need.script] ?? []))
        }
        guard wantsAllNodes != true || !hasData && needs.contains(where: { $0.script == "virtual-ip" }) else {
            throw .usage("script \(name): all-nodes is only for a service without a file system or database")
        }
        let isOnAllNodes = wantsAllNodes ?? (isStateless && !hasData && !members.isEmpty)
        return lines + [line(id, values[name] ?? [])]
            + Self.arrangement(of: id, needing: members, onAllNodes: isOnAllNodes)
    }

    /// Returns the statements that tie a service to the resources that it needs. `g-ID` is what moves in either case.
    ///
    /// On all nodes, the first failure moves the addresses, which is faster than any restart. The failed instance is
    /// started again after a minute, or at once if no other is left.
    static func arrangement(of id: String, needing members: [String], onAllNodes: Bool) -> [[String]] {
        let (group, clone) = ("g-\(id)", "\(id)-clone")
        guard onAllNodes else { return members.isEmpty ? [] : [["group", group] + members + [id]] }
        let lines = [
            ["clone", clone, id, "meta", "migration-threshold=1", "keep-last-instance=true", "failure-timeout=60s"]
        ]
        guard !members.isEmpty else { return lines }
        return lines + [
            ["group", group] + members, ["colocation", "\(group)-with-\(clone)", "inf:", group, clone],
            ["order", "\(clone)-before-\(group)", "Optional:", clone, group, "symmetrical=false"],
        ]
    }

    /// Returns the `primitive` statement of the service itself, with `values` as its parameters.
    package func line(_ id: String, _ values: [String]) -> [String] {
        // Scripts that were written for crmsh may use any parameter of IPaddr2.
        let needsIPaddr2 =
            name == "virtual-ip"
            && values.contains { value in
                Self.ipaddr2Parameters.contains(where: { value.hasPrefix($0) })
            }
        return ["primitive", id, needsIPaddr2 ? "ocf:heartbeat:IPaddr2" : agent]
            + (values.isEmpty ? [] : ["params"] + values)
            + settings.split(separator: " ").map(String.init)
    }
}
