internal import CIB
internal import ClusterCommands
package import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Fencing
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `fencing …`: whether each node can be switched off by the others.
package let fencingLevel = CommandLevel(
    "fencing", ["stonith"], "Fencing: set it up, try it, see what was proven",
    [
        Command("status", ["list"], "Show what fences each node, and since when that is proven", run: showFencing),
        Command(
            "setup", "Give each node a fence device",
            usage: ["[AGENT] [NAME=VALUE …] [NODE:NAME=VALUE …]"],
            details: """
                Finds out how this machine can be switched off, asks for what it cannot know, has each device answer once, and then
                writes a device for each node that has none. NAME=VALUE is an answer for all nodes, NODE:NAME=VALUE for one;
                with a dash for a value it is read from standard input, as is good for passwords. The nodes keep
                passwords beside the configuration. In the end each machine can be switched off and on, to see that it works.
                  fencing setup
                  fencing setup fence_ipmilan username=admin password=- n1:ip=10.0.9.1 n2:ip=10.0.9.2
                """,
            options: [
                CommandOption("for-real", "Switch each machine off and on in the end, this one last"), yesOption,
                returnOption,
            ], words: [.agent, .anything],
            run: setUpFencing),
        Command(
            "test", "Ask the fence devices how the nodes stand, or switch a node off and on", usage: ["[NODE …]"],
            details: """
                Has every member ask the devices of the others: that harms nobody. With --for-real the node is switched off and on,
                as when it fails. The cluster remembers when that went well.
                  fencing test
                  fencing test --for-real n2
                """,
            options: [CommandOption("for-real", "Switch the node off and on"), yesOption, returnOption], words: [.node],
            run: testFencing),
    ],
    elsewhere: [
        "confirm": "crm node clearstate NODE says that a node is off for certain.",
        "history": "stonith_admin --history '*' tells all that was fenced.",
    ])

private let yesOption = CommandOption("yes", "y", "Do not ask whether to go on")
private let returnOption = CommandOption(
    "return", value: "SECONDS", "How long a machine may take to come back (600)")
