internal import XMLTree

/// Converts CMAN's cluster.conf(5) (RHEL 5 and 6).
///
/// - Source: cluster.conf(5), cman(5), fenced(8), qdisk(5); its schema cluster.rng.
extension ConvertedConfiguration {
    static func fromClusterConf(_ bytes: [UInt8]) throws(ConversionFailure) -> ConvertedConfiguration {
        let root: XMLElement
        do { root = try XMLElement(parsing: bytes) } catch { throw ConversionFailure("\(error)") }
        guard root.name == "cluster" else {
            throw ConversionFailure("this is not a cluster.conf: the root element is <\(root.name)>, not <cluster>")
        }
        var result = ConvertedConfiguration()
        for attribute in root.attributes {
            switch attribute.name {
            case "name": result.totem.append(.init(key: "cluster_name", value: cleaned(attribute.value)))
            case "config_version": result.totem.append(.init(key: "config_version", value: cleaned(attribute.value)))
            default: result.dropped(attribute, of: root)
            }
        }
        for child in root.children { result.take(child) }
        result.finishClusterConf()
        guard !result.nodes.isEmpty else { throw ConversionFailure("found no <clusternode> element with a name") }
        return result
    }

    private mutating func take(_ element: XMLElement) {
        switch element.name {
        case "clusternodes": for node in element.children { takeNode(node) }
        case "cman": takeCMAN(element)
        case "totem": takeTotem(element)
        case "logging": takeLogging(element)
        case "fencedevices": for device in element.children { takeFenceDevice(device) }
        case "quorumd":
            drop(
                element, "quorum disks are not supported; use two_node with fencing, or an odd number of nodes"
            )
        case "fence_daemon":
            drop(element, "set pcmk_delay_base or pcmk_delay_max on the fence devices to delay fencing")
        case "rm": drop(element, "recreate resources, services and failover domains with 'crm configure'")
        case "dlm", "gfs_controld", "group", "groupd":
            drop(element, "set these options where the daemon is started")
        case "clvmd": drop(element, "configure locking in lvm.conf")
        case "uidgid": drop(element, "add a matching 'uidgid' section manually")
        default: drop(element, "has no equivalent")
        }
    }

    private mutating func takeNode(_ element: XMLElement) {
        guard element.name == "clusternode", let name = element["name"], !name.isEmpty else {
            return drop(element, "is not a <clusternode> with a name")
        }
        var node = Node(
            id: element["nodeid"].flatMap { UInt32($0) } ?? 0, name: Self.cleaned(name), addresses: [Self.cleaned(name)]
        )
        node.votes = element["votes"].flatMap { Int($0) } ?? 1
        if node.id == 0 { note(Int(element.line), "clusternode \(name) has no nodeid; an unused one was assigned") }
        for attribute in element.attributes where !["name", "nodeid", "votes"].contains(attribute.name) {
            dropped(attribute, of: element)
        }
        for child in element.children {
            switch child.name {
            case "altname":
                if let address = child["name"] { node.addresses.append(Self.cleaned(address)) }
                for attribute in child.attributes where attribute.name != "name" { dropped(attribute, of: child) }
            case "fence": reportFenceMethods(child, of: name)
            default: drop(child, "has no equivalent")
            }
        }
        nodes.append(node)
    }

    /// Adds a conversion note for each fence device of a node, telling the user which fencing topology level to define
    /// for it.
    private mutating func reportFenceMethods(_ fence: XMLElement, of node: String) {
        for (level, method) in fence.children("method").enumerated() {
            for device in method.children("device") {
                let options = device.attributes.filter { $0.name != "name" }.map { "\($0.name)=\($0.value)" }
                let detail = options.isEmpty ? "" : " with \(options.joined(separator: " "))"
                note(
                    Int(device.line),
                    "fencing of \(node), level \(level + 1): device '\(device["name"] ?? "?")'\(detail); "
                        + "define the levels with 'crm configure fencing_topology'")
            }
        }
    }

    private mutating func takeFenceDevice(_ element: XMLElement) {
        let options = element.attributes.filter { !["name", "agent"].contains($0.name) }
            .map { "\($0.name)=\(Self.quoted($0.value))" }
        let parameters = options.isEmpty ? "" : " params " + options.joined(separator: " ")
        note(
            Int(element.line),
            "<\(element.name)>: create it with 'crm configure primitive \(element["name"] ?? "fence") "
                + "stonith:\(element["agent"] ?? "AGENT")\(parameters)'")
    }

    /// Quotes a value for the crm shell.
    private static func quoted(_ value: String) -> String { value.contains("\"") ? "'\(value)'" : "\"\(value)\"" }

    private mutating func takeCMAN(_ element: XMLElement) {
        for attribute in element.attributes {
            switch attribute.name {
            case "two_node":
                if attribute.value == "1" { quorum.append(.init(key: "two_node", value: "1")) }
            case "expected_votes":
                // CMAN's two-node mode expects one vote, but votequorum's expects two.
                if element["two_node"] != "1" {
                    quorum.append(.init(key: "expected_votes", value: Self.cleaned(attribute.value)))
                }
            case "port": port = Self.cleaned(attribute.value)
            case "keyfile": totem.append(.init(key: "keyfile", value: Self.cleaned(attribute.value)))
            case "transport", "broadcast":
                note(
                    Int(element.line),
                    "<cman> \(attribute.name)=\"\(attribute.value)\": the knet transport is used instead")
            default: dropped(attribute, of: element)
            }
        }
        for child in element.children {
            drop(child, "the knet transport uses unicast, so it needs no multicast address")
        }
    }

    private static let totemKeys = [
        "token", "consensus", "join", "send_join", "merge", "downcheck", "token_retransmit", "hold",
        "token_retransmits_before_loss_const", "fail_recv_const", "seqno_unchanged_const", "window_size",
        "max_messages", "miss_count_const", "netmtu", "secauth", "keyfile", "heartbeat_failures_allowed",
        "max_network_delay",
    ]

    private mutating func takeTotem(_ element: XMLElement) {
        for attribute in element.attributes {
            switch attribute.name {
            case "rrp_mode":
                if attribute.value != "none" {
                    totem.append(.init(key: "link_mode", value: attribute.value == "active" ? "active" : "passive"))
                }
            case let key where Self.totemKeys.contains(key):
                totem.append(.init(key: key, value: Self.cleaned(attribute.value)))
            default: dropped(attribute, of: element)
            }
        }
        for child in element.children { drop(child, "links are defined by the addresses in the nodelist") }
    }

    private mutating func takeLogging(_ element: XMLElement) {
        let keys = ["to_syslog", "to_logfile", "logfile", "syslog_facility", "debug"]
        for attribute in element.attributes {
            switch attribute.name {
            case let key where keys.contains(key):
                logging.append(.init(key: key, value: Self.cleaned(attribute.value)))
            case "syslog_priority", "logfile_priority":
                let value = attribute.value == "error" ? "err" : attribute.value
                logging.append(.init(key: attribute.name, value: Self.cleaned(value)))
            default: dropped(attribute, of: element)
            }
        }
        for child in element.children { drop(child, "set per-subsystem log levels in 'logger_subsys' sections") }
    }

    private mutating func finishClusterConf() {
        numberNodes()
        let linkCount = nodes.map(\.addresses.count).max() ?? 1
        for node in nodes where node.addresses.count != linkCount {
            note(0, "node \(node.name) has fewer addresses than other nodes; it needs \(linkCount) ringN_addr lines")
        }
        if !totem.contains(where: { $0.key == "token" }) {
            note(0, "no token timeout is set: CMAN's default was 10000 ms, but Lockstep's is 3000 ms for two nodes")
        }
    }

    /// Tells the user, in a conversion note, that an element was dropped because it has no equivalent. Does the same
    /// for each of its descendants.
    private mutating func drop(_ element: XMLElement, _ reason: String) {
        let name = element["name"] ?? element["ref"]
        note(Int(element.line), "<\(element.name)>\(name.map { " '\($0)'" } ?? ""): \(reason)")
        for part in element.children { drop(part, "part of <\(element.name)>") }
    }

    private mutating func dropped(_ attribute: XMLElement.Attribute, of element: XMLElement) {
        note(Int(element.line), "<\(element.name)> \(attribute.name)=\"\(attribute.value)\": has no equivalent")
    }
}
