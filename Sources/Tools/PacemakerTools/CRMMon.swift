internal import APIClient
internal import CRMCommands
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// `crm_mon`: shows the cluster status, once or on every change.
///
/// - Source: crm_mon(8); the output matches Pacemaker 2.1.5.
let crmMonProgram = Command(
    "crm_mon", "Show the state of the cluster",
    usage: ["[-1] [-nrfotcALRb] [--output-as=text|xml|html|json]", "-d -p FILE [-i TIME] [-h FILE] [-E PROGRAM]"],
    options: statusViewOptions + [
        CommandOption("one-shot", "1", "Show the status once and exit"),
        CommandOption("interval", "i", value: "TIME", "Update interval (default: 5s)"),
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "xml", "html", "json", "none", "console"],
            "Output format: text, xml, html, json or none"),
        CommandOption("output-to", value: "FILE", "Write to a file; \"-\" is standard output"),
        CommandOption("daemonize", "d", "Run in the background (needs --output-to or --external-agent)"),
        CommandOption("pid-file", "p", value: "FILE", "Write the PID of the background process to FILE"),
        CommandOption("external-agent", "E", value: "PROGRAM", "Run PROGRAM for every resource operation"),
        CommandOption("external-recipient", "e", value: "NAME", "Value to pass to PROGRAM as CRM_notify_recipient"),
        CommandOption("watch-fencing", "W", "Also run PROGRAM for fencing events"),
        CommandOption("simple-status", "s", "Print a one-line status for monitoring systems"),
        CommandOption("as-html", "h", value: "FILE", "Same as --output-as=html --output-to=FILE"),
        CommandOption("web-cgi", "w", "Print HTML with a CGI header"),
        CommandOption("html-cgi", "Same as --web-cgi"),
        CommandOption("as-xml", "X", "Same as --output-as=xml"),
        CommandOption("disable-ncurses", "N", "Same as --output-as=text"),
        CommandOption("text-fancy", "Use formatted text output (default)"),
        CommandOption("pending", "j", "Show pending operations (default)"),
        CommandOption("xml-file", "x", value: "FILE", "Read the CIB from FILE"),
    ] + htmlOutputOptions + commonToolOptions, run: monitor)

private func monitor(_ session: Session, _ arguments: Arguments) throws {
    if let path = arguments.value("xml-file") { session.options.place = .file(path) }
    if arguments.has("simple-status") { return try showSimpleStatus(session) }
    var format = StatusFormat(rawValue: arguments.value("output-as") ?? "text") ?? .text
    if arguments.has("as-xml") { format = .xml }
    let isForServer = arguments.has("web-cgi") || arguments.has("html-cgi")
    if arguments.has("as-html") || isForServer { format = .html }
    var view = StatusView(session.console)
    view.sections = format.defaultStatusSections
    if format != .xml { view.sections.formUnion([.fencingFailed, .fencingPending]) }
    try view.apply(arguments, usual: format.defaultStatusSections, everything: format.allSections)
    var request = StatusRequest(view: view, format: format, commandLine: session.commandLine)
    request.title = arguments.value("html-title") ?? request.title
    request.includesDaemonStatus = true
    request.stylesheet = arguments.value("html-stylesheet")
    if arguments.has("as-xml") { request.root = XMLElement("crm_mon", ["version": ToolVersion.number]) }
    if isForServer { session.console.write("Content-Type: text/html\n\n") }
    try CRMMonRun(session, arguments, request).run()
}
