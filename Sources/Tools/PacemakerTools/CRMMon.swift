internal import ClusterClient
internal import ClusterCommands
internal import ClusterSession
internal import ClusterTypes
internal import CommandLineSupport
internal import Scheduler
internal import ToolReports
internal import XMLTree

/// `crm_mon`: the state of the cluster, once or again at every change.
///
/// - Source: crm_mon(8); what it prints is as Pacemaker 2.1.5 prints it.
let crmMonProgram = Command(
    "crm_mon", "Show the state of the cluster",
    usage: ["[-1] [-nrfotcALRb] [--output-as=text|xml|html|json]", "-d -p FILE [-i TIME] [-h FILE] [-E PROGRAM]"],
    options: statusViewOptions + [
        CommandOption("one-shot", "1", "Show it once"),
        CommandOption("interval", "i", value: "TIME", "How often to look for changes (5s)"),
        CommandOption(
            "output-as", value: "FORMAT", choices: ["text", "xml", "html", "json", "none", "console"],
            "text, xml, html, json or none"),
        CommandOption("output-to", value: "FILE", "Write to a file; \"-\" is standard output"),
        CommandOption("daemonize", "d", "Go on in the background: with --output-to or --external-agent"),
        CommandOption("pid-file", "p", value: "FILE", "Where the background process leaves its number"),
        CommandOption("external-agent", "E", value: "PROGRAM", "Run this for every operation of a resource"),
        CommandOption("external-recipient", "e", value: "NAME", "What the program gets as CRM_notify_recipient"),
        CommandOption("watch-fencing", "W", "Run the program for fencing, too"),
        CommandOption("simple-status", "s", "One line, for monitoring"),
        CommandOption("as-html", "h", value: "FILE", "As --output-as=html --output-to=FILE"),
        CommandOption("web-cgi", "w", "A page with the head that web servers want of a program"),
        CommandOption("html-cgi", "The same"),
        CommandOption("as-xml", "X", "As --output-as=xml"),
        CommandOption("disable-ncurses", "N", "As --output-as=text"),
        CommandOption("text-fancy", "The default"),
        CommandOption("pending", "j", "Operations in flight (the default)"),
        CommandOption("xml-file", "x", value: "FILE", "Read a CIB in a file"),
    ] + pageOptions + commonIncumbentOptions, run: monitor)

private func monitor(_ session: Session, _ arguments: Arguments) throws {
    if let path = arguments.value("xml-file") { session.options.place = .file(path) }
    if arguments.has("simple-status") { return try showSimpleStatus(session) }
    var format = StatusFormat(rawValue: arguments.value("output-as") ?? "text") ?? .text
    if arguments.has("as-xml") { format = .xml }
    let isForServer = arguments.has("web-cgi") || arguments.has("html-cgi")
    if arguments.has("as-html") || isForServer { format = .html }
    var view = StatusView(session.console)
    view.sections = format.usualSections
    if format != .xml { view.sections.formUnion([.fencingFailed, .fencingPending]) }
    try view.apply(arguments, usual: format.usualSections, everything: format.allSections)
    var request = StatusRequest(view: view, format: format, commandLine: session.commandLine)
    request.title = arguments.value("html-title") ?? request.title
    request.namesDaemon = true
    request.stylesheet = arguments.value("html-stylesheet")
    if arguments.has("as-xml") { request.root = XMLElement("crm_mon", ["version": ToolVersion.number]) }
    if isForServer { session.console.write("Content-Type: text/html\n\n") }
    try Monitoring(session, arguments, request).run()
}
