internal import Accounts
internal import ClusterConfiguration
internal import ClusterSession
internal import CommandLineSupport
internal import Glibc
internal import NetworkAddresses
internal import ToolReports
internal import WebServer

/// `web serve`: a process of its own, so that nothing that browsers do can touch the daemon.
func serveWeb(_ session: Session, _ arguments: Arguments) throws {
    if Errand.isServed(session) { return }
    let folder = WebFolder(root: session.root)
    guard let settings = try folder.settings() else {
        throw CommandFailure(
            .configuration, "the web page is off", advice: "To serve it: \(session.programName) web enable")
    }
    let certificate = try folder.certificate(settings)
    let word = String(decoding: try readFile(folder.metricsWord).filter { $0 > 0x20 }, as: UTF8.self)
    let listener = try listen(settings)
    // The daemon makes it, too, and everybody who may ask it has to get there.
    mkdir(NodeDirectory(root: session.root).run, 0o755)
    try Errand.startKeeper(at: folder.errands, Errand.serveWords(session))
    // The cluster's work comes first.
    setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 10)
    try giveUpRights(root: session.root)
    let desk = ClusterDesk(
        root: session.root, programName: session.programName, dispatcher: session.dispatcher, errands: folder.errands,
        metricsWord: word)
    let site = WebSite(desk)
    WebServer(certificate: certificate) { site.answer($0) }.run(listener: listener)
}

/// Who talks to browsers needs no more than to ask the daemon in the names of those who log in: that, `hacluster` may.
///
/// Where that account may not read the node's timeline, as in a directory of somebody's own, the process stays who it is.
private func giveUpRights(root: String?) throws(CommandFailure) {
    var folder = stat()
    guard geteuid() == 0, let account = Account(name: "hacluster"), let group = Account.groupNumber(named: "haclient"),
        stat(NodeDirectory(root: root).logs, &folder) == 0,
        [group, Account.groupNumber(named: "lockstep-log")].contains(folder.st_gid)
    else { return }
    var groups = [group, folder.st_gid]
    guard setgroups(groups.count, &groups) == 0, setgid(group) == 0, setuid(account.number) == 0 else {
        throw CommandFailure(.insufficientPrivileges, "this process cannot become hacluster: \(systemError())")
    }
}

private func listen(_ settings: WebFolder.Settings) throws(CommandFailure) -> Int32 {
    var reason = "it has no address"
    // Of the first one, IPv4 is a part; a machine without IPv6 has only the second.
    for host in settings.address.map({ [$0] }) ?? ["::", "0.0.0.0"] {
        for address in (try? HostAddress.all(of: host, port: settings.port)) ?? [] {
            let descriptor = socket(
                address.family, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue), 0)
            guard descriptor >= 0 else { continue }
            var isOn: Int32 = 1
            setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &isOn, socklen_t(MemoryLayout<Int32>.size))
            if address.withPointer({ bind(descriptor, $0, $1) }) == 0, Glibc.listen(descriptor, 64) == 0 {
                return descriptor
            }
            reason = systemError()
            close(descriptor)
        }
    }
    throw CommandFailure(
        .unavailable, "port \(settings.port) of \(settings.address ?? "this machine") cannot be served: \(reason)",
        advice: "Another one: crm web enable --port PORT")
}
