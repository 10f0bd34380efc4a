internal import APIMessages
internal import CIB
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `pacemakerd`: supports the options that scripts use. lockstepd does the daemon's real work.
///
/// - Source: pacemakerd(8) of Pacemaker 2.1.5.
let pacemakerdProgram = Command(
    "pacemakerd", "Show the cluster daemon's features, or stop it",
    options: [
        CommandOption("features", "F", "Show the version and supported features"),
        CommandOption("shutdown", "S", "Move resources off this node and stop the daemon"),
        CommandOption("foreground", "f", "Ignored (accepted for compatibility)"),
        CommandOption("pid-file", "p", value: "FILE", "Ignored (accepted for compatibility)"),
        CommandOption("standby", "s", "Not supported: set PCMK_node_start_state=standby in /etc/default/pacemaker"),
    ] + outputFormatOptions + commonToolOptions
) { session, arguments in
    if arguments.has("features") {
        var output = ToolPrinter(session).output(arguments)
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
        return try ToolPrinter(session).show(&output, arguments)
    }
    guard arguments.has("shutdown") else {
        throw CommandFailure(
            .unimplemented, "lockstepd replaces this daemon. To start it, run: systemctl start lockstepd")
    }
    try session.connection().perform(.shutDown)
}
