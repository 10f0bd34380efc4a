internal import ClusterConfiguration
internal import ClusterTypes
internal import CorosyncIPC
internal import EventLoop
internal import Glibc
internal import ResourceManager

// A configuration that is read again, or changed through the map, while the node runs.
extension Node {
    /// Reads the configuration again; what runs stays untouched when it is not usable.
    ///
    /// - Parameter completion: called on the main thread, when the new configuration is in effect or was rejected.
    func reload(requester: UInt64, completion: @escaping () -> Void = {}) {
        let reply = loop.makeMailbox { [unowned self] (result: Result<NodeSettings, DaemonFailure>) in
            finishReload(result, requester: requester)
            completion()
        }
        configurationDisk.submit { [options, settings] in
            reply.post(
                Result { () throws(DaemonFailure) in
                    let changed = try NodeSettings(options, running: settings)
                    try changed.checkOwnAddresses(beyond: settings)
                    return changed
                })
        }
    }

    private func finishReload(_ result: Result<NodeSettings, DaemonFailure>, requester: UInt64) {
        do {
            let changed = try result.get()
            adopt(changed)
            liveChanges = LiveChanges()
            if let reloaded = Self.reloaded(changed) { messaging?.reloaded(.success(reloaded), requester) }
            manager?.post(.configured(Self.nodes(changed), watchdog: changed.watchdogLimits))
            log.notice("\(changed.cluster.file) was read again and holds now")
        } catch {
            log.error("the configuration stays as it was, since the file is not usable:")
            for problem in error.description.split(separator: "\n") { log.error(String(problem)) }
            messaging?.reloaded(.failure(error), requester)
        }
    }

    /// Takes over settings that programs have changed in the configuration map, on top of what the file says.
    func tune(_ changes: LiveChanges) {
        do {
            let changed = try settings.tuned(by: changes)
            adopt(changed)
            messaging?.tuned(Self.reloaded(changed))
            log.notice("a program has changed settings: \(changes.changes(since: liveChanges))")
            liveChanges = changes
        } catch {
            log.error("a program wanted settings that are not possible:")
            for problem in error.description.split(separator: "\n") { log.error(String(problem)) }
            messaging?.tuned(nil)
        }
    }

    /// Changes this node's files as all members do, and reads them again; a rehearsal leaves everything as it is.
    func changeFiles(_ order: ClusterFileOrder) {
        let reply = loop.makeMailbox { [unowned self] (refusal: String?) in
            if let refusal { log.error("this node's files cannot be changed: \(refusal)") }
            let answer: () -> Void = { [manager] in manager?.post(.filesChanged(order, refusal: refusal)) }
            if refusal == nil, !order.isRehearsal { reload(requester: 0, completion: answer) } else { answer() }
        }
        configurationDisk.submit { [settings] in
            do {
                let (path, content, isKey) = try Self.file(changedBy: order.change, settings)
                if order.isRehearsal {
                    // Whether the disk takes it.
                    try FileAccess.replace(path + ".rehearsal", with: content, isSecret: true)
                    unlink(path + ".rehearsal")
                } else {
                    try FileAccess.replace(path, with: content, mode: 0o400, isSecret: isKey)
                }
                reply.post(nil)
            } catch { reply.post("\(error)") }
        }
    }

    /// The file that a change is about, and what it will hold.
    private static func file(
        changedBy change: ClusterFileChange, _ settings: NodeSettings
    ) throws -> (path: String, content: [UInt8], isKey: Bool) {
        let file = settings.cluster.file
        guard settings.transport != nil else {
            throw ClusterFileFailure(
                "corosync does the messaging here: change \(file) on all nodes, then type: corosync-cfgtool -R")
        }
        if case .setAddresses(let node, let addresses) = change.step, node.id == settings.local.id {
            let own = Set(LocalMachine.addresses)
            let missing = addresses.filter { !own.contains($0) && own.isDisjoint(with: LocalMachine.addresses(of: $0)) }
            guard missing.isEmpty else {
                throw ClusterFileFailure(
                    "no interface has \(missing.joined(separator: ", ")): give it to one, beside the present address, first"
                )
            }
        }
        let text = String(decoding: try FileAccess.read(file, limit: NodeSettings.configurationLimit), as: UTF8.self)
        let content = try ClusterSettings.text(text, file: file, after: change)
        if case .setKey(let key) = change.step { return (try settings.placeForNewKey(), key, true) }
        return (file, Array(content.utf8), false)
    }

    private func adopt(_ changed: NodeSettings) {
        for warning in changed.warnings where !settings.warnings.contains(warning) { log.warning(warning) }
        for refusal in changed.refusals { log.warning(refusal.description) }
        settings = changed
        log.change(Daemon.logSettings(changed))
    }

    /// For our own messaging.
    private static func reloaded(_ settings: NodeSettings) -> MessagingDriver.Reloaded? {
        settings.transport.map {
            .init(
                cluster: settings.cluster, transport: $0, map: map(settings, isInitial: false),
                keptKeys: Set(settings.refusals.map(\.key)))
        }
    }

    static func nodes(_ settings: NodeSettings) -> [NamedNode] {
        settings.cluster.nodes.map { NamedNode(id: $0.id, name: $0.name) }
    }

    /// The configuration map that follows from the settings.
    static func map(_ settings: NodeSettings, isInitial: Bool) -> ConfigurationMap {
        let cluster = settings.cluster
        let access = AccessList(users: cluster.lockstep.allowedUsers, groups: cluster.lockstep.allowedGroups)
        let (users, groups) = (access.users.sorted(), access.groups.sorted())
        return isInitial
            ? .initial(cluster, text: settings.text, localNode: settings.local.id, users: users, groups: groups)
            : .configuration(cluster, text: settings.text, localNode: settings.local.id, users: users, groups: groups)
    }
}
