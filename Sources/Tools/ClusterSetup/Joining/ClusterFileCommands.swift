internal import APIMessages
internal import ClusterConfiguration
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import NetworkAddresses
internal import ToolReports

// What all nodes have alike in their files, and change together while services run.

/// `cluster address`: a node moves to another network.
let addressCommand = Command(
    "address", "Tell the cluster a node's new address", usage: ["NODE ADDRESS …"],
    details: """
        All members change corosync.conf and hear the node at both places until it answers at the new one: no service stops. Give the
        machine the new address first, beside the old one. With several links, give an address for each, in their order.
          cluster address beta 192.168.7.2

        Was the machine moved while it was off? Then type this on a member, and the same on the machine before it starts.
        """, words: [.node]
) { session, arguments in
    guard let name = arguments.word(0), arguments.words.count > 1 else {
        throw CommandFailure.usage("cluster address: expected a node and its new address")
    }
    let addresses = Array(arguments.words.dropFirst())
    let settings = try PresentCluster(session).settings
    guard let node = settings.node(named: name) else {
        throw CommandFailure.noSuchObject(
            "there is no node \"\(name)\"; the cluster has \(settings.nodes.map(\.name).joined(separator: ", "))")
    }
    if let owner = settings.nodes.first(where: { other in
        other.id != node.id && other.addresses.contains { addresses.contains($0.address) }
    }) {
        throw CommandFailure(.exists, "\(owner.name) has that address: \(owner.addresses[0].address)")
    }
    for address in addresses {
        // No daemon starts with a name that its machine does not know.
        do { _ = try HostAddress.all(of: address) } catch {
            throw CommandFailure(
                .dataError, "\"\(address)\" is no address, and no name that this machine knows: \(error)")
        }
    }
    let step = ClusterFileChange.Step.setAddresses(NamedNode(id: node.id, name: node.name), addresses)
    let isOnline = try changeFiles(step, session)
    let places = addresses.joined(separator: " and ")
    session.console.note("\(name) is at \(places) now")
    guard isOnline else { return }
    if try session.connection().activity()?.members.contains(node.name) == false {
        session.console.note(
            "\(name) has not heard of it, and cannot start with its old file: copy \(NodeDirectory(root: session.root).configuration) there"
        )
    } else {
        session.console.note("its former address may go once all hear it there: \(session.programName) corosync status")
    }
}

/// `cluster rename`: another `cluster_name`.
let renameCommand = Command(
    "rename", "Give the cluster another name", usage: ["NAME"],
    details: """
        Changes cluster_name in corosync.conf on all members, and the cluster-name that rules and status know. Services run on.
        """
) { session, arguments in
    guard let name = arguments.word(0), arguments.words.count == 1 else {
        throw CommandFailure.usage("cluster rename: expected a name")
    }
    try changeFiles(.setName(name), session)
    try session.run(["configure", "property", "cluster-name=\(name)"])
    session.console.note("the cluster is called \"\(name)\" now")
}

/// `cluster key`: another secret for what nodes say to each other.
let newKeyCommand = Command(
    "key", "Replace the key with which nodes talk to each other", usage: ["--new"],
    details: """
        All members write a new key, and understand both until everybody has it: no ring ends, no service stops. It travels under the
        old key. If a stranger may have that one, carry the new key yourself: crm keygen --force on one node, copy the file to the
        others, then corosync-cfgtool -R.
        """, options: [CommandOption("new", "Make one, and have all nodes use it")]
) { session, arguments in
    guard arguments.has("new") else {
        throw CommandFailure.usage("cluster key: --new replaces the key on all nodes")
    }
    try changeFiles(.setKey(newClusterKey()), session)
    session.console.note("all nodes have a new key")
    session.console.note("invitations that nobody has used yet still work; copies of the old key are worth nothing now")
}

/// Has all members change their files; where no daemon runs, this machine's alone.
///
/// - Returns: whether the cluster has done it.
@discardableResult private func changeFiles(
    _ step: ClusterFileChange.Step, _ session: Session
) throws(CommandFailure) -> Bool {
    try session.refuseTrial(of: "a change of corosync.conf or of the key")
    let cluster = try PresentCluster(session)
    let change = ClusterFileChange(step, basis: cluster.settings.nodeListDigest)
    guard (try? session.connection().activity()) != nil else {
        guard case .setAddresses = step else {
            throw CommandFailure(
                .unavailable, "no daemon runs here", advice: "Start it first: \(session.programName) cluster start")
        }
        let text: String
        do { text = try ClusterSettings.text(cluster.text, file: cluster.directory.configuration, after: change) } catch
        {
            throw CommandFailure(.configuration, error.description)
        }
        try writeFile(cluster.directory.configuration, Array(text.utf8), mode: nil)
        session.console.note("no daemon runs here: only this machine's corosync.conf was changed")
        return false
    }
    try session.connection().perform(.changeFiles(change))
    return true
}
