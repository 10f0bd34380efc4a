internal import CorosyncConf
internal import CorosyncIPC
internal import Linux
internal import LocalServers
internal import ResourceManager

/// The thread that serves Pacemaker clients, both local and on remote nodes.
struct PacemakerThread {
    let thread: EventLoopThread
    let mailbox: Mailbox<PacemakerIPCServer.Message>

    init(
        _ settings: NodeSettings, agents: ManagerSettings, log: Log, manager: Mailbox<ManagerDriver.Message>
    ) throws(SystemCallFailure) {
        let loopWorker = try LoopWorker<PacemakerIPCServer.Message>()
        let mailbox = loopWorker.mailbox
        self.mailbox = mailbox
        let workshop = ClientJobRunner(loop: loopWorker.loop, log: log) { mailbox.post(.jobFinished($0)) }
        let programs = PacemakerIPCServer(
            .init(
                executor: agents.executor, fencer: agents.fencer, group: settings.cluster.lockstep.group,
                hasSockets: settings.socketLocations.contains(.machine)), loop: loopWorker.loop,
            callbacks: .init(
                submit: { manager.post(.client($0, $1, by: $2)) },
                sendToRemote: { manager.post(.remoteClientReply($0, of: $1)) }, work: { workshop.perform($0) }),
            report: { log.warning($0) })
        loopWorker.setReceiver { message in
            programs.receive(message)
            if case .ended = message { workshop.close() }
        }
        thread = try LoopWorker.start(loopWorker, name: "programs")
    }
}
