internal import APIMessages
internal import Basics
internal import CommandSession
internal import CorosyncConf
internal import Linux
internal import ToolSupport

/// `cluster init qdevice`: sets up corosync-qnetd on a third host and corosync-qdevice on every node.
func addQuorumDevice(_ session: Session, _ arguments: Arguments) throws(CommandFailure) {
    let options = try QuorumDeviceOptions(arguments)
    let change = try CorosyncFileChange("adding a quorum device", session)
    let cluster = change.settings.totem.clusterName ?? ""
    try requireSuitableCluster(change.settings, session)
    try requireThirdHost(options.host, change.settings)
    let section = try options.section(for: change.settings)
    _ = try change.configuration(device: section)

    let server = QnetdServer(host: ManagedHost(name: options.host, login: options.login))
    try server.host.require("corosync-qnetd", from: "corosync-qnetd")
    let nodes = try change.nodes()
    for node in nodes { try node.requireService() }
    if options.usesTLS { try requireSimilarClocks(of: nodes.map(\.host), and: server.host, session) }
    try server.start()
    guard try server.report(on: cluster).isEmpty else {
        throw CommandFailure(
            .exists, "\(options.host) already serves another cluster named \"\(cluster)\", and would confuse the two",
            advice: "To give this cluster a unique name, run: \(session.programName) cluster rename NAME")
    }
    for node in nodes { try node.requireConnection(to: options.host, port: options.port) }

    try change.perform { () throws(CommandFailure) in
        for node in nodes where options.usesTLS {
            let progress = "creating a certificate for \(node.host.name)"
            try change.step(progress, node.setCertificatesAside)
            try change.step(progress) { () throws(CommandFailure) in
                try node.enroll(with: server, cluster: cluster)
            } undo: { () throws(CommandFailure) in
                try node.restoreCertificates()
            }
        }
        try change.configure(nodes, device: section)
        for node in nodes {
            try change.step("starting corosync-qdevice on \(node.host.name)", node.start, undo: node.stop)
        }
        for node in nodes {
            try change.step("waiting for \(node.host.name) to connect") { () throws(CommandFailure) in
                try node.waitUntilConnected(to: options.host)
            }
        }
        guard session.wait.forActivity(within: 30, where: { !$0.lacksDeviceVotes }) != nil else {
            throw CommandFailure(
                .timeout, "\(options.host) has not voted for the cluster after 30 s",
                advice: "For details, run on \(options.host): journalctl -u corosync-qnetd")
        }
    }
    if options.algorithm == "ffsplit", nodes.count % 2 == 1 {
        session.console.warning(
            "with ffsplit and an odd number of nodes, the cluster tolerates one node failure less while \(options.host) is down"
        )
    }
    guard !arguments.has("quiet") else { return }
    session.console.note(
        "the quorum device on \(options.host) is voting, and all nodes are connected to it "
            + (options.usesTLS ? "with TLS" : "without TLS"))
}

/// `cluster remove --qdevice`: stops corosync-qdevice on every node, and removes its settings and certificates.
func removeQuorumDevice(_ session: Session, isQuiet: Bool) throws(CommandFailure) {
    let change = try CorosyncFileChange("removing the quorum device", session)
    let host = try qnetdHost(session)
    if change.settings.resources.fencesByWatchdog, change.settings.nodes.count == 2, !session.options.forces {
        throw CommandFailure(
            .unsafe, "watchdog_fencing cannot fence a node of a two-node cluster without the quorum device",
            advice: "To remove the device anyway, use --force. To restore watchdog fencing afterwards, run: "
                + "\(session.programName) fencing setup witness HOST")
    }
    let nodes = try change.nodes()
    try change.perform { () throws(CommandFailure) in
        for node in nodes {
            try change.step("stopping corosync-qdevice on \(node.host.name)", node.stop, undo: node.start)
        }
        try change.configure(nodes, device: nil)
    }
    for node in nodes { try node.removeCertificates() }
    guard !isQuiet else { return }
    session.console.note("removed the quorum device; corosync-qnetd on \(host) was left running for other clusters")
}

/// `corosync status qdevice`: shows the state of this node's corosync-qdevice.
func showQdeviceStatus(_ session: Session) throws(CommandFailure) {
    _ = try qnetdHost(session)
    session.console.write(
        try ManagedHost(name: "this node", login: nil).run(
            "corosync-qdevice-tool -s -v", to: "query corosync-qdevice",
            advice: "For details, run: systemctl status corosync-qdevice"))
}

/// `corosync status qnetd`: shows what corosync-qnetd knows about this cluster.
func showQnetdStatus(_ session: Session) throws(CommandFailure) {
    let host = try qnetdHost(session)
    let cluster = try LocalCorosyncConfiguration(session).settings.totem.clusterName ?? ""
    let report = try QnetdServer(host: ManagedHost(name: host, login: host)).report(on: cluster)
    guard !report.isEmpty else {
        throw CommandFailure(
            .notRunning, "no node of cluster \"\(cluster)\" is connected to corosync-qnetd on \(host)",
            advice: "For details, run: \(session.programName) corosync status qdevice")
    }
    session.console.write(report)
}

/// Returns the qnetd host that corosync.conf names.
private func qnetdHost(_ session: Session) throws(CommandFailure) -> String {
    let local = try LocalCorosyncConfiguration(session)
    let keys = ConfigurationMap.configuredKeys(of: local.text, file: local.directory.configuration)
    guard let entry = keys.entries(withPrefix: "quorum.device.net.host").first else {
        throw CommandFailure(
            .notConfigured, "the cluster has no quorum device",
            advice: "To add one, run: \(session.programName) cluster init qdevice --qnetd-hostname HOST"
        ).inCrmsh("No QDevice configuration in this cluster")
    }
    return entry.value.rendered
}

// MARK: - Checks before the setup

private func requireSuitableCluster(_ settings: ClusterSettings, _ session: Session) throws(CommandFailure) {
    let program = session.programName
    guard settings.quorum.device == nil else {
        throw CommandFailure(
            .exists, "the cluster already has a quorum device",
            advice: "To replace it, first run: \(program) cluster remove --qdevice")
    }
    guard settings.nodes.count > 1 else {
        throw CommandFailure(
            .configuration, "a quorum device requires at least two nodes",
            advice: "To add a node, run: \(program) cluster invite")
    }
    guard settings.quorum.provider != nil, settings.nodes.allSatisfy({ $0.votes == 1 }) else {
        throw CommandFailure(
            .configuration,
            "a quorum device requires \"provider: corosync_votequorum\" and one vote per node in \(settings.file)")
    }
    guard settings.totem.clusterName?.isEmpty == false else {
        throw CommandFailure(
            .configuration, "a quorum device requires a cluster name, but \(settings.file) has no cluster_name",
            advice: "To set one, run: \(program) cluster rename NAME")
    }
}

/// Throws unless `host` can be resolved and is not a cluster node, which would fail together with the device.
private func requireThirdHost(_ host: String, _ settings: ClusterSettings) throws(CommandFailure) {
    let addresses: [String]
    do { addresses = try HostAddress.all(of: host).compactMap(\.text) } catch {
        throw CommandFailure(.noHost, "\"\(host)\" is neither an IP address nor a resolvable host name: \(error)")
    }
    for node in settings.nodes {
        let own = ([node.name] + node.addresses.map(\.address)).flatMap { (try? HostAddress.all(of: $0)) ?? [] }
        guard own.compactMap(\.text).contains(where: addresses.contains) else { continue }
        throw CommandFailure(
            .configuration,
            "\(host) is the cluster node \(node.name), so the quorum device would fail together with it",
            advice: "Choose a host outside the cluster.")
    }
}

/// Throws if a node's clock differs from the server's by more than an hour. Certificates carry the server's time.
private func requireSimilarClocks(
    of nodes: [ManagedHost], and server: ManagedHost, _ session: Session
) throws(CommandFailure) {
    func offset(_ host: ManagedHost) throws(CommandFailure) -> Int64 {
        let text = try host.run("date +%s", to: "read the clock")
        guard let seconds = text.split(whereSeparator: \.isNewline).last.flatMap({ Int64($0) }), seconds >= 0 else {
            throw CommandFailure(.protocolError, "could not read the clock on \(host.name): date printed \"\(text)\"")
        }
        return seconds - session.facilities.now().seconds
    }
    let serverOffset = try offset(server)
    for node in nodes {
        let lead = serverOffset - (try offset(node))
        guard abs(lead) > 3600 else { continue }
        let hours = (abs(lead) + 1800) / 3600
        throw CommandFailure(
            .configuration,
            "the clock of \(server.name) is \(hours) h \(lead > 0 ? "ahead of" : "behind") the clock of \(node.name), "
                + "so certificates could be rejected as not yet valid",
            advice: "On the host with the wrong time, run: timedatectl set-ntp true")
    }
}
