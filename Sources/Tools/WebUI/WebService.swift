internal import Applications
internal import CommandSession
internal import CorosyncConf
internal import Glibc
internal import Linux
internal import NodeTasks
internal import ToolSupport

/// Runs `web serve`. The web server is a separate process, so that HTTP clients cannot harm the daemon.
func serveWeb(_ session: Session, _ arguments: Arguments) throws {
    if PrivilegedRequest.runHelperRole(session) { return }
    let directory = WebDirectory(root: session.root)
    guard let settings = try directory.settings() else {
        throw CommandFailure(
            .configuration, "the web UI is disabled", advice: "To enable it, run: \(session.programName) web enable")
    }
    let certificate = try directory.certificateAtStart(settings)
    let word = try readTextFile(directory.metricsToken, replacesInvalid: true).filter { !$0.isWhitespace }
    // The daemon creates this directory too. It must be accessible to every client of the daemon.
    mkdir(NodeDirectory(root: session.root).run, 0o755)
    // A command that finds the port open must also find the record.
    certificate.record(file: settings.certificate).store(root: session.root)
    let listener = try listen(settings)
    try PrivilegedRequest.startHelper(at: directory.helperSocket, PrivilegedRequest.serveArguments(session))
    // The cluster daemon has priority over the web server.
    setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 10)
    try dropPrivileges(root: session.root)
    let backend = ClusterWebBackend(
        root: session.root, programName: session.programName, dispatcher: session.dispatcher,
        helperSocket: directory.helperSocket,
        metricsToken: word)
    let site = WebRouter(backend)
    let (renewals, thread) = (CredentialStore(), try WorkQueue(name: "certificate"))
    thread.submit { [file = settings.certificate, socket = directory.helperSocket] in
        CertificateRenewal.follow(from: certificate, file: file, helperSocket: socket, into: renewals)
    }
    defer { withExtendedLifetime(thread) {} }
    do throws(WebServerError) {
        try WebServer(certificate: certificate.pair, renewals: renewals) { site.answer($0) }.run(listener: listener)
    } catch { throw CommandFailure(.unavailable, error.description) }
}

/// Drops root privileges. The web server only needs to query the daemon on behalf of logged-in users, which `hacluster`
/// may do.
///
/// The process keeps its identity if `hacluster` could not read the node's timeline, for example under a private
/// `--root` directory.
private func dropPrivileges(root: String?) throws(CommandFailure) {
    var directory = stat()
    guard geteuid() == 0, let account = Account(name: "hacluster"), let group = Account.groupNumber(named: "haclient"),
        stat(NodeDirectory(root: root).logs, &directory) == 0,
        [group, Account.groupNumber(named: "lockstep-log")].contains(directory.st_gid)
    else { return }
    var groups = [group, directory.st_gid]
    guard setgroups(groups.count, &groups) == 0, setgid(group) == 0, setuid(account.number) == 0 else {
        throw CommandFailure(
            .insufficientPrivileges,
            SystemCallFailure.latest("the web server could not switch to user hacluster").description)
    }
}

private func listen(_ settings: WebDirectory.Settings) throws(CommandFailure) -> Int32 {
    var reason = "no usable address was found"
    // The IPv6 wildcard address also accepts IPv4. The second address is the fallback for hosts without IPv6.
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
            reason = SystemCallFailure.latest("bind").reason
            close(descriptor)
        }
    }
    throw CommandFailure(
        .unavailable, "could not listen on port \(settings.port) of \(settings.address ?? "this node"): \(reason)",
        advice: "To use another port, run: crm web enable --port PORT")
}
