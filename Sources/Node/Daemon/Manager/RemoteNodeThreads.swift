internal import Executor
internal import Glibc
internal import Linux
internal import TLSSessions

/// The threads that communicate with remote nodes: one for all connections and one for name resolution.
struct RemoteNodeThreads {
    /// The largest key file that is accepted, in bytes.
    private static let keyLimit = 1 << 20

    let threads: [EventLoopThread]
    let mailbox: Mailbox<RemoteSocketRequest>

    /// Starts both threads.
    ///
    /// - Parameters:
    ///   - keys: the possible paths of the pre-shared key file. The first one that exists is used.
    ///   - manager: receives the connection events.
    init(keys: [String], security: TLSPolicy, manager: Mailbox<ManagerDriver.Message>) throws(SystemCallFailure) {
        let loopWorker = try LoopWorker<RemoteSocketRequest>()
        mailbox = loopWorker.mailbox
        let names = try LoopWorker<RemoteSockets.Lookup>()
        let lookups = names.mailbox
        weak var pausedConnections: RemoteSockets?
        let handled = loopWorker.loop.makeMailbox { (connection: RemoteSocketID) in
            pausedConnections?.handled(connection)
        }
        let connections = RemoteSockets(
            loop: loopWorker.loop, security: security, readKey: { try Self.readKey(keys) },
            lookUp: { lookups.post($0) },
            deliver: { event in
                manager.post(.remoteConnection(event))
                if case .received(let connection, _) = event { manager.post(.probed { handled.post(connection) }) }
            })
        pausedConnections = connections
        let found = loopWorker.loop.makeMailbox { (found: RemoteSockets.Found) in connections.receive(found) }
        loopWorker.setReceiver { connections.receive($0) }
        names.setReceiver { found.post(RemoteSockets.answer($0)) }
        threads = [
            try LoopWorker.start(loopWorker, name: "remote nodes"), try LoopWorker.start(names, name: "remote names"),
        ]
    }

    private static func readKey(_ files: [String]) throws(SystemCallFailure) -> [UInt8] {
        let present = files.first { access($0, F_OK) == 0 } ?? files.first ?? ""
        return try File.read(present, limit: keyLimit)
    }
}
