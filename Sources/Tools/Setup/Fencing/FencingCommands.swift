internal import CRMCommands
package import CommandSession
internal import ToolSupport

/// `fencing …`: sets up, tests and shows fencing.
package let fencingLevel = CommandLevel(
    "fencing", ["stonith"], "Set up, test and inspect fencing",
    [
        Command("status", ["list"], "Show each node's fence devices and last test result", run: showFencing),
        Command(
            "setup", "Configure a fence device for each node",
            usage: [
                "[AGENT] [NAME=VALUE …] [NODE:NAME=VALUE …]", "witness [USER@]HOST", "witness /DIRECTORY", "watchdog",
            ],
            details: """
                Detects how this node can be fenced, prompts for missing parameters, checks that each device responds,
                and then configures a fence device for every node that has none. NAME=VALUE sets a parameter for all
                nodes, and NODE:NAME=VALUE for one node. A value of - is read from standard input, which is recommended
                for passwords. Credentials are stored on the nodes, outside the CIB. Finally, the command offers to test
                fencing by power-cycling each node.
                  fencing setup
                  fencing setup fence_ipmilan username=admin password=- n1:ip=10.0.9.1 n2:ip=10.0.9.2

                If every node has a device, this adds another: fence_kdump before the others, a second PDU together
                with the first, and other known devices as a fallback. --level overrides that, and is required for a device
                of an unknown kind.

                Three or more nodes can be fenced by their own watchdogs. This needs SSH access for root.
                  fencing setup watchdog

                Two nodes without a fence device can use a witness: a third host with the package lockstep-witness, or
                a directory that both nodes mount from one. A node that loses the witness's decision stops its
                resources, or is reset by its watchdog. Resources keep running during the setup.
                  fencing setup witness 10.0.0.3

                Setup refuses watchdogs as the only fencing of virtual machines, and storage fencing alone,
                unless you have accepted that with "check acknowledge".
                """,
            options: [
                CommandOption("for-real", "Then power-cycle each node as a test, this node last"), yesOption,
                returnOption,
                CommandOption("level", value: "LEVEL", "first, last, or the number of a fencing level to join"),
                CommandOption("manual", "Witness: print a command for HOST, and do not use SSH"),
                CommandOption("port", value: "PORT", "Witness: the UDP port on which it listens (default: 7631)"),
                CommandOption("watchdog", value: "DEVICE", "The nodes' watchdog (default: /dev/watchdog)"),
            ], words: [.agent, .anything],
            run: setUpFencing),
        Command(
            "remove", "Stop using the witness", usage: ["witness [[USER@]HOST]"],
            details: """
                Turns off fencing by watchdog, removes the witness section and its key from both nodes, and removes the
                cluster from the witness over SSH. Specify USER@HOST if root cannot log in there. Resources keep running.
                """, options: [yesOption], words: [.choice(["witness"]), .anything], run: removeWitness),
        Command(
            "test", "Query the fence devices, or test them by fencing a node", usage: ["[NODE …]"],
            details: """
                Each node queries the fence devices of the other nodes, which is harmless. With --for-real, NODE is
                fenced (power-cycled) as if it had failed, and the cluster records a successful test.
                  fencing test
                  fencing test --for-real n2
                """,
            options: [CommandOption("for-real", "Really fence (power-cycle) the node"), yesOption, returnOption],
            words: [.node],
            run: testFencing),
    ],
    unsupported: [
        "confirm": "To confirm that a node is powered off, run: crm node clearstate NODE",
        "history": "To show the fencing history, run: stonith_admin --history '*'",
    ])

private let yesOption = CommandOption("yes", "y", "Do not ask for confirmation")
private let returnOption = CommandOption(
    "return", value: "SECONDS", "Time to wait for the node to rejoin (default: 600)")
