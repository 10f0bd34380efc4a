internal import CRMCommands
package import CommandSession
internal import CorosyncConf
internal import ToolSupport

/// `corosync …`: manages corosync.conf and shows the state of the messaging layer.
package let corosyncLevel = CommandLevel(
    "corosync", [], "Manage corosync.conf and the messaging layer",
    [
        Command(
            "status", "Show the status of the links, quorum or the quorum device",
            usage: ["[ring|quorum|cpg|qdevice|qnetd]"],
            words: [.choice(["ring", "quorum", "cpg", "qdevice", "qnetd"])]
        ) {
            session, arguments in
            if arguments.word(0) == "qdevice" { return try showQdeviceStatus(session) }
            if arguments.word(0) == "qnetd" { return try showQnetdStatus(session) }
            let tools = [
                "ring": ("corosync-cfgtool", "-s"), "quorum": ("corosync-quorumtool", "-s"),
                "cpg": ("corosync-cpgtool", "-e"),
            ]
            guard let (program, option) = tools[arguments.word(0) ?? "ring"] else {
                throw CommandFailure.usage("corosync status: expected ring, quorum, cpg, qdevice or qnetd")
            }
            try session.run([program, option])
        },
        Command("reload", "Reload corosync.conf on all nodes") { session, _ in
            try checkConfigurationFile(session)
            try session.run(["corosync-cfgtool", "-R"])
        },
        Command("show", "Print corosync.conf") { session, _ in
            session.console.write(try readCorosyncFile(configurationFile(session)))
        },
        linkCommand,
        Command(
            "get", "Print a value from corosync.conf", usage: ["KEY"],
            details: """
                Prints one line for each occurrence of KEY, and nothing if the file does not set it.
                  corosync get nodelist.node.ring0_addr
                """
        ) { session, arguments in
            guard let key = arguments.word(0) else {
                throw CommandFailure.usage("corosync get: no key specified, such as totem.token")
            }
            let path = configurationFile(session)
            let text = try readCorosyncFile(path)
            for value in ClusterSettings.values(of: key, in: text) { session.console.print(value) }
        },
        Command("edit", "Edit corosync.conf in $EDITOR") { session, _ in
            let editor = session.environment["VISUAL"] ?? session.environment["EDITOR"] ?? "vi"
            guard runEditor(editor, configurationFile(session)) else {
                throw CommandFailure(.failure, "the editor \"\(editor)\" failed")
            }
            session.console.note(
                "check the file with \"lockstepd -t\", copy it to the other nodes, and then run: \(session.programName) corosync reload"
            )
        },
        Command(
            "set", "Set a value in this node's corosync.conf", usage: ["KEY VALUE [INDEX]"],
            details:
                "INDEX selects one of several sections, such as nodes, counted from 0.\n  corosync set totem.token 5000",
            takesRawWords: true
        ) { session, arguments in
            guard let key = arguments.word(0), let value = arguments.word(1), arguments.words.count <= 3,
                let index = Int(arguments.word(2) ?? "0")
            else {
                throw CommandFailure.usage("corosync set: expected KEY VALUE, such as totem.token 5000")
            }
            let path = configurationFile(session)
            let text = try readCorosyncFile(path)
            let changed: String
            do throws(ClusterFileFailure) {
                changed = try ClusterSettings.text(text, file: path, setting: key, to: value, index: index)
            } catch {
                throw CommandFailure(.configuration, error.description)
            }
            try writeFile(path, Array(changed.utf8), mode: nil)
            session.console.note(
                "to apply the change on all nodes, run: \(session.programName) corosync push, then \(session.programName) corosync reload"
            )
        },
        Command("push", "Copy corosync.conf to the other nodes over SSH", usage: ["[NODE …]"], words: [.node]) {
            session, arguments in
            try checkConfigurationFile(session)
            try session.run(["cluster", "copy", configurationFile(session)] + arguments.words)
        },
        Command("pull", "Fetch corosync.conf from another node over SSH", usage: ["NODE"], words: [.node]) {
            session, arguments in
            guard let node = arguments.word(0) else { throw CommandFailure.usage("corosync pull: no node specified") }
            let path = configurationFile(session)
            let text = try SSHLogin(node: node, session).run("cat \(path)")
            do { _ = try ClusterSettings.parse(text, file: path) } catch {
                throw CommandFailure(.configuration, "the corosync.conf on \(node) is not valid; nothing was changed")
            }
            try writeFile(path, Array(text.utf8), mode: nil)
        },
        Command(
            "diff", "Compare corosync.conf with the other nodes over SSH", usage: ["[NODE …]"],
            words: [.node]
        ) {
            session, arguments in
            let members =
                try arguments.words.isEmpty
                ? LocalCorosyncConfiguration(session).settings.nodes.map(\.name) : arguments.words
            let (differences, silent) = comparedConfigurations(members, session)
            for difference in differences { session.console.print(difference) }
            if !silent.isEmpty {
                throw CommandFailure(
                    .failure, "could not fetch corosync.conf from \(list(silent, last: "and")) over SSH")
            }
        },
        Command("log", "Print the log of this node's daemon") { session, _ in
            session.console.write(String(decoding: try readFile(session.logFile), as: UTF8.self))
        },
    ],
    unsupported: [
        "add-node": "To add a node, run: crm cluster invite",
        "del-node": "To remove a node, run: crm cluster remove NODE",
    ])

private func configurationFile(_ session: Session) -> String { NodeDirectory(root: session.root).configuration }
