internal import Basics
internal import XMLTree

extension ConfigurationReview {
    mutating func reviewOptions() {
        for option in OptionTable.schedulerOptions {
            guard let pair = option.names.compactMap({ options[$0] }).first, let name = pair["name"],
                let value = pair["value"], !option.kind.accepts(value)
            else { continue }
            error(
                "cluster_option_value",
                "Using default value for cluster option '\(name)' because '\(Excerpt.of(value))' is invalid", pair)
        }
        if options["stonith-action"]?["value"] == "poweroff" {
            warn(
                "unpack_config",
                "Support for stonith-action of 'poweroff' is deprecated and will be removed in a future release (use 'off' "
                    + "instead)", options["stonith-action"])
        }
        if ["suicide", "fence"].contains(options["no-quorum-policy"]?["value"]), !isFencingEnabled {
            error(
                "unpack_config", "Resetting no-quorum-policy to 'stop' because fencing is disabled",
                options["no-quorum-policy"])
        }
        if flag("remove-after-stop") == true {
            warn(
                "unpack_config",
                "Support for the remove-after-stop cluster property is deprecated and will be removed in a future release",
                options["remove-after-stop"])
        }
        if !isFencingEnabled || flag("startup-fencing") == false {
            warn("unpack_config", "Blind faith: not fencing unseen nodes", isFault: false)
        }
        if !hasQuorum, options["no-quorum-policy"]?["value"] != "ignore" {
            warn(
                "cluster_status", "Fencing and resource management disabled due to lack of quorum", isFault: false)
        }
    }

    mutating func reviewNodes() {
        var names: Set<NodeName> = []
        for node in configuration.child("nodes")?.children("node") ?? [] {
            let name = node["uname"] ?? ""
            if !names.insert(NodeName(name)).inserted {
                warn("pe_create_node", "More than one node entry has name '\(name)'", node)
            }
            if node["type"]?.lowercased() == "ping" {
                warnOnce(
                    "ping", "pe_create_node",
                    "Support for nodes of type 'ping' (such as \(name)) is deprecated and will be removed in a future "
                        + "release", node)
            }
        }
    }
}
