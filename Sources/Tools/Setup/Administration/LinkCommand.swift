internal import Basics
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import Linux
internal import ToolSupport

/// `corosync link`: shows, adds, changes and removes the links between the nodes.
let linkCommand = Command(
    "link", "Show, add, change or remove links",
    usage: [
        "show", "add NODE=ADDRESS … [options NAME=VALUE …]", "update LINK [NODE=ADDRESS …] [options NAME=[VALUE] …]",
        "remove LINK",
    ],
    details: """
        Changes corosync.conf on all nodes over SSH and reloads it, while resources keep running. The options are those
        of an "interface" section; an empty value restores the default. Removing a link, or changing its addresses or
        port, requires another connected link.
          corosync link add alpha=10.1.0.1 beta=10.1.0.2 options knet_link_priority=2
        """, words: [.choice(["show", "add", "update", "remove"]), .anything]
) { session, arguments in
    let local = try LocalCorosyncConfiguration(session)
    let links = Set(local.settings.nodes.flatMap(\.addresses).map(\.link)).sorted()
    let verbs = ["show", "add", "update", "remove"].filter { $0.hasPrefix(arguments.word(0) ?? "show") }
    let number = arguments.word(1).flatMap { Int($0) }.flatMap { links.contains($0) ? $0 : nil }
    switch (verbs.first, number) {
    case ("show", _): for link in links { show(link, of: local, session.console) }
    case ("add", _):
        let free = links.indices.first { links[$0] != $0 } ?? links.count
        let change = try LinkChange(free, arguments.words.dropFirst(), local.settings)
        let missing = local.settings.nodes.map(\.name).filter { change.addresses?[$0] == nil }
        guard missing.isEmpty else {
            throw CommandFailure.usage("corosync link add: no address specified for \(list(missing, last: "and"))")
        }
        try change.apply("added", session)
    case ("update", let number?):
        try LinkChange(number, arguments.words.dropFirst(2), local.settings).apply("updated", session)
    case ("remove", let number?): try LinkChange(link: number, addresses: nil).apply("removed", session)
    default:
        throw CommandFailure.usage(
            "corosync link: expected show, add NODE=ADDRESS …, update LINK … or remove LINK",
            advice: "Links: " + links.map { String($0) }.joined(separator: ", "))
    }
}

private func show(_ link: Int, of local: LocalCorosyncConfiguration, _ console: Console) {
    console.print("Link \(link):\n  Node addresses:")
    for node in local.settings.nodes {
        for entry in node.addresses where entry.link == link {
            console.print("    Node \(node.id): \(node.name)\t\(entry.address)")
        }
    }
    console.print("\n  Options:")
    let prefix = "totem.interface.\(link)."
    for entry in ConfigurationMap.configuredKeys(of: local.text, file: "").entries(withPrefix: prefix) {
        console.print("    \(entry.key.dropFirst(prefix.count)):\t\(entry.value.rendered)")
    }
    console.print()
}

private struct LinkChange {
    var link: Int
    /// The new addresses by node name, or `nil` to remove the link.
    var addresses: [String: String]?
    var options: [String: String] = [:]
}

extension LinkChange {
    private static let optionNames = [
        "mcastport", "knet_link_priority", "knet_ping_interval", "knet_ping_timeout", "knet_ping_precision",
        "knet_pong_count", "knet_transport",
    ]

    /// Parses `NODE=ADDRESS … [options NAME=VALUE …]`.
    init(_ link: Int, _ words: ArraySlice<String>, _ settings: ClusterSettings) throws(CommandFailure) {
        self.init(link: link, addresses: [:])
        for word in words.prefix(while: { $0 != "options" }) {
            guard let (name, address) = splitPair(word), let node = settings.node(named: name),
                (try? HostAddress.all(of: address)) != nil
            else {
                throw .usage("invalid argument \"\(word)\", expected a cluster node and its address as NODE=ADDRESS")
            }
            addresses?[node.name] = address
        }
        for word in words.drop(while: { $0 != "options" }).dropFirst() {
            guard let (name, value) = splitPair(word), Self.optionNames.contains(name) else {
                throw .usage(
                    "invalid link option \"\(word)\", expected NAME=VALUE",
                    advice: "NAME is \(list(Self.optionNames, last: "or")).")
            }
            options[name] = value
        }
    }

    /// - Parameter outcome: The change as a past participle, for the final message.
    func apply(_ outcome: String, _ session: Session) throws(CommandFailure) {
        let change = try CorosyncFileChange("changing a link", session)
        if addresses != [:] || options["mcastport"] != nil || options["knet_transport"] != nil {
            try requireOtherLink(session)
        }
        let nodes = try change.nodes()
        try change.perform { () throws(CommandFailure) in
            try change.configure(nodes, edit: edited)
        }
        session.console.note("\(outcome) link \(link). To check the links, run: \(session.programName) corosync status")
    }

    private func edited(_ text: String) throws(CommandFailure) -> String {
        do {
            return try ClusterSettings.text(
                text, file: "corosync.conf", link: link, addresses: addresses, options: options)
        } catch {
            throw CommandFailure(.configuration, error.description)
        }
    }

    /// Throws if losing this link would cut this node off from another one, unless forced.
    private func requireOtherLink(_ session: Session) throws(CommandFailure) {
        guard !session.options.forces else { return }
        let snapshot = try session.facilities.observeMessaging(session.root)
        for node in snapshot.nodes
        where !node.isLocal && !node.links.contains(where: { $0.number != link && $0.isConnected }) {
            throw CommandFailure(
                .unsafe, "link \(link) is the only connected link to \(snapshot.name(of: node.id))",
                advice:
                    "Add or repair another link first. To change an address, run: \(session.programName) cluster address NODE ADDRESS"
            )
        }
    }
}
