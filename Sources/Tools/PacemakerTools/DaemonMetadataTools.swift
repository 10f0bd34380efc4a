internal import Agents
internal import ClusterCommands
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import ToolReports
internal import XMLTree

/// Pacemaker's daemons as shells call them: `pacemaker-schedulerd metadata` tells which options of the cluster there are. The daemons'
/// work is lockstepd's.
///
/// - Source: the documents of Pacemaker 2.1.5, with its names for the options.
let optionDocumentPrograms: [Command] = daemonOptions.map { daemon in
    Command(
        daemon.tool.rawValue, "Show the options of \(daemon.subject)", usage: ["metadata", "version"],
        options: commonToolOptions
    ) { session, arguments in
        // Shells that collect reports ask the controller for the version of everything.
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
