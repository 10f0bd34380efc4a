internal import Basics
internal import CRMCommands
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// Stand-ins for Pacemaker's daemons, which front ends run to list cluster options, as in `pacemaker-schedulerd
/// metadata`. lockstepd does the daemons' real work.
///
/// - Source: the metadata of Pacemaker 2.1.5.
let daemonMetadataPrograms: [Command] = daemonOptions.map { daemon in
    Command(
        daemon.tool.rawValue, "Show the options of \(daemon.subject)", usage: ["metadata", "version"],
        options: commonToolOptions
    ) { session, arguments in
        // Front ends that collect reports get the Pacemaker version from the controller.
        if arguments.word(0) == "version" {
            return session.console.print("CRM Version: \(compatiblePacemakerVersion) (lockstep)")
        }
        guard arguments.word(0) == "metadata" else {
            throw CommandFailure.usage(
                "lockstepd replaces this daemon; only \"metadata\" and \"version\" are supported")
        }
        session.console.write("<?xml version=\"1.0\"?>\n" + daemon.document.formatted())
    }
}
