internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import ToolSupport

/// `cluster init`: makes this host the first node of a new cluster.
let initCommand = Command(
    "init", "Create a new cluster with this host as its first node",
    usage: ["[OPTIONS]", "qdevice --qnetd-hostname HOST [OPTIONS]"],
    details: """
        Detects this host's name and address, writes corosync.conf and an authentication key, starts the daemon, and
        prints the command to run on the next node. A host that already belongs to a cluster is not changed.
          cluster init
          cluster init --name pair -i eth0 -i eth1
          cluster init -N beta

        With "qdevice", adds a quorum device to the running cluster instead. It sets up corosync-qnetd on HOST and
        corosync-qdevice on all nodes over SSH, with TLS certificates. Resources keep running.
          cluster init qdevice --qnetd-hostname third
        """,
    options: quietAndYesOptions + [CommandOption("name", "n", value: "NAME", "Cluster name (default: hacluster)")]
        + addressOptions + [
            CommandOption("ipv6", "I", "Use an IPv6 address"),
            CommandOption("node", "N", value: "HOST", "Also add HOST to the cluster over SSH (may be repeated)"),
            CommandOption("unicast", "u", "Ignored: unicast is always used"),
            CommandOption("no-overwrite-sshkey", "Ignored: SSH keys are never changed"),
            CommandOption("skip-csync2-sync", "x", "Ignored: csync2 is not used"),
            CommandOption("transport", "t", value: "NAME", choices: ["knet"], "Only knet; set others in corosync.conf"),
        ] + sshAgentOptions + QuorumDeviceOptions.all + unsupportedOptions.map(\.option)
) { session, arguments in
    try arguments.refuse(unsupportedOptions, of: "init")
    if arguments.words == ["qdevice"] { return try addQuorumDevice(session, arguments) }
    if let stage = arguments.words.last {
        throw CommandFailure.usage(
            "cluster init: stages such as \"\(stage)\" are not supported; the command performs all steps at once")
    }
    if let option = QuorumDeviceOptions.all.first(where: { arguments.has($0.long) }) {
        throw CommandFailure.usage(
            "cluster init: --\(option.long) requires a running cluster",
            advice: "Once all nodes have joined, run: \(session.programName) cluster init qdevice --qnetd-hostname HOST"
        )
    }
    try beginCluster(session, arguments)
    let hosts = arguments.all("node")
    for host in hosts { try addOverSSH(host, session) }
    if hosts.isEmpty { try invite(session, arguments) }
}.checkingOwnArguments

private let unsupportedOptions = [
    UnsupportedOption("multicast", "U", "For multicast, set \"transport: udp\" in corosync.conf."),
    UnsupportedOption("multi-heartbeats", "M", "Specify two interfaces instead: -i eth0 -i eth1"),
    UnsupportedOption(
        "admin-ip", "A", value: "IP",
        "Afterwards, run: crm configure primitive admin-ip ocf:lockstep:VirtualIP params ip=IP"),
    UnsupportedOption("watchdog", "w", value: "DEVICE", "In corosync.conf, set: resources { watchdog_device: DEVICE }"),
    UnsupportedOption(
        "enable-sbd", "S",
        "With three or more nodes, afterwards run: crm fencing setup watchdog. "
            + "Two nodes are too few for that; they need a third host: crm fencing setup witness HOST"),
    UnsupportedOption(
        "sbd-device", "s", value: "DEVICE", "Afterwards, run: crm fencing setup fence_sbd"),
    UnsupportedOption(
        "ocfs2-device", "o", value: "DEVICE",
        "Create the file system yourself, and mount it with ocf:heartbeat:Filesystem."),
    UnsupportedOption(
        "gfs2-device", "g", value: "DEVICE",
        "Create the file system yourself, and mount it with ocf:heartbeat:Filesystem."),
    UnsupportedOption("cluster-lvm2", "C", "Manage volumes with ocf:heartbeat:LVM-activate."),
    UnsupportedOption("mount-point", "m", value: "PLACE", "Mount file systems with ocf:heartbeat:Filesystem."),
]

private func beginCluster(_ session: Session, _ arguments: Arguments) throws(CommandFailure) {
    let machine = try NewNodeSetup(session)
    let selection = AddressSelection(arguments)
    let known = InterfaceAddress.ofLocalHost(reachableOnly: true)
    let addresses = try selection.chosen(from: known, usual: NetworkInterfaces.address(isIPv6: selection.wantsIPv6))
    let name = nodeName(arguments, session)
    guard Admission.isUsable(name) else {
        throw CommandFailure(
            .configuration, "\"\(name)\" is not a valid node name",
            advice: "Choose another with --as NAME, or run: hostnamectl set-hostname NAME")
    }
    let cluster = arguments.value("name") ?? "hacluster"
    guard !cluster.isEmpty, !cluster.contains(where: { $0.isWhitespace || $0 == "{" || $0 == "}" }) else {
        throw .usage("invalid value \"\(cluster)\" for --name, expected a name without spaces or braces")
    }
    for address in addresses { try requireFreePort(UInt16(LinkSettings.defaultPort), at: address.address) }
    warnOfFirewalls(isInviting: true, session)
    let directory = NodeDirectory(root: session.root)
    let text = InitialCorosyncConfiguration(clusterName: cluster, nodeName: name, addresses: addresses.map(\.address))
        .text
    let key = fileExists(directory.authKey) ? nil : newClusterKey()
    let files = NodeFiles(configuration: text, key: key)
    do throws(CommandFailure) {
        try machine.prepare(files)
        try establish(files, on: machine, session)
        try startDaemon(session, enables: true)
    } catch {
        machine.discard(files)
        // If the daemon cannot start, remove the configuration so that the command can be run again.
        if error.code != .timeout { unlink(directory.configuration) }
        throw error
    }
    // Use crmsh's initial defaults: resources do not fail back when a node returns, and they move after repeated
    // failures.
    try session.editor.edit { draft throws(CommandFailure) in
        try draft.add(
            try parseStatement([
                "rsc_defaults", "rsc-options:", "resource-stickiness=1", "migration-threshold=3", "failure-timeout=1h",
            ]))
    }
    guard !arguments.has("quiet") else { return }
    let places = addresses.map { "\($0.address) (\($0.interface))" }.joined(separator: " and ")
    session.console.note("cluster \"\(cluster)\" is running, with \(name) at \(places) as its only node")
    let others = known.filter { !addresses.contains($0) }
    if selection.isEmpty, !others.isEmpty {
        let words = others.map { "\($0.address) (\($0.interface))" }.joined(separator: ", ")
        session.console.note("other addresses of this host: \(words); use --address to choose one of them")
    }
}

/// Installs the node's files, and reports any backups of files from a previous cluster.
func establish(_ files: NodeFiles, on machine: NewNodeSetup, _ session: Session) throws(CommandFailure) {
    for path in try machine.establish(files) {
        session.console.note("moved files from a previous cluster to \(path)")
    }
}

func requireFreePort(_ port: UInt16, at address: String) throws(CommandFailure) {
    guard NetworkInterfaces.isFree(port: port, at: address) != false else {
        throw CommandFailure(
            .unavailable,
            "UDP port \(port) on \(address) is needed for cluster traffic, but another program is using it",
            advice: "To identify the program, run: ss -lunp 'sport = :\(port)'")
    }
}
