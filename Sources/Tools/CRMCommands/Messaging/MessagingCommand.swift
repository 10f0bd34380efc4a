package import CommandSession
internal import CorosyncConf
internal import CorosyncIPC
internal import CorosyncServices
internal import JSONText
package import ToolSupport
internal import XMLTree

/// `messaging`: shows a node's links, ring, quorum, process groups, configuration map and statistics.
package let messagingCommand = Command(
    "messaging", ["ring"], "Show links, membership, quorum and process groups",
    usage: ["", "--map[=PREFIX]", "--statistics[=PREFIX]"],
    details: """
        Shows the state of this node's messaging layer: ring membership, quorum, the links to each node, process group
        members, and counters since startup. JSON and XML output also include the configuration map and the statistics
        (see --map and --statistics). This command also works with a corosync daemon.
        """,
    options: [
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "json", "xml"], "Output format: text, json or xml"),
        CommandOption("map", "m", value: "PREFIX", "Show the configuration map, or keys starting with PREFIX")
            .withOptionalValue,
        CommandOption("statistics", "s", value: "PREFIX", "Show the statistics, or keys starting with PREFIX")
            .withOptionalValue,
    ]
) { session, arguments in
    let snapshot = try session.facilities.observeMessaging(session.root)
    let console = session.console
    switch arguments.value("output-as") ?? "text" {
    case "json": console.print(snapshot.json.text)
    case "xml":
        console.write(
            "<?xml version=\"1.0\"?>\n" + snapshot.xml(request: "lockstep messaging --output-as=xml").formatted())
    case "text":
        guard arguments.has("map") || arguments.has("statistics") else {
            let width = console.isTerminal ? console.width : nil
            console.write(MessagingText(snapshot: snapshot, width: width) { console.styled($0, $1) }.render())
            // Corosync's APIs do not report key mismatches, so ask the resource manager if it is running.
            if let activity = try? session.connection().activity() {
                for other in StatusWarnings(session).otherKeys(activity) { console.warning(other) }
            }
            return
        }
        let chosen =
            (arguments.value("map").map { prefix in snapshot.map.filter { $0.key.hasPrefix(prefix) } } ?? [])
            + (arguments.value("statistics").map { prefix in snapshot.statistics.filter { $0.key.hasPrefix(prefix) } }
                ?? [])
        for entry in chosen { console.print("\(entry.key) = \(entry.value.text)") }
        if chosen.isEmpty { throw CommandFailure.noSuchObject("no key starts with that prefix") }
    case let format:
        throw CommandFailure.usage("invalid value \"\(format)\" for --output-as, expected text, json or xml")
    }
}

/// Queries the messaging layer of the node with this root directory (`nil` for the system paths).
package func observeMessaging(root: String?) throws(CommandFailure) -> MessagingSnapshot {
    var observation = MessagingSnapshotReader(root: root)
    do { return try observation.snapshot() } catch { throw CommandFailure(messaging: error, root: root) }
}

/// Cancels `wait_for_all`, so that the node can gain quorum without having seen all nodes since it started.
package func cancelWaitForAllVotes(root: String?) throws(CommandFailure) {
    let place = root.map { ServiceSocketLocation.directory(NodeDirectory(root: $0).run) } ?? .machine
    do { try CmapClient(at: place).set("quorum.cancel_wait_for_all", .uint8(1)) } catch {
        throw CommandFailure(messaging: error, root: root)
    }
}

extension CommandFailure {
    fileprivate init(messaging error: ServiceError, root: String?) {
        switch error {
        case .library:
            self.init(
                .disconnected, "cannot connect to the messaging layer on this node",
                advice: root == nil
                    ? DaemonDownAdvice(programName: "lockstep", root: nil).advice
                    : "Check that the daemon for \(NodeDirectory(root: root).run) is running, and without --no-corosync-ipc."
            )
        case .access:
            self.init(
                .insufficientPrivileges, "permission denied: this user may not query the messaging layer",
                advice: "Run the command as root, or add the user to a uidgid section; see corosync.conf(5).")
        default: self.init(.disconnected, "could not query the messaging layer: \(error.name)")
        }
    }
}
