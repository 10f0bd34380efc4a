internal import APIMessages
internal import CIB
internal import ClusterSession
internal import CommandLineSupport
internal import ToolReports
internal import XMLTree

/// `pacemakerd`: what scripts ask it. Its work is lockstepd's.
///
/// - Source: pacemakerd(8) of Pacemaker 2.1.5.
let pacemakerdProgram = Command(
    "pacemakerd", "Say what the cluster's daemon can do, and stop it",
    options: [
        CommandOption("features", "F", "The version, and what can be done with it"),
        CommandOption("shutdown", "S", "Stop this node: resources move away first"),
        CommandOption("foreground", "f", "Accepted, has no effect"),
        CommandOption("pid-file", "p", value: "FILE", "Accepted, has no effect"),
        CommandOption("standby", "s", "Not here: PCMK_node_start_state=standby in /etc/default/pacemaker does it"),
    ] + formOptions + commonIncumbentOptions
) { session, arguments in
    if arguments.has("features") {
        var output = session.toolOutput(arguments)
        output.remark(
            """
            \(ToolVersion.program) \(ToolVersion.number) (Build: \(ToolVersion.build))
             Supporting v\(CIBDocument.featureSet): \(ToolVersion.features.joined(separator: " "))
            """)
        output.add(
            XMLElement(
                "pacemakerd",
                [
                    "version": ToolVersion.number, "build": ToolVersion.build, "feature_set": CIBDocument.featureSet,
                ],
                children: [
                    XMLElement("features", children: ToolVersion.features.map { XMLElement("feature", text: $0) })
                ]))
        return try session.show(&output, arguments)
    }
    guard arguments.has("shutdown") else {
        throw CommandFailure(.unimplemented, "lockstepd does the work of this daemon: systemctl start lockstepd")
    }
    try session.connection().perform(.shutDown)
}
