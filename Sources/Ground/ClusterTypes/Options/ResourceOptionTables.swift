extension OptionTable {
    /// The meta-attributes of all kinds of resources.
    ///
    /// - Source: Pacemaker Explained, "Resource Options", "Clone Options", "Guest Node Options".
    package static let resourceMeta = OptionTable([
        .init("priority", .score, "0"),
        .init("critical", .flag, "true"),
        .init(
            "target-role", .choice(["Started", "Stopped", "Promoted", "Unpromoted", "Master", "Slave"]), "Started"),
        .init("is-managed", .flag, "true"),
        .init("maintenance", .flag, "false"),
        .init("resource-stickiness", .score),
        .init("requires", .choice(["nothing", "quorum", "fencing", "unfencing"])),
        .init("migration-threshold", .score, "INFINITY"),
        .init("failure-timeout", .interval, "0"),
        .init("monitor-on-event", .flag, "true"),
        .init(
            "multiple-active", .choice(["block", "stop_only", "stop_start", "stop_unexpected"]), "stop_start"),
        .init("allow-migrate", .flag),
        .init("allow-unhealthy-nodes", .flag, "false"),
        .init("container-attribute-target", .text),
        .init("restart-type", .text),
        .init("container", .text),
        .init("description", .text),
        // For groups and clones.
        .init("ordered", .flag), .init("collocated", .flag),
        .init("clone-max", .number), .init("clone-node-max", .number, "1"), .init("clone-min", .number, "0"),
        .init("globally-unique", .flag, "false"), .init("notify", .flag, "false"), .init("interleave", .flag, "false"),
        .init("promotable", .flag, "false"),
        .init("promoted-max", .number, "1", formerly: ["master-max"]),
        .init("promoted-node-max", .number, "1", formerly: ["master-node-max"]),
        // For resources that run a guest node.
        .init("remote-node", .text), .init("remote-addr", .text), .init("remote-port", .number, "3121"),
        .init("remote-connect-timeout", .timeout, "60s"), .init("remote-allow-migrate", .flag, "true"),
        // For fence devices.
        .init("provides", .text),
    ])

    /// The meta-attributes of operations. Most can also be attributes of the `op` element.
    ///
    /// - Source: Pacemaker Explained, "Operation Properties".
    package static let operationMeta = OptionTable([
        .init("interval", .interval, "0"),
        .init("timeout", .timeout, "20s"),
        .init("start-delay", .timeout, "0"),
        .init("interval-origin", .text),
        .init(
            "on-fail",
            .choice([
                "ignore", "nothing", "block", "stop", "demote", "restart", "standby", "fence", "restart-container",
                "migrate",
            ])),
        .init("enabled", .flag, "true"),
        .init("record-pending", .flag, "true"),
        .init("role", .text),
        .init("requires", .text),
        .init("description", .text),
    ])

    /// The meta-attributes of alerts and their recipients.
    ///
    /// - Source: Pacemaker Explained, "Alerts".
    package static let alertMeta = OptionTable([
        .init("enabled", .flag, "true"),
        .init("timeout", .timeout, "30s"),
        .init("timestamp-format", .text, "%H:%M:%S.%06N"),
    ])

    /// The parameters that every fence device has in addition to its agent's.
    ///
    /// - Source: pacemaker-fenced(7).
    package static let fenceDevice = OptionTable(
        [
            .init(
                "pcmk_host_argument", .text, "port", formerly: ["pcmk_arg_map"],
                for: "The agent parameter that receives the target's name or port"),
            .init(
                "pcmk_host_map", .text,
                for: "Maps node names to the device's ports, as in n1:1;n2:2,3"),
            .init(
                "pcmk_host_list", .text,
                for: "The nodes that the device can fence"),
            .init(
                "pcmk_host_check", .choice(["dynamic-list", "static-list", "status", "none"]),
                for: "How the cluster determines which nodes the device can fence"),
            .init(
                "pcmk_delay_max", .interval, "0s",
                for: "The maximum random delay before fencing, so that two nodes do not fence each other"),
            // Either one duration or one per node: `n1:0;n2:5s`.
            .init(
                "pcmk_delay_base", .text, "0s",
                for: "A fixed delay before fencing; can be set per node, as in n1:0;n2:5s"),
            .init(
                "pcmk_action_limit", .number, "1",
                for: "The maximum number of parallel actions on the device; -1 means no limit"),
        ]
            + ["reboot", "off", "on", "list", "monitor", "status"].flatMap {
                (action: String) -> [ConfigurationOption] in
                [
                    .init(
                        "pcmk_\(action)_action", .text, action, formerly: ["pcmk_\(action)_cmd"],
                        for: "The agent action to run instead of \(action)"),
                    .init("pcmk_\(action)_timeout", .timeout, "60s", for: "The timeout for the \(action) action"),
                    .init(
                        "pcmk_\(action)_retries", .number, "2",
                        for: "How many times a failed \(action) action is retried within its timeout"),
                ]
            })

    /// The node attributes that the cluster itself interprets. Users and agents may set others.
    ///
    /// - Source: Pacemaker Explained, "Node Attributes".
    package static let node = OptionTable([
        .init("standby", .flag, "false"),
        .init("maintenance", .flag, "false"),
        .init("terminate", .text, "false"),
        .init("site-name", .text),
        .init("resource-discovery-enabled", .flag, "true"),
    ])
}
