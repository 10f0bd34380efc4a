internal import ClusterConfiguration
internal import ClusterSession
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import Glibc
internal import NetworkAddresses
internal import ToolReports

/// `cluster init`: a machine becomes the first node of a new cluster.
let initCommand = Command(
    "init", "Make this machine the first node of a new cluster", usage: ["[OPTIONS]"],
    details: """
        Finds this machine's name and address, writes corosync.conf and a key, starts the daemon, and prints what to type on the
        next machine. A machine that has a part in a cluster already is left as it is.
          cluster init
          cluster init --name pair -i eth0 -i eth1
          cluster init -N beta
        """,
    options: mannerOptions + [CommandOption("name", "n", value: "NAME", "The name of the cluster (hacluster)")]
        + addressOptions + [
            CommandOption("ipv6", "I", "Take an IPv6 address"),
            CommandOption("node", "N", value: "HOST", "Let this machine join, too, by ssh; may be repeated"),
            CommandOption("unicast", "u", "What is always done: packets go from node to node"),
            CommandOption("no-overwrite-sshkey", "What is always done: keys of ssh are left alone"),
        ] + foreignOptions.map(\.option)
) { session, arguments in
    try arguments.refuse(foreignOptions, of: "init")
    if let stage = arguments.word(0) {
        throw CommandFailure.usage("cluster init does all at once: there is no stage \"\(stage)\"")
    }
    try beginCluster(session, arguments)
    let hosts = arguments.all("node")
    for host in hosts { try addByShell(host, session) }
    if hosts.isEmpty { try invite(session, arguments) }
}

private let foreignOptions = [
    ForeignOption("multicast", "U", "nodes know each other by address; transport: udp in corosync.conf multicasts."),
    ForeignOption("multi-heartbeats", "M", "Name two interfaces: -i eth0 -i eth1"),
    ForeignOption(
        "admin-ip", "A", value: "IP", "Afterwards: crm configure primitive admin-ip ocf:heartbeat:IPaddr2 params ip=IP"),
    ForeignOption("watchdog", "w", value: "DEVICE", "resources { watchdog_device: DEVICE } in corosync.conf does it."),
    ForeignOption(
        "enable-sbd", "S",
        "resources { watchdog_device: /dev/watchdog  watchdog_fencing: yes } in corosync.conf does it."),
    ForeignOption("sbd-device", "s", value: "DEVICE", "crm configure primitive fence stonith:fence_sbd does it."),
    ForeignOption(
        "ocfs2-device", "o", value: "DEVICE", "Make the file system yourself; ocf:heartbeat:Filesystem mounts it."),
    ForeignOption("cluster-lvm2", "C", "ocf:heartbeat:LVM-activate manages volumes."),
    ForeignOption("mount-point", "m", value: "PLACE", "ocf:heartbeat:Filesystem mounts file systems."),
    ForeignOption(
        "qnetd-hostname", nil, value: "HOST",
        "Section quorum { device { … } } in corosync.conf and corosync-qdevice do it."),
]

private func beginCluster(_ session: Session, _ arguments: Arguments) throws(CommandFailure) {
    let machine = try FreshMachine(session)
    let wish = AddressWish(arguments)
    let known = MachineAddress.ofThisMachine(areForOthers: true)
    let addresses = try wish.chosen(from: known, usual: NetworkInterfaces.address(isIPv6: wish.wantsIPv6))
    let name = session.nodeName(arguments)
    guard Admission.isUsable(name) else {
        throw CommandFailure(
            .configuration, "\"\(name)\" cannot be the name of a node",
            advice: "Choose one with --as NAME, or: hostnamectl set-hostname NAME")
    }
    let cluster = arguments.value("name") ?? "hacluster"
    guard !cluster.isEmpty, !cluster.contains(where: { $0.isWhitespace || $0 == "{" || $0 == "}" }) else {
        throw .usage("--name is \"\(cluster)\", expected a word")
    }
    for address in addresses { try requireFreePort(UInt16(LinkSettings.defaultPort), at: address.address) }
    session.warnOfFirewalls()
    let directory = NodeDirectory(root: session.root)
    let text = FirstConfiguration(clusterName: cluster, nodeName: name, addresses: addresses.map(\.address)).text
    let key = fileExists(directory.authKey) ? nil : newClusterKey()
    let files = NodeFiles(configuration: text, key: key)
    do throws(CommandFailure) {
        try machine.prepare(files)
        try establish(files, on: machine, session)
        try startDaemon(session, enables: true)
    } catch {
        machine.discard(files)
        // What cannot start is no node: the command may be given again.
        if error.code != .timeout { unlink(directory.configuration) }
        throw error
    }
    // As the crm shell begins: a service stays where it is when a machine comes back, and goes elsewhere when it fails again and again.
    try session.edit { draft throws(CommandFailure) in
        try draft.add(
            try parseStatement(["rsc_defaults", "rsc-options:", "resource-stickiness=1", "migration-threshold=3"]))
    }
    guard !arguments.has("quiet") else { return }
    let places = addresses.map { "\($0.address) (\($0.interface))" }.joined(separator: " and ")
    session.console.note("the cluster \"\(cluster)\" runs, with \(name) at \(places) as its only node")
    let others = known.filter { !addresses.contains($0) }
    if wish.isEmpty, !others.isEmpty {
        let words = others.map { "\($0.address) (\($0.interface))" }.joined(separator: ", ")
        session.console.note("this machine also has \(words): --address chooses")
    }
}

/// Puts a machine's files into place; a former life's stay beside them.
func establish(_ files: NodeFiles, on machine: FreshMachine, _ session: Session) throws(CommandFailure) {
    for path in try machine.establish(files) {
        session.console.note("what a former life had left is in \(path) now")
    }
}

func requireFreePort(_ port: UInt16, at address: String) throws(CommandFailure) {
    guard NetworkInterfaces.isFree(port: port, at: address) != false else {
        throw CommandFailure(
            .unavailable, "another program has UDP port \(port) at \(address), by which nodes talk",
            advice: "Who: ss -lunp 'sport = :\(port)'")
    }
}
