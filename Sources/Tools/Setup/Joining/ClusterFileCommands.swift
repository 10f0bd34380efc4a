internal import APIMessages
internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import Linux
internal import ToolSupport

// Commands that change the files shared by all nodes, on all nodes together and while resources keep running.

/// `cluster address`: changes a node's address, for example to move it to another network.
let addressCommand = Command(
    "address", "Change the address of a node", usage: ["NODE ADDRESS …"],
    details: """
        Updates corosync.conf on all nodes. The node stays reachable at both addresses during the change, so no
        resources stop. Add the new address to the host first, and keep the old one until the command has finished. With
        several links, specify one address per link, in link order.
          cluster address beta 192.168.7.2

        If the address changed while NODE was down, run this command on an online node, and again on NODE before
        starting it.
        """, words: [.node]
) { session, arguments in
    guard let name = arguments.word(0), arguments.words.count > 1 else {
        throw CommandFailure.usage("cluster address: expected NODE ADDRESS …")
    }
    let addresses = Array(arguments.words.dropFirst())
    let settings = try LocalCorosyncConfiguration(session).settings
    guard let node = settings.node(named: name) else {
        throw CommandFailure.noSuchObject(
            "node \"\(name)\" does not exist; the cluster nodes are: \(settings.nodes.map(\.name).joined(separator: ", "))"
        )
    }
    if let owner = settings.nodes.first(where: { other in
        other.id != node.id && other.addresses.contains { addresses.contains($0.address) }
    }) {
        throw CommandFailure(
            .exists, "that address is already used by node \(owner.name) (\(owner.addresses[0].address))")
    }
    for address in addresses {
        // The daemon cannot start with a host name that does not resolve.
        do { _ = try HostAddress.all(of: address) } catch {
            throw CommandFailure(
                .dataError, "\"\(address)\" is neither an IP address nor a resolvable host name: \(error)")
        }
    }
    let step = ClusterFileChange.Step.setAddresses(NamedNode(id: node.id, name: node.name), addresses)
    let isOnline = try changeFiles(step, session)
    let places = addresses.joined(separator: " and ")
    session.console.note("changed the address of \(name) to \(places)")
    guard isOnline else { return }
    if try session.connection().activity()?.members.contains(node.name) == false {
        session.console.note(
            "\(name) is offline and missed this change. Before starting it, "
                + "copy \(NodeDirectory(root: session.root).configuration) to it"
        )
    } else {
        session.console.note(
            "you can remove the old address once all links are connected. To check, run: \(session.programName) corosync status"
        )
    }
}

/// `cluster rename`: changes `cluster_name`.
let renameCommand = Command(
    "rename", "Rename the cluster", usage: ["NAME"],
    details: """
        Changes cluster_name in corosync.conf on all nodes, and the cluster-name option. Resources keep running.
        """
) { session, arguments in
    guard let name = arguments.word(0), arguments.words.count == 1 else {
        throw CommandFailure.usage("cluster rename: expected a name")
    }
    try changeFiles(.setName(name), session)
    try session.run(["configure", "property", "cluster-name=\(name)"])
    session.console.note("renamed the cluster to \"\(name)\"")
    guard try LocalCorosyncConfiguration(session).settings.quorum.device != nil else { return }
    session.console.warning(
        "the quorum device's certificates are valid only for the old name. To replace them, run: "
            + "\(session.programName) cluster remove --qdevice, then \(session.programName) cluster init qdevice --qnetd-hostname HOST"
    )
}

/// `cluster key`: adds or replaces the cluster's authentication key.
let newKeyCommand = Command(
    "key", "Add or replace the cluster's authentication key", usage: ["--new"],
    details: """
        All nodes write the new key and accept both keys until every node has it, so membership and resources are not
        affected. In a cluster without a key, this also turns encryption on in corosync.conf. The key is sent encrypted,
        but to every member. If a foreign host may have become one, distribute a new key yourself instead: run "crm
        keygen --force" on one node, copy the file to the other nodes, and then run "corosync-cfgtool -R".
        """, options: [CommandOption("new", "Generate a new key and switch all nodes to it")]
) { session, arguments in
    guard arguments.has("new") else {
        throw CommandFailure.usage("cluster key: specify --new to add or replace the key on all nodes")
    }
    let isFirstKey = (try? session.connection().activity())?.lacksKey == true
    try changeFiles(.setKey(newClusterKey()), session)
    if isFirstKey {
        guard session.wait.forActivity(within: 30, where: { !$0.lacksKey }) != nil else {
            throw CommandFailure(
                .unavailable, "the key was written, but is not in use, because not all nodes have loaded it",
                advice: "To try again, run: \(session.programName) corosync reload")
        }
        return session.console.note("all nodes now authenticate and encrypt their traffic with a new key")
    }
    session.console.note("all nodes now use a new key")
    session.console.note("the old key is no longer valid; unused invitations still work")
}

/// Applies a change to the files on all members or, if the daemon is not running, on this host only.
///
/// - Returns: Whether the change was applied cluster-wide.
@discardableResult private func changeFiles(
    _ step: ClusterFileChange.Step, _ session: Session
) throws(CommandFailure) -> Bool {
    try session.options.refuseConfirmWithin(of: "changes to corosync.conf or the cluster key")
    let cluster = try LocalCorosyncConfiguration(session)
    let change = ClusterFileChange(step, basis: cluster.settings.nodeListDigest)
    guard (try? session.connection().activity()) != nil else {
        guard case .setAddresses = step else {
            throw CommandFailure(
                .unavailable, "lockstepd is not running on this node",
                advice: "To start it, run: \(session.programName) cluster start")
        }
        let text: String
        do { text = try ClusterSettings.text(cluster.text, file: cluster.directory.configuration, after: change) } catch
        {
            throw CommandFailure(.configuration, error.description)
        }
        try writeFile(cluster.directory.configuration, Array(text.utf8), mode: nil)
        session.console.note("lockstepd is not running on this node, so only the local corosync.conf was changed")
        return false
    }
    try session.connection().perform(.changeFiles(change))
    return true
}
