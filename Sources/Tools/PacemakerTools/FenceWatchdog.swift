internal import Basics
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `fence_watchdog`: the agent for the fence device `watchdog`, which configures the nodes that use watchdog
/// self-fencing.
///
/// It is never run for fencing. It only prints its metadata, which front ends read before configuring the device.
///
/// - Source: fence_watchdog(8) of Pacemaker 2.1.5; the ClusterLabs Fence Agent API.
let fenceWatchdogProgram = Command(
    "fence_watchdog", "Describe the pseudo fence device for watchdog self-fencing", usage: ["-o metadata"],
    options: [
        CommandOption(
            "action", "o", value: "ACTION",
            "Only \"metadata\" is supported (default: read action=ACTION from standard input)"),
        CommandOption("nodename", "N", value: "NODE", "Ignored (accepted for compatibility)"),
        CommandOption("plug", "n", value: "NODE", "Ignored (accepted for compatibility)"),
        CommandOption("version", "V", "Show the version"),
    ]
) { session, arguments in
    var action = arguments.value("action")
    if action == nil {
        let lines = try readTextFile("-").textLines()
        action = lines.first { $0.hasPrefix("action=") }.map { String($0.dropFirst("action=".count)) }
    }
    guard action == "metadata" else {
        throw CommandFailure(
            .failure,
            "only the metadata action is supported: a node's watchdog resets it automatically when it loses the cluster"
        )
    }
    session.console.write("<?xml version=\"1.0\"?>\n" + document.formatted())
}

private var document: XMLElement {
    func parameter(_ name: String, _ purpose: String) -> XMLElement {
        XMLElement(
            "parameter", ["name": name, "unique": "0", "required": "0"],
            children: [
                XMLElement("getopt", ["mixed": "--\(name)=[\(name)]"]), XMLElement("content", ["type": "string"]),
                XMLElement("shortdesc", ["lang": "en"], text: purpose),
            ])
    }
    return XMLElement(
        "resource-agent", ["name": "fence_watchdog", "shortdesc": "Watchdog self-fencing"],
        children: [
            XMLElement(
                "longdesc",
                text:
                    "Specifies which nodes are reset by their own watchdog when they lose the cluster. This agent is never run for fencing."
            ),
            XMLElement(
                "parameters",
                children: [
                    parameter("action", "Fencing action"), parameter("nodename", "Not used"),
                    parameter("plug", "Not used"),
                ]),
            XMLElement(
                "actions",
                children: ["on", "off", "reboot", "monitor", "list", "metadata"].map {
                    XMLElement("action", ["name": $0])
                }
            ),
        ])
}
