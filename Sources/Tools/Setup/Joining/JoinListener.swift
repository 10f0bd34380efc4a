internal import CLinux
internal import Glibc
internal import Linux

/// Accepts connections from joining hosts, and limits the resources that unauthenticated peers can consume.
///
/// A handler process is started for a connection only after the peer has sent data, and only a few handlers run at a
/// time.
struct JoinListener {
    /// The maximum number of connections that may wait for a handler process. Beyond that, the oldest connection from
    /// the address with the most connections is closed.
    static let waitingLimit = 64
    /// The maximum number of concurrent processes, in total and per address.
    static let (processLimit, processLimitPerAddress) = (6, 2)
    /// The delay after starting each handler process, in milliseconds. It limits how fast a peer can cause log
    /// messages.
    private static let pause: Int32 = 100

    private let listener: Int32
    /// The connections that are waiting for a process, oldest first.
    private var waiting: [(descriptor: Int32, address: String)] = []
    private var processes: [pid_t: String] = [:]

    init(_ listener: Int32) { self.listener = listener }

    /// Waits for up to a second, then accepts or serves a connection.
    ///
    /// - Parameter serve: Starts a child process for a connection. The descriptor is closed afterwards.
    mutating func runOnce(serve: (Int32) -> pid_t?) {
        processes = processes.filter { process, _ in waitpid(process, nil, WNOHANG) == 0 }
        let eligible = waiting.filter { mayServe($0.address) }.map(\.descriptor)
        var entries = (eligible + [listener]).map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        guard poll(&entries, nfds_t(entries.count), processes.isEmpty ? 1000 : 100) > 0 else { return }
        if let ready = entries.dropLast().first(where: { $0.revents != 0 }),
            let index = waiting.firstIndex(where: { $0.descriptor == ready.fd })
        {
            let connection = waiting.remove(at: index)
            var byte: UInt8 = 0
            if recv(ready.fd, &byte, 1, Int32(MSG_PEEK)) == 1, let process = serve(ready.fd) {
                processes[process] = connection.address
                _ = poll(nil, 0, Self.pause)
            }
            close(ready.fd)
        }
        if entries.last?.revents != 0 { accept() }
    }

    private func mayServe(_ address: String) -> Bool {
        processes.count < Self.processLimit && processes.values.count { $0 == address } < Self.processLimitPerAddress
    }

    private mutating func accept() {
        let descriptor = lockstep_accept(listener)
        guard descriptor >= 0 else { return }
        waiting.append((descriptor, HostAddress.other(of: descriptor)?.text ?? ""))
        guard waiting.count > Self.waitingLimit else { return }
        let counts = Dictionary(waiting.map { ($0.address, 1) }, uniquingKeysWith: +)
        let most = counts.values.max()
        close(waiting.remove(at: waiting.firstIndex { counts[$0.address] == most } ?? 0).descriptor)
    }
}
