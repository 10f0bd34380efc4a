internal import Agents
internal import CIB
internal import CIBReading
package import CRMSyntax
package import CommandSession
internal import Fencing
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// `configure …`: shows and edits the configuration in crmsh syntax.
package let configureLevel = CommandLevel(
    "configure", ["cfg"], "Configure resources, constraints and cluster options",
    objectCommands + configurationFileCommands + [
        Command(
            "show", "Show the configuration or selected objects",
            usage: ["[xml] [ID … | type:KEYWORD | tag:TAG | related:ID | related:AGENT | changed | obscure:PATTERN …]"],
            details: """
                Prints the configuration in crmsh syntax, or as XML with "xml". obscure:PATTERN hides the values of
                attributes whose names match PATTERN (such as passw*), so that the output is safe to share.
                  configure show vip web
                  configure show xml g
                  configure show type:primitive
                """,
            words: [.object], run: showConfiguration),
        Command(
            "delete", ["del", "rm"], "Delete objects and references to them", usage: ["ID …"],
            details: """
                The members of a deleted group or clone become standalone resources. Deleting a running resource
                requires --force; the cluster then stops it as an orphan. With --force, IDs that do not exist are skipped.
                """,
            options: [CommandOption("force", "f", "Also delete running resources")],
            words: [.object], run: deleteObjects),
        Command("rename", "Change the ID of an object", usage: ["ID NEW-ID"], words: [.object]) { session, arguments in
            guard let old = arguments.word(0), let new = arguments.word(1) else {
                throw CommandFailure.usage("configure rename: expected ID NEW-ID")
            }
            try requireStopped([old], for: "renamed", session)
            var renamed = try session.editor.draft()
            try renamed.rename(old, to: new)
            try copySecrets(of: old, to: new, in: renamed, session)
            try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in
                try draft.rename(old, to: new)
            }
        },
        Command(
            "modgroup", "Add a member to a group, or remove one",
            usage: ["GROUP add ID [after|before ID]", "GROUP remove ID"],
            words: [.resource, .choice(["add", "remove"]), .resource],
            run: modifyGroup),
        Command(
            "load", "Load configuration from a file", usage: ["[xml] {update|replace|push} FILE"],
            details: """
                "update" adds the objects in FILE and replaces those with the same ID. "replace" erases the
                configuration first. "push" updates, and also deletes the objects that are not in FILE. FILE contains
                crmsh syntax or XML; use - for standard input.
                """,
            words: [.choice(["update", "replace", "push", "xml"]), .file], run: loadConfiguration),
        Command(
            "save", "Save the configuration or selected objects to a file", usage: ["[xml] [ID …] FILE"],
            words: [.file], run: saveConfiguration),
        Command("edit", "Edit objects in $EDITOR", usage: ["[xml] [ID …]"], words: [.object], run: editConfiguration),
        Command(
            "filter", "Edit objects by piping them through a program", usage: ["PROGRAM [xml] [ID …]"],
            details: """
                PROGRAM reads one object per line. Its output replaces those objects, and any that it omits are deleted.
                  configure filter "sed '/^primitive/s/timeout=20s/timeout=60s/'"
                """, words: [.anything, .object], run: filterConfiguration),
        Command(
            "set", "Change the value of an existing attribute", usage: ["OBJECT.[OPERATION.][INTERVAL.]NAME VALUE"],
            details: """
                  configure set vip.ip 10.0.0.11
                  configure set web.monitor.10s.timeout 40s
                """, words: [.object, .anything], takesRawWords: true, run: setConfiguredValue),
        Command(
            "default-timeouts", ["default_timeouts"], "Set operation timeouts to the agent's advised values",
            usage: ["RESOURCE …"], words: [.resource], run: applyDefaultTimeouts),
        Command(
            "validate-all", ["validate_all"], "Validate a resource's parameters with its agent", usage: ["RESOURCE"],
            words: [.resource], run: validateParameters),
        Command(
            "graph", "Draw resources and constraints as a graph", usage: ["[dot [FILE [FORMAT]]]"],
            details: """
                Without FILE, prints the graph in Graphviz DOT format. With FORMAT (svg, png, …), runs Graphviz to
                render it.
                  configure graph dot cluster.dot
                To draw the next transition without Graphviz, use "lockstep picture".
                """, words: [.choice(["dot"]), .file], run: drawConfiguration),
        Command(
            "ptest", ["simulate"], "Show what the cluster would do with this configuration",
            usage: ["[scores] [utilization] [actions] [nograph]"],
            details: "The actions are always shown, and a graph never is.",
            words: [.choice(["scores", "utilization"])]
        ) { session, arguments in
            var scores = arguments.words.contains("scores") ? ["--show-scores"] : []
            if !scores.isEmpty || arguments.words.contains("utilization") { scores.append("--show-utilization") }
            try simulate(["--simulate"] + scores, session)
        },
        Command(
            "get_property", ["get-property"], "Show the value of a cluster option, or list all options",
            usage: ["[-t] [NAME …]"], options: [CommandOption("true", "t", "Print the value as true or false")],
            run: showProperties),
        verifyCommand,
        Command("erase", "Delete all resources, constraints and options (not nodes)", run: eraseConfiguration)
            .checkingOwnArguments,
        Command("commit", "Apply the pending changes to the cluster", usage: ["[force]"]) { session, arguments in
            if arguments.words.contains("force") { session.options.forces = true }
            if let draft = session.editor.pending { try session.editor.commit(draft, consequences: .confirm) }
            session.editor.discardPending()
        },
        Command("refresh", ["revert"], "Discard the pending changes") { session, _ in session.editor.discardPending() },
        Command("schema", "Show or upgrade the schema version", usage: ["[SCHEMA]"]) { session, arguments in
            if let name = arguments.word(0) { return try session.run(["configure", "upgrade", name]) }
            session.console.print(try session.editor.draft().base.schemaName ?? "none")
        },
        Command(
            "upgrade", "Upgrade the configuration to a newer schema", usage: ["[SCHEMA] [force]"],
            details:
                "SCHEMA defaults to the schema used for new CIBs. Settings that it does not support are converted or dropped."
        ) { session, arguments in
            _ = try session.connection().change([.upgrade(to: arguments.words.first { $0 != "force" })], expecting: nil)
        },
    ],
    unsupported: [
        "rsctest":
            "To validate the parameters, run: crm configure validate-all RESOURCE. To test a start, run: "
            + "crm resource start RESOURCE --wait",
        "assist":
            "For shared settings, use \"crm configure rsc_template\". To make resources prefer the same node, use a colocation with a finite score.",
        "template": "To share settings between resources, use \"crm configure rsc_template\".",
    ])

/// The `configure` subcommands that define an object, such as `primitive` and `group`. Each passes its arguments to the
/// statement parser.
private let objectCommands: [Command] = [
    objectCommand(
        "primitive", "Define a resource",
        "ID {[CLASS:[PROVIDER:]]TYPE | @TEMPLATE} [params NAME=VALUE …] [meta NAME=VALUE …] [utilization NAME=VALUE …] [op NAME [NAME=VALUE …] …]",
        details:
            "  configure primitive vip IPaddr2 params ip=10.0.0.10 cidr_netmask=24 op monitor interval=10s timeout=20s",
        [.anything, .agent, .statement]),
    objectCommand(
        "rsc_template", "Define a resource template", "ID [CLASS:[PROVIDER:]]TYPE [params …] [meta …] [op …]",
        [.anything, .agent, .statement]),
    objectCommand(
        "group", "Define a resource group", "ID RESOURCE … [meta NAME=VALUE …]",
        details: "  configure group g vip web", [.anything, .statement]),
    objectCommand(
        "bundle", "Run containers, optionally with a resource inside",
        "ID {docker|podman|rkt} image=IMAGE [NAME=VALUE …] [network [NAME=VALUE …] [port-mapping port=PORT "
            + "…] …] [storage storage-mapping source-dir=DIR target-dir=DIR …] [meta NAME=VALUE …] [primitive RESOURCE]",
        details: """
              configure bundle web docker image=nginx replicas=2 network ip-range-start=10.0.0.20 port-mapping port=80
            To run a resource inside the container, the image must include pacemaker_remoted and the resource agent.
            """, [.anything, .statement]),
    objectCommand(
        "clone", "Run a resource on several nodes", "ID RESOURCE [meta NAME=VALUE …]",
        details: "  configure clone c web meta interleave=true", [.anything, .statement]),
    objectCommand(
        "ms", also: ["master"], "Define a promotable clone (deprecated syntax)", "ID RESOURCE [meta NAME=VALUE …]",
        [.anything, .statement]),
    objectCommand(
        "location", "Make a resource prefer or avoid nodes",
        "ID RESOURCE {SCORE: NODE | rule [$role=ROLE] [SCORE:] EXPRESSION …}",
        details: """
              configure location l g 100: n1
              configure location l2 g rule -inf: not_defined pingd or pingd lte 0
            """, [.anything, .resource, .anything, .node]),
    objectCommand(
        "colocation", also: ["collocation"], "Keep resources together or apart",
        "ID SCORE: RESOURCE[:ROLE] WITH[:ROLE] …", details: "  configure colocation c inf: web vip",
        [.anything, .anything, .resource]),
    objectCommand(
        "order", "Start and stop resources in a given order",
        "ID [Mandatory:|Optional:|Serialize:] FIRST[:ACTION] THEN[:ACTION] … [symmetrical=BOOLEAN]",
        details: "  configure order o Mandatory: vip web", [.anything, .anything, .resource]),
    objectCommand(
        "rsc_ticket", "Make resources depend on a ticket", "ID TICKET: RESOURCE[:ROLE] … [loss-policy=POLICY]",
        [.anything, .anything, .resource]),
    optionCommand(
        "property", .clusterOptions, "Set cluster options", "  configure property stonith-enabled=false"),
    optionCommand(
        "rsc_defaults", .resourceDefaults, "Set resource defaults",
        "  configure rsc_defaults resource-stickiness=100"),
    optionCommand(
        "op_defaults", .operationDefaults, "Set operation defaults", "  configure op_defaults timeout=30s"),
    objectCommand(
        "fencing_topology", also: ["fencing-topology"], "Define the order in which fence devices are tried",
        "[NODE:] DEVICE[,DEVICE] …", [.node]),
    objectCommand("tag", "Define a tag for a set of objects", "ID: OBJECT …", [.anything, .object]),
    objectCommand(
        "alert", "Run an alert agent on cluster events",
        "ID PATH [attributes NAME=VALUE …] [meta NAME=VALUE …] [select {nodes|fencing|resources|attributes { [NAME …] }} …] [to RECIPIENT [attributes …] [meta …]] …",
        details: """
              configure alert mail /usr/local/bin/mail.sh select nodes fencing to admin@example.com to /var/log/alerts
            Settings after a recipient apply to that recipient only. To limit their scope, use braces: to { RECIPIENT meta
            timeout=9s }.
            """,
        [.anything, .file]),
    objectCommand(
        "node", "Define a node and its attributes", "[ID:] NAME [attributes NAME=VALUE …] [utilization NAME=VALUE …]",
        [.node]),
    objectCommand(
        "monitor", "Add a monitor operation to a resource", "RESOURCE[:ROLE] INTERVAL[:TIMEOUT]", [.resource]),
    objectCommand(
        "role", "Define an ACL role",
        "ID [description=TEXT] {read|write|deny} {xpath:EXPRESSION | ref:ID | type:ELEMENT [attr:ATTRIBUTE] | SHORTCUT} …",
        details: """
              configure role operator read cib write meta:web:target-role deny params:web:password
            Shortcuts: \(AccessShortcut.all.map(\.word).joined(separator: ", ")). Their arguments follow after colons.
            Roles take effect only if the cluster option enable-acl is true.
            """, [.anything, .choice(["read", "write", "deny"])]),
    objectCommand(
        "acl_target", "Assign ACL roles to a user", "USER ROLE …",
        details: """
              configure acl_target alice operator
            To show or delete a user that has the name of a resource, such as a remote node, call it acl_target:USER.
            """,
        [.anything, .object]),
    objectCommand("acl_group", "Assign ACL roles to a user group", "GROUP ROLE …", [.anything, .object]),
    objectCommand(
        "user", "Define an ACL user (schemas before pacemaker-2 only)",
        "NAME {role:ROLE … | {read|write|deny} WHAT …}", [.anything]),
    objectCommand("xml", "Define an object in raw XML", "ELEMENT", [.anything]),
]

private func objectCommand(
    _ name: String, also aliases: [String] = [], _ summary: String, _ usage: String, details: String = "",
    _ words: [WordKind]
) -> Command {
    Command(name, aliases, summary, usage: [usage], details: details, words: words, takesRawWords: true) {
        session, arguments in
        try addObject([name] + arguments.words, session)
    }.checkingOwnArguments
}

private func optionCommand(_ name: String, _ section: CIBSection, _ summary: String, _ details: String) -> Command {
    Command(
        name, [], summary, usage: ["[SET:] NAME=VALUE …", "--delete NAME …"], details: details,
        options: [CommandOption("delete", "Remove the named options")], words: [.statement], takesRawWords: true
    ) { session, arguments in
        if arguments.words.isEmpty, section == .clusterOptions { return try showProperties(session, arguments) }
        guard arguments.has("delete") else { return try addObject([name] + arguments.words, session) }
        try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in
            try draft.removeOptions(arguments.words, from: section)
        }
    }
}

/// Parses a configuration statement and adds the object that it defines.
private func addObject(_ words: [String], _ session: Session) throws(CommandFailure) {
    var statement = try parseStatement(words)
    try AgentChecks(session).resolveAgent(&statement)
    try AgentChecks(session).requireAgent(of: statement.element)
    for text in CompetingUnits(session).warnings(about: [statement.element]) {
        session.console.warning(text)
    }
    if words.first == "ms" || words.first == "master" {
        let rest = words.dropFirst().joined(separator: " ")
        session.console.warning(
            "\"ms\" is deprecated; use: clone \(rest)\(rest.contains(" meta ") ? "" : " meta") promotable=true")
    }
    // Adding a resource does not disturb running ones, and scripts add hundreds, so skip the simulation.
    let isHarmless = ["primitive", "rsc_template", "tag"].contains(words.first)
    try session.editor.add(statement, consequences: isHarmless ? .none : .show)
}

/// Throws if any of the resources is active in a live cluster, unless `--force` was given.
///
/// - Parameter what: The intended action as a past participle, such as `deleted`.
func requireStopped(_ ids: [String], for what: String, _ session: Session) throws(CommandFailure) {
    guard !session.options.forces, try session.connection().isLive else { return }
    let status = try session.cluster.status()
    for id in ids {
        let active = status.resources(named: id).filter(\.isPartlyActive)
        guard !active.isEmpty else { continue }
        guard !active.contains(where: { $0.any(\.isBlocked) }) else {
            throw CommandFailure(
                .unsafe, "resource \"\(id)\" cannot be \(what): it is blocked, and may still be running",
                advice:
                    "Fix the failure that the status shows, and run: \(session.programName) resource cleanup \(id). To proceed anyway, use --force."
            )
        }
        // An unmanaged resource is not affected.
        guard active.contains(where: { $0.any(\.isManaged) }) else { continue }
        throw CommandFailure(
            .unsafe, "resource \"\(id)\" cannot be \(what) while it is running",
            advice:
                "To stop it, run: \(session.programName) resource stop \(id) --wait. To proceed anyway, use --force."
        ).inCrmsh("resource \(id) is running, can't \(what.dropLast()) it")
    }
}

private func deleteObjects(_ session: Session, _ arguments: Arguments) throws {
    guard !arguments.words.isEmpty else { throw CommandFailure.usage("configure delete: no objects specified") }
    // Deleting a template also deletes the resources that use it.
    let draft = try session.editor.draft()
    let resources = ResourceTable(draft.configuration)
    let named = Set(arguments.words)
    let users = draft.resourceIDs.filter { resources[$0]?["template"].map(named.contains) == true }
    // The members of a deleted group keep running.
    let ending = (arguments.words + users).filter { resources[$0]?.name != "group" }
    try requireStopped(ending, for: "deleted", session)
    if session.actsAsCrmsh, session.options.forces {
        // crmsh returns only when the resources have stopped.
        let resources = try ending.flatMap(session.cluster.status().resources(named:))
        if resources.contains(where: { $0.isPartlyActive && !$0.any(\.isBlocked) }) { session.options.waits = true }
    }
    try session.editor.edit(checks: false, consequences: .show) { draft throws(CommandFailure) in
        for id in arguments.words {
            // Skip objects that were already deleted as dependents of an earlier one.
            if draft.object(id) == nil, ConfigurationDraft(draft.base).object(id) != nil { continue }
            if draft.object(id) == nil, session.options.forces {
                session.console.noteOnce("there is no object \(id) to delete")
                continue
            }
            try keepMembersStopped(of: id, in: &draft)
            for gone in try draft.delete(id) where !arguments.words.contains(gone) {
                session.console.noteOnce("also deleting \(gone), which depends on \(id)")
            }
        }
        // Removing the device from the level would be worse: the remaining devices may not be enough to fence the node.
        for level in draft.configuration.child("fencing-topology")?.children ?? [] {
            for id in arguments.words where level["devices"]?.split(separator: ",").contains(id[...]) == true {
                session.console.warnOnce(
                    "a fencing level still refers to \(id) and will fail without it. To fix it, run: \(session.programName) configure edit"
                )
            }
        }
    }
}

/// The members of a stopped group or clone would otherwise start when it is deleted, each on any node.
private func keepMembersStopped(of id: String, in draft: inout ConfigurationDraft) throws(CommandFailure) {
    guard let parent = draft.resource(id), parent.isSetToStopped else { return }
    for member in parent.children where ["primitive", "group"].contains(member.name) && member.ownTargetRole == nil {
        try draft.setValue("target-role", "Stopped", in: "meta_attributes", ofResource: member.id ?? "")
    }
}

private func modifyGroup(_ session: Session, _ arguments: Arguments) throws {
    let words = arguments.words
    guard words.count == 3 || (words.count == 5 && ["after", "before"].contains(words[3])),
        ["add", "remove"].contains(words[1])
    else {
        throw CommandFailure.usage("configure modgroup: expected GROUP add ID [after|before ID], or GROUP remove ID")
    }
    try session.editor.edit(consequences: .show) { draft throws(CommandFailure) in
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
            "configure erase: unexpected argument \"\(arguments.words[0])\"",
            advice:
                "This command keeps the nodes. To delete a node permanently, run: \(session.programName) node delete NODE"
        )
    }
    let ids = try session.editor.draft().resourceIDs
    try requireStopped(ids, for: "erased", session)
    try session.editor.edit(checks: false, consequences: .confirm) { draft throws(CommandFailure) in draft.erase() }
}

/// Prints the errors and warnings in a configuration.
///
/// - Throws: `.configuration` if there are errors.
package func verify(_ session: Session, _ draft: ConfigurationDraft) throws {
    let document = try CIBDocument(draft.edited)
    do { try CIBLimits.check(cib: document.root) } catch { throw CommandFailure(.configuration, error.message) }
    var errors = 0
    for problem in document.verify() {
        switch problem.severity {
        case .error:
            session.console.error(problem.message)
            errors += 1
        case .warning: session.console.warning(problem.message)
        }
    }
    let reader = ConfigurationReader(draft.configuration)
    for text in draft.dlmWarnings + FencingConfiguration(reader).knownProblems
        + AgentTraps(session).warnings(in: reader)
    {
        session.console.warning(text)
    }
    if errors > 0 {
        throw CommandFailure(.configuration, "the configuration has \(errors) error\(errors == 1 ? "" : "s")")
    }
}
