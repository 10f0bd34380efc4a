internal import ClusterCommands
internal import ClusterConfiguration
package import ClusterSession
internal import CommandLineSupport
internal import ToolReports

/// `corosync …`: the file that the messaging is configured in, and how it stands.
package let corosyncLevel = CommandLevel(
    "corosync", [], "corosync.conf and the messaging",
    [
        Command("status", "Show links, or votes", usage: ["[ring|quorum]"], words: [.choice(["ring", "quorum"])]) {
            session, arguments in
            let tools = ["ring": ("corosync-cfgtool", "-s"), "quorum": ("corosync-quorumtool", "-s")]
            guard let (program, option) = tools[arguments.word(0) ?? "ring"] else {
                throw CommandFailure.usage("corosync status: expected ring or quorum")
            }
            try session.run([program, option])
        },
        Command("reload", "Let all nodes read their corosync.conf again") { session, _ in
            try checkConfigurationFile(session)
            try session.run(["corosync-cfgtool", "-R"])
        },
        Command("show", "Print corosync.conf") { session, _ in
            session.console.write(String(decoding: try readFile(configurationFile(session)), as: UTF8.self))
        },
        Command("get", "Print a value of corosync.conf", usage: ["KEY"]) { session, arguments in
            guard let key = arguments.word(0) else {
                throw CommandFailure.usage("corosync get: which key? Such as totem.token")
            }
            let path = configurationFile(session)
            let text = String(decoding: try readFile(path), as: UTF8.self)
            let keys = ConfigurationMap.configuredKeys(of: text, file: path).entries(withPrefix: key)
            let exact = keys.filter { $0.key == key }
            guard !keys.isEmpty else { throw CommandFailure.noSuchObject("\(path) does not set \(key)") }
            for entry in exact.isEmpty ? Array(keys) : exact {
                session.console.print(exact.isEmpty ? "\(entry.key)=\(entry.value.rendered)" : entry.value.rendered)
            }
        },
        Command("edit", "Edit corosync.conf in $EDITOR") { session, _ in
            let editor = session.environment["VISUAL"] ?? session.environment["EDITOR"] ?? "vi"
            guard runEditor(editor, configurationFile(session)) else {
                throw CommandFailure(.failure, "the editor \"\(editor)\" failed")
            }
            session.console.note(
                "check it with: lockstepd -t. Copy it to the other nodes, then: \(session.programName) corosync reload")
        },
        Command(
            "set", "Set a value in the corosync.conf of this node", usage: ["KEY VALUE"],
            details: "  corosync set totem.token 5000", takesRawWords: true
        ) { session, arguments in
            guard let key = arguments.word(0), let value = arguments.word(1), arguments.words.count == 2 else {
                throw CommandFailure.usage("corosync set: expected KEY VALUE, such as totem.token 5000")
            }
            let path = configurationFile(session)
            let text = String(decoding: try readFile(path), as: UTF8.self)
            let changed: String
            do throws(ClusterFileFailure) {
                changed = try ClusterSettings.text(text, file: path, setting: key, to: value)
            } catch {
                throw CommandFailure(.configuration, error.description)
            }
            try writeFile(path, Array(changed.utf8), mode: nil)
            session.console.note(
                "the others get it with: \(session.programName) corosync push; then: \(session.programName) corosync reload"
            )
        },
        Command("push", "Copy corosync.conf to the other nodes, by ssh", usage: ["[NODE …]"], words: [.node]) {
            session, arguments in
            try checkConfigurationFile(session)
            try session.run(["cluster", "copy", configurationFile(session)] + arguments.words)
        },
        Command("pull", "Take over the corosync.conf of another node, by ssh", usage: ["NODE"], words: [.node]) {
            session, arguments in
            guard let node = arguments.word(0) else { throw CommandFailure.usage("corosync pull: from which node?") }
            let path = configurationFile(session)
            let text = try shellOutput(on: node, "cat \(path)")
            do { _ = try ClusterSettings.parse(text, file: path) } catch {
                throw CommandFailure(.configuration, "\(node) has no valid corosync.conf, and nothing was changed")
            }
            try writeFile(path, Array(text.utf8), mode: nil)
        },
        Command(
            "diff", "Say what other nodes have otherwise in their corosync.conf, by ssh", usage: ["[NODE …]"],
            words: [.node]
        ) {
            session, arguments in
            let members =
                try arguments.words.isEmpty ? PresentCluster(session).settings.nodes.map(\.name) : arguments.words
            let (differences, silent) = session.comparedConfigurations(members)
            for difference in differences { session.console.print(difference) }
            if !silent.isEmpty {
                throw CommandFailure(.failure, "\(list(silent, last: "and")) did not answer")
            }
        },
        Command("log", "Print the log of this node's daemon") { session, _ in
            session.console.write(String(decoding: try readFile(session.logFile), as: UTF8.self))
        },
    ],
    elsewhere: [
        "add-node": "crm cluster invite prints what to type on the new machine.",
        "del-node": "crm cluster remove NODE does it on all nodes.",
    ])

private func configurationFile(_ session: Session) -> String { NodeDirectory(root: session.root).configuration }
