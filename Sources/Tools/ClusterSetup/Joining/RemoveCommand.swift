internal import APIMessages
internal import ClusterCommands
internal import ClusterConfiguration
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Fencing
internal import Glibc
internal import ToolReports

/// `cluster remove`: a node leaves for good.
let removeCommand = Command(
    "remove", ["delete"], "Take a node out of the cluster for good", usage: ["NODE", "--force"],
    details: """
        A node that runs is stopped first: its resources move away. Then all members forget it. A machine that is dead, or lost, is
        removed the same way. With --force and without NODE, a machine that the cluster has removed gives up its own configuration,
        so that it can join again, or begin a cluster of its own.
        """,
    options: mannerOptions + [
        CommandOption("cluster-node", "c", value: "NODE", "The same as NODE")
    ] + foreignOptions.map(\.option), words: [.node]
) { session, arguments in
    try arguments.refuse(foreignOptions, of: "remove")
    try session.refuseTrial(of: "the removal of a node")
    let names = arguments.words + arguments.all("cluster-node")
    if names.isEmpty, session.options.forces { return try giveUp(session) }
    guard !names.isEmpty else { throw CommandFailure.usage("cluster remove: which node?") }
    for name in names { try remove(name, session, isQuiet: arguments.has("quiet")) }
}

private let foreignOptions = [ForeignOption("qdevice", nil, "Remove section 'device' from corosync.conf.")]

private func remove(_ name: String, _ session: Session, isQuiet: Bool) throws(CommandFailure) {
    let program = session.programName
    guard let activity = try session.connection().activity() else {
        throw CommandFailure(.unavailable, "this is a file, and no cluster")
    }
    let settings = try PresentCluster(session).settings
    guard
        let node = settings.nodes.first(where: {
            NodeName(name).matches($0.name) || $0.addresses.contains { $0.address == name }
        })
    else {
        throw .noSuchObject(
            "there is no node \"\(name)\"; the cluster has \(settings.nodes.map(\.name).joined(separator: ", "))")
    }
    guard node.name != activity.node else {
        let other = activity.members.first { $0 != node.name }
        throw CommandFailure(
            .unsafe, "\(node.name) is this node: another one must remove it",
            advice: other.map { "On \($0), type: \(program) cluster remove \(node.name)" }
                ?? "It is the last one. To end the cluster: \(program) cluster stop, then \(program) cluster remove --force"
        )
    }
    let change = ClusterFileChange(.remove(NamedNode(id: node.id, name: node.name)), basis: settings.nodeListDigest)
    do throws(CommandFailure) { try session.connection().perform(.changeFiles(change)) } catch {
        // Nothing is stopped for a change that could not be made anyway: what the cluster then still minds is that the node runs.
        guard error.code == .dataError, activity.members.contains(node.name) else { throw error }
        try session.askToLeave(node.name)
        try session.waitForDeparture(of: node.name)
        try session.connection().perform(.changeFiles(change))
    }
    try forget(node.name, session)
    guard !isQuiet else { return }
    session.console.note("\(node.name) is no node any more")
    let fencing = try session.presentState(of: session.connection().document()).fencing()
    for device in fencing.devices where device["pcmk_host_list"] == node.name {
        session.console.note(
            "\(device.id) has nobody to switch off any more: \(program) --force configure delete \(device.id)")
    }
    session.console.note(
        "that machine still has its configuration; to give it up, type there: \(program) cluster remove --force")
}

/// Takes the node out of the CIB, which other members may just do as well.
private func forget(_ name: String, _ session: Session) throws(CommandFailure) {
    do throws(CommandFailure) { try removeNode(name, session, isForced: true) } catch {
        guard error.code == .noSuchObject else { throw error }
    }
    // That it could not be fenced is nobody's trouble any more.
    try? session.connection().perform(.forgetFencing(node: name))
}

/// Makes this machine one that is in no cluster.
private func giveUp(_ session: Session) throws(CommandFailure) {
    if let activity = try? session.connection().activity() {
        throw CommandFailure(
            .unsafe, "this machine still runs as \(activity.node)",
            advice: activity.members.count > 1
                ? "On another node, type: \(session.programName) cluster remove \(activity.node)"
                : "Stop it first: \(session.programName) cluster stop")
    }
    let directory = NodeDirectory(root: session.root)
    let files = [directory.configuration, directory.authKey, directory.state].filter(fileExists)
    guard !files.isEmpty else { throw .noSuchObject("this machine is configured for no cluster") }
    withdrawInvitations(session)
    if hasServiceManager(session) { try runServiceManager("disable") }
    for file in files { session.console.note("kept for the record: \(try setAside(file))") }
}
