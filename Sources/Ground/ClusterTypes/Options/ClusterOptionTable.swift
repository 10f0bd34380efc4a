extension OptionTable {
    /// The options of the whole cluster, by any of their names.
    ///
    /// - Source: pacemaker-schedulerd(7), pacemaker-controld(7), pacemaker-based(7) of 2.1.5, and the names of 3.0.2.
    package static let cluster = OptionTable(schedulerOptions + controllerOptions + storeOptions)

    /// What the scheduler obeys, in the order in which the incumbent's looks at it.
    package static let schedulerOptions: [ConfigurationOption] = [
        .init(
            "no-quorum-policy", .choice(["stop", "freeze", "ignore", "demote", "suicide", "fence"]), "stop",
            for: "What a partition without quorum does with its resources"),
        .init(
            "symmetric-cluster", .flag, "true",
            for: "Whether a resource may run on every node that no constraint excludes"),
        .init(
            "maintenance-mode", .flag, "false",
            for: "Whether the cluster leaves all resources alone, so that people can work on them"),
        .init(
            "start-failure-is-fatal", .flag, "true",
            for: "Whether a failed start keeps a resource off the node; else migration-threshold counts"),
        .init(
            "enable-startup-probes", .flag, "true",
            for: "Whether a node that comes is asked which resources run there already"),
        .init(
            "shutdown-lock", .flag, "false",
            for: "Whether resources of a node that is stopped cleanly wait for its return"),
        .init(
            "shutdown-lock-limit", .interval, "0",
            for: "How long they wait at most; 0 for ever"),
        .init(
            "fencing-enabled", .flag, "true", formerly: ["stonith-enabled"],
            for: "Whether lost nodes are fenced before their resources start elsewhere; without it, data can be lost"),
        .init(
            "fencing-action", .choice(["reboot", "off", "poweroff"]), "reboot", formerly: ["stonith-action"],
            for: "What is done to a node that has to be fenced"),
        .init(
            "fencing-timeout", .interval, "60s", formerly: ["stonith-timeout"],
            for: "How long fencing a node may take, where the device says nothing else"),
        .init(
            "have-watchdog", .flag, "false",
            for: "Whether nodes have a watchdog that fences them; set by the cluster"),
        .init(
            "concurrent-fencing", .flag, "true",
            for: "Whether several nodes may be fenced at the same time"),
        .init(
            "startup-fencing", .flag, "true",
            for: "Whether nodes that nobody has seen since the start are fenced; without it, data can be lost"),
        .init(
            "priority-fencing-delay", .interval, "0",
            for: "How much longer the node with the more important resources has before it is fenced"),
        .init(
            "cluster-delay", .interval, "60s",
            for: "How long the answer of a node may take beyond the timeout of its action"),
        .init(
            "batch-limit", .score, "0",
            for: "How many actions may run at the same time in the whole cluster; 0 for any number"),
        .init(
            "migration-limit", .score, "-1",
            for: "How many resources may migrate live to or from a node at the same time; -1 for any number"),
        .init(
            "stop-all-resources", .flag, "false",
            for: "Whether all resources are stopped"),
        .init(
            "stop-removed-resources", .flag, "true", formerly: ["stop-orphan-resources"],
            for: "Whether resources that the configuration no longer has are stopped"),
        .init(
            "cancel-removed-actions", .flag, "true", formerly: ["stop-orphan-actions"],
            for: "Whether recurring actions that the configuration no longer has are ended"),
        .init(
            "remove-after-stop", .flag, "false",
            for: "Whether stopped resources are forgotten by their nodes"),
        .init(
            "pe-error-series-max", .score, "-1",
            for: "How many inputs of schedules with errors are kept; -1 for all"),
        .init(
            "pe-warn-series-max", .score, "5000",
            for: "How many inputs of schedules with warnings are kept; -1 for all"),
        .init(
            "pe-input-series-max", .score, "4000",
            for: "How many inputs of other schedules are kept; -1 for all"),
        .init(
            "node-health-strategy", .choice(["none", "migrate-on-red", "only-green", "progressive", "custom"]), "none",
            for: "What the cluster does about attributes that tell of a node's health"),
        .init(
            "node-health-base", .score, "0",
            for: "The score that each node begins with, for the strategy progressive"),
        .init(
            "node-health-green", .score, "0",
            for: "The score of the word green, for the strategies progressive and custom"),
        .init(
            "node-health-yellow", .score, "0",
            for: "The score of the word yellow, for the strategies progressive and custom"),
        .init(
            "node-health-red", .score, "-INFINITY",
            for: "The score of the word red, for the strategies progressive and custom"),
        .init(
            "placement-strategy", .choice(["default", "utilization", "minimal", "balanced"]), "default",
            for: "How load is spread, and whether the capacity of nodes counts"),
        // Not known to 2.1.5.
        .init(
            "node-pending-timeout", .interval, "0",
            for: "How long a node may take to join before it is fenced; 0 for ever"),
        .init(
            "fence-remote-without-quorum", .flag, "false",
            for: "Whether remote nodes are fenced by a partition without quorum"),
    ]

    /// What others obey, or write for people to see.
    package static let controllerOptions: [ConfigurationOption] = [
        .init(
            "dc-version", .text,
            for: "The software of the designated controller; set by the cluster"),
        .init(
            "cluster-infrastructure", .text,
            for: "What the nodes talk with; set by the cluster"),
        .init(
            "cluster-name", .text,
            for: "A name for people, and for rules"),
        .init(
            "dc-deadtime", .interval, "20s",
            for: "How long a node that starts waits for others"),
        .init(
            "cluster-recheck-interval", .interval, "15min",
            for: "How often the state is looked at anew when nothing happens"),
        .init(
            "load-threshold", .text, "80%",
            for: "How busy a machine may be before fewer actions run there at the same time"),
        .init(
            "node-action-limit", .number, "0",
            for: "How many actions may run at the same time on a node; 0 for twice its processors, but at least 16"),
        .init(
            "fencing-reaction", .choice(["stop", "panic"]), "stop", formerly: ["fence-reaction"],
            for: "What a node does that hears of its own fencing"),
        .init(
            "election-timeout", .interval, "2min",
            for: "Not needed here: nobody is elected"),
        .init(
            "shutdown-escalation", .interval, "20min",
            for: "How long a node may take to stop before it ends by force"),
        .init(
            "join-integration-timeout", .interval, "3min",
            for: "Not needed here: nodes join in one step"),
        .init(
            "join-finalization-timeout", .interval, "30min",
            for: "Not needed here: nodes join in one step"),
        .init(
            "transition-delay", .interval, "0s",
            for: "How long the cluster waits for more events before it acts"),
        // Negative for twice the watchdog's own timeout.
        .init(
            "fencing-watchdog-timeout", .text, "0", formerly: ["stonith-watchdog-timeout"],
            for: "After which time a lost node counts as fenced by its own watchdog; 0 for never"),
        .init(
            "fencing-max-attempts", .score, "10", formerly: ["stonith-max-attempts"],
            for: "After how many failures in a row fencing a node is tried less often"),
        // When somebody last asked for all states anew; the crm shell writes it.
        .init(
            "last-lrm-refresh", .text,
            for: "When all states were last asked for anew"),
    ]

    /// What those obey who keep the configuration and give it out.
    package static let storeOptions: [ConfigurationOption] = [
        .init(
            "enable-acl", .flag, "false",
            for: "Whether access rules hold for users who are neither root nor the cluster's own"),
        .init(
            "cluster-ipc-limit", .number, "500",
            for: "How many messages may wait for a program of the cluster before it is disconnected"),
    ]
}
