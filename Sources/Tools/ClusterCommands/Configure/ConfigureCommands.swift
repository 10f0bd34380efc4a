internal import Agents
internal import CIB
package import ClusterSession
internal import CommandLineSupport
package import ConfigurationLanguage
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `configure …`: the cluster's configuration in the crm shell's language.
package let configureLevel = CommandLevel(
    "configure", ["cfg"], "The configuration: resources, constraints, options",
    objectCommands + [
        Command(
            "show", "Show the configuration, or some of its objects",
            usage: ["[xml] [ID … | type:KEYWORD | tag:TAG | related:ID | related:AGENT | changed | obscure:PATTERN …]"],
            details: """
                Shows configuration lines that can be typed again. With "xml", shows XML. What matches a PATTERN such as
                passw* is shown without its value, so that the text can be passed on.
                  configure show vip web
                  configure show xml g
                  configure show type:primitive
                """,
            words: [.object], run: showConfiguration),
        Command(
            "delete", ["del", "rm"], "Remove objects and what refers to them", usage: ["ID …"],
            details: """
                The members of a deleted group or clone become resources of their own.
                A resource that runs is removed only with --force: it is then stopped as an orphan.
                """,
            words: [.object], run: deleteObjects),
        Command("rename", "Give an object another id", usage: ["ID NEW-ID"], words: [.object]) { session, arguments in
            guard let old = arguments.word(0), let new = arguments.word(1) else {
                throw CommandFailure.usage("configure rename: expected ID NEW-ID")
            }
            try session.requireStopped([old], for: "renamed")
            var renamed = try session.currentDraft()
            try renamed.rename(old, to: new)
            try session.copySecrets(of: old, to: new, in: renamed)
            try session.edit(consequences: .told) { draft throws(CommandFailure) in try draft.rename(old, to: new) }
        },
        Command(
            "modgroup", "Add a member to a group, or remove one",
            usage: ["GROUP add ID [after|before ID]", "GROUP remove ID"],
            words: [.resource, .choice(["add", "remove"]), .resource],
            run: modifyGroup),
        Command(
            "load", "Take over a configuration from a file", usage: ["[xml] {update|replace|push} FILE"],
            details: """
                update adds what is in the file, and replaces objects of the same id; replace empties the configuration
                first; push updates, and removes the objects that the file does not name. FILE is configuration lines, or XML; - is standard input.
                """,
            words: [.choice(["update", "replace", "push", "xml"]), .file], run: loadConfiguration),
        Command(
            "save", "Write the configuration, or some of its objects, to a file", usage: ["[xml] [ID …] FILE"],
            words: [.file], run: saveConfiguration),
        Command("edit", "Edit objects in $EDITOR", usage: ["[xml] [ID …]"], words: [.object], run: editConfiguration),
        Command(
            "filter", "Change objects with a program that reads and writes lines", usage: ["PROGRAM [xml] [ID …]"],
            details: """
                Each object is one line. What comes out takes the place of what went in; objects that are missing are deleted.
                  configure filter "sed '/^primitive/s/timeout=20s/timeout=60s/'"
                """, words: [.anything, .object], run: filterConfiguration),
        Command(
            "set", "Change a value that is set", usage: ["OBJECT.[OPERATION.][INTERVAL.]NAME VALUE"],
            details: """
                  configure set vip.ip 10.0.0.11
                  configure set web.monitor.10s.timeout 40s
                """, words: [.object, .anything], takesRawWords: true, run: setConfiguredValue),
        Command(
            "default-timeouts", ["default_timeouts"], "Give operations the timeouts that their agents advise",
            usage: ["RESOURCE …"], words: [.resource], run: takeDefaultTimeouts),
        Command(
            "validate-all", ["validate_all"], "Let the agent of a resource check its parameters", usage: ["RESOURCE"],
            words: [.resource], run: validateParameters),
        Command(
            "graph", "Draw the configuration: what starts before what, and where", usage: ["[dot [FILE [FORMAT]]]"],
            details: """
                Without FILE the graph is printed, for Graphviz. With FORMAT (svg, png, …) Graphviz draws it.
                  configure graph dot cluster.dot
                lockstep picture draws what the cluster is about to do, without Graphviz.
                """, words: [.choice(["dot"]), .file], run: drawConfiguration),
        Command(
            "ptest", ["simulate"], "Show what the cluster would do with this configuration", usage: ["[scores]"],
            words: [.choice(["scores"])]
        ) { session, arguments in
            let scores = arguments.words.contains("scores") ? ["--show-scores", "--show-utilization"] : []
            try session.simulate(["--simulate"] + scores)
        },
        Command(
            "get_property", ["get-property"], "Show what holds for a cluster option, or the names of all",
            usage: ["[-t] [NAME …]"], options: [CommandOption("true", "t", "As true or false")], run: showProperties),
        Command("verify", "Check the configuration") { session, _ in try verify(session, try session.currentDraft()) },
        Command("erase", "Remove all resources, constraints and options (not nodes)", run: eraseConfiguration),
        Command("commit", "Bring the changes of this batch to the cluster", usage: ["[force]"]) { session, arguments in
            if arguments.word(0) == "force" { session.options.forces = true }
            if let draft = session.draft { try session.commit(draft, consequences: .asked) }
            session.draft = nil
        },
        Command("refresh", ["revert"], "Drop the changes of this batch") { session, _ in session.draft = nil },
        Command("schema", "Show the schema that the configuration is written in") { session, _ in
            session.console.print(try session.currentDraft().base.schemaName ?? "none")
        },
        Command(
            "upgrade", "Bring the configuration to a newer schema", usage: ["[SCHEMA]"],
            details:
                "Without SCHEMA: to the one that a new CIB is written in. What the new schema lacks is rewritten or dropped."
        ) { session, arguments in
            _ = try session.connection().change([.upgrade(to: arguments.words.first { $0 != "force" })], expecting: nil)
        },
    ],
    elsewhere: [
        "rsctest":
            "crm configure validate-all RESOURCE lets its agent check the parameters; crm resource start RESOURCE --wait tries it.",
        "assist":
            "crm configure rsc_template defines what several resources have in common; colocation with a finite score a weak bond.",
        "template": "crm configure rsc_template defines what several resources have in common.",
    ])

/// One command a kind of object; each hands its words to the parser.
private let objectCommands: [Command] = [
    objectCommand(
        "primitive", "Define a resource",
        "ID {[CLASS:[PROVIDER:]]TYPE | @TEMPLATE} [params NAME=VALUE …] [meta NAME=VALUE …] [utilization NAME=VALUE …] [op NAME [NAME=VALUE …] …]",
        details:
            "  configure primitive vip IPaddr2 params ip=10.0.0.10 cidr_netmask=24 op monitor interval=10s timeout=20s",
        [.anything, .agent, .statement]),
    objectCommand(
        "rsc_template", "Define a template for resources", "ID [CLASS:[PROVIDER:]]TYPE [params …] [meta …] [op …]",
        [.anything, .agent, .statement]),
    objectCommand(
        "group", "Define a group of resources", "ID RESOURCE … [meta NAME=VALUE …]",
        details: "  configure group g vip web", [.anything, .statement]),
    objectCommand(
        "bundle", "Run containers, with a resource in them or without",
        "ID {docker|podman|rkt} image=IMAGE [NAME=VALUE …] [network [NAME=VALUE …] [port-mapping port=PORT …] …] [storage storage-mapping source-dir=FOLDER target-dir=FOLDER …] [meta NAME=VALUE …] [primitive RESOURCE]",
        details: """
              configure bundle web docker image=nginx replicas=2 network ip-range-start=10.0.0.20 port-mapping port=80
            A resource runs inside with an image that has pacemaker_remoted and the agent.
            """, [.anything, .statement]),
    objectCommand(
        "clone", "Run a resource on several nodes", "ID RESOURCE [meta NAME=VALUE …]",
        details: "  configure clone c web meta interleave=true", [.anything, .statement]),
    objectCommand(
        "ms", also: ["master"], "Run a resource on several nodes, promoted on some", "ID RESOURCE [meta NAME=VALUE …]",
        [.anything, .statement]),
    objectCommand(
        "location", "Prefer or avoid nodes for a resource",
        "ID RESOURCE {SCORE: NODE | rule [$role=ROLE] [SCORE:] EXPRESSION …}",
        details: """
              configure location l g 100: n1
              configure location l2 g rule -inf: not_defined pingd or pingd lte 0
            """, [.anything, .resource, .anything, .node]),
    objectCommand(
        "colocation", also: ["collocation"], "Keep resources together, or apart",
        "ID SCORE: RESOURCE[:ROLE] WITH[:ROLE] …", details: "  configure colocation c inf: web vip",
        [.anything, .anything, .resource]),
    objectCommand(
        "order", "Start resources in an order",
        "ID [Mandatory:|Optional:|Serialize:] FIRST[:ACTION] THEN[:ACTION] … [symmetrical=BOOLEAN]",
        details: "  configure order o Mandatory: vip web", [.anything, .anything, .resource]),
    objectCommand(
        "rsc_ticket", "Tie resources to a ticket", "ID TICKET: RESOURCE[:ROLE] … [loss-policy=POLICY]",
        [.anything, .anything, .resource]),
    optionCommand(
        "property", .clusterOptions, "Set options of the cluster", "  configure property stonith-enabled=false"),
    optionCommand(
        "rsc_defaults", .resourceDefaults, "Set defaults of resources",
        "  configure rsc_defaults resource-stickiness=100"),
    optionCommand(
        "op_defaults", .operationDefaults, "Set defaults of operations", "  configure op_defaults timeout=30s"),
    objectCommand(
        "fencing_topology", also: ["fencing-topology"], "Define in which order fence devices are tried",
        "[NODE:] DEVICE[,DEVICE] …", [.node]),
    objectCommand("tag", "Name a set of objects", "ID: OBJECT …", [.anything, .object]),
    objectCommand(
        "alert", "Call a program when something happens",
        "ID PATH [attributes NAME=VALUE …] [meta NAME=VALUE …] [select {nodes|fencing|resources|attributes { [NAME …] }} …] [to RECIPIENT [attributes …] [meta …]] …",
        details: """
              configure alert mail /usr/local/bin/mail.sh select nodes fencing to admin@example.com to /var/log/alerts
            What follows a recipient counts for it alone; with braces its part ends: to { RECIPIENT meta timeout=9s }.
            """,
        [.anything, .file]),
    objectCommand(
        "node", "Describe a node", "[ID:] NAME [attributes NAME=VALUE …] [utilization NAME=VALUE …]", [.node]),
    objectCommand("monitor", "Add a monitor to a resource", "RESOURCE[:ROLE] INTERVAL[:TIMEOUT]", [.resource]),
    objectCommand(
        "role", "Say what may be read and written",
        "ID [description=TEXT] {read|write|deny} {xpath:EXPRESSION | ref:ID | type:ELEMENT [attr:ATTRIBUTE] | SHORTCUT} …",
        details: """
              configure role operator read cib write meta:web:target-role deny params:web:password
            Shortcuts: \(AccessShortcut.all.map(\.word).joined(separator: ", ")); what they are for follows after colons.
            Roles count while the cluster option enable-acl is true.
            """, [.anything, .choice(["read", "write", "deny"])]),
    objectCommand(
        "acl_target", "Give roles to a user", "USER ROLE …", details: "  configure acl_target alice operator",
        [.anything, .object]),
    objectCommand("acl_group", "Give roles to the members of a group", "GROUP ROLE …", [.anything, .object]),
    objectCommand(
        "user", "Give rights to a user in a configuration older than pacemaker-2",
        "NAME {role:ROLE … | {read|write|deny} WHAT …}", [.anything]),
    objectCommand("xml", "Define an object by its XML", "ELEMENT", [.anything]),
]

private func objectCommand(
    _ name: String, also aliases: [String] = [], _ summary: String, _ usage: String, details: String = "",
    _ words: [WordKind]
) -> Command {
    Command(name, aliases, summary, usage: [usage], details: details, words: words, takesRawWords: true) {
        session, arguments in
        try session.addObject([name] + arguments.words)
    }
}

private func optionCommand(_ name: String, _ section: CIBSection, _ summary: String, _ details: String) -> Command {
    Command(
        name, [], summary, usage: ["[SET:] NAME=VALUE …", "--delete NAME …"], details: details,
        options: [CommandOption("delete", "Remove the named options")], words: [.statement], takesRawWords: true
    ) { session, arguments in
        guard arguments.has("delete") else { return try session.addObject([name] + arguments.words) }
        try session.edit(consequences: .told) { draft throws(CommandFailure) in
            try draft.removeOptions(arguments.words, from: section)
        }
    }
}

extension Session {
    /// Reads a configuration line and adds what it stands for.
    fileprivate func addObject(_ words: [String]) throws(CommandFailure) {
        var statement = try parseStatement(words)
        try resolveAgent(&statement)
        try requireAgent(of: statement.element)
        for text in doubleStarts(AgentReference(of: statement.element)?.competingUnits ?? []) { console.warning(text) }
        let finished = statement
        if words.first == "ms" || words.first == "master" {
            let rest = words.dropFirst().joined(separator: " ")
            console.warning(
                "\"ms\" is deprecated, write: clone \(rest)\(rest.contains(" meta ") ? "" : " meta") promotable=true")
        }
        // One more resource takes nothing from those that run; scripts add them by the hundred.
        let isHarmless = ["primitive", "rsc_template", "tag"].contains(words.first)
        try edit(consequences: isHarmless ? .none : .told) { draft throws(CommandFailure) in try draft.add(finished) }
    }

    /// Fails when one of the resources is active on a running cluster, unless forced.
    func requireStopped(_ ids: [String], for what: String) throws(CommandFailure) {
        guard !options.forces, try connection().isLive else { return }
        let status = try self.status()
        for id in ids {
            let active = status.resources(named: id).filter(\.isPartlyActive)
            guard !active.isEmpty else { continue }
            guard !active.contains(where: { $0.any(\.isBlocked) }) else {
                throw CommandFailure(
                    .unsafe, "stopping \"\(id)\" failed, so it may still run and is not \(what)",
                    advice: "\(programName) resource cleanup \(id) tries again. Or repeat with --force.")
            }
            // What the cluster leaves alone goes on as it is.
            guard active.contains(where: { $0.any(\.isManaged) }) else { continue }
            throw CommandFailure(
                .unsafe, "resource \"\(id)\" runs, so it is not \(what)",
                advice: "Stop it first: \(programName) resource stop \(id) --wait. Or repeat with --force.")
        }
    }
}

private func deleteObjects(_ session: Session, _ arguments: Arguments) throws {
    guard !arguments.words.isEmpty else { throw CommandFailure.usage("configure delete: which objects?") }
    // What is made from a template goes with it.
    let draft = try session.currentDraft()
    let users = draft.resourceIDs.filter { draft.resource($0)?["template"].map(arguments.words.contains) == true }
    // The members of a group run on without it.
    let ending = (arguments.words + users).filter { draft.resource($0)?.name != "group" }
    try session.requireStopped(ending, for: "deleted")
    try session.edit(checks: false, consequences: .told) { draft throws(CommandFailure) in
        for id in arguments.words {
            // What went with an object deleted before needs no second deletion.
            if draft.object(id) == nil, ConfigurationDraft(draft.base).object(id) != nil { continue }
            for gone in try draft.delete(id) {
                session.once("\(gone) is deleted too: it depended on \(id)", session.console.note)
            }
        }
        // To take it out would be worse: the other devices of the level may not be enough to switch a node off.
        for level in draft.configuration.child("fencing-topology")?.children ?? [] {
            for id in arguments.words where level["devices"]?.split(separator: ",").contains(id[...]) == true {
                session.once(
                    "a fencing level still names \(id), and fails without it; to change that: \(session.programName) configure edit",
                    session.console.warning)
            }
        }
    }
}

private func modifyGroup(_ session: Session, _ arguments: Arguments) throws {
    let words = arguments.words
    guard words.count == 3 || (words.count == 5 && ["after", "before"].contains(words[3])),
        ["add", "remove"].contains(words[1])
    else {
        throw CommandFailure.usage("configure modgroup: expected GROUP add ID [after|before ID], or GROUP remove ID")
    }
    try session.edit(consequences: .told) { draft throws(CommandFailure) in
        let place = words.count == 5 ? (words[3] == "after", words[4]) : nil
        if words[1] == "add" {
            try draft.addMember(words[2], toGroup: words[0], place)
        } else {
            try draft.removeMember(words[2], fromGroup: words[0])
        }
    }
}

private func eraseConfiguration(_ session: Session, _ arguments: Arguments) throws {
    guard arguments.words.isEmpty else {
        throw CommandFailure.usage(
            "configure erase: unexpected word \"\(arguments.words[0])\"",
            advice: "It leaves the nodes. \(session.programName) node delete NODE forgets one that is gone for good.")
    }
    let ids = try session.currentDraft().resourceIDs
    try session.requireStopped(ids, for: "erased")
    try session.edit(checks: false, consequences: .asked) { draft throws(CommandFailure) in draft.erase() }
}

/// Prints what is wrong with a configuration.
///
/// - Throws: `.configuration` when there are errors.
package func verify(_ session: Session, _ draft: ConfigurationDraft) throws {
    let document = try CIBDocument(draft.edited)
    var errors = 0
    for problem in document.verify() {
        switch problem.severity {
        case .error:
            session.console.error(problem.message)
            errors += 1
        case .warning: session.console.warning(problem.message)
        }
    }
    if errors > 0 {
        throw CommandFailure(.configuration, "the configuration has \(errors) error\(errors == 1 ? "" : "s")")
    }
}
