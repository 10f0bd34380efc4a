internal import Basics
internal import CLinux
internal import CorosyncConf
internal import CorosyncIPC
internal import Glibc
internal import Linux
internal import ResourceHost
internal import ResourceManager

// Configuration changes at run time, by reloading corosync.conf or through the configuration map.
extension Node {
    /// Reloads the configuration. If it is invalid, the running configuration stays in effect.
    ///
    /// - Parameters:
    ///   - members: the nodes that must still be listed.
    ///   - completion: called on the main thread once the new configuration has been applied or rejected.
    func reload(requester: UInt64, keeping members: [NodeID] = [], completion: @escaping () -> Void = {}) {
        let reply = loop.makeMailbox { [unowned self] (result: Result<NodeSettings, DaemonFailure>) in
            finishReload(result, requester: requester)
            completion()
        }
        configurationDisk.submit { [options, settings] in
            reply.post(
                Result { () throws(DaemonFailure) in
                    let changed = try NodeSettings(options, running: settings)
                    try changed.checkOwnAddresses(beyond: settings)
                    try changed.checkListed(Self.nodes(settings).filter { members.contains($0.id) })
                    return changed
                })
        }
    }

    private func finishReload(_ result: Result<NodeSettings, DaemonFailure>, requester: UInt64) {
        do {
            let changed = try result.get()
            adopt(changed)
            runtimeOverrides = RuntimeOverrides()
            if let reloaded = Self.reloaded(changed) { messaging?.reloaded(.success(reloaded), requester) }
            manager?.post(
                .configured(Self.nodes(changed), watchdog: changed.watchdogLimits, links: changed.linkAddresses))
            ais?.reloaded(changed)
            log.notice("\(changed.cluster.file) was reloaded, and the new configuration is in effect")
        } catch {
            log.error("reload failed, so the previous configuration stays in effect:")
            for problem in error.description.split(separator: "\n") { log.error(String(problem)) }
            messaging?.reloaded(.failure(error), requester)
        }
    }

    /// Applies settings that clients have changed in the configuration map (cmap). They override corosync.conf.
    func tune(_ changes: RuntimeOverrides) {
        do {
            let changed = try settings.tuned(by: changes)
            adopt(changed)
            messaging?.tuned(Self.reloaded(changed))
            log.notice("a client changed settings at run time: \(changes.changes(since: runtimeOverrides))")
            runtimeOverrides = changes
        } catch {
            log.error("rejected a client's cmap change:")
            for problem in error.description.split(separator: "\n") { log.error(String(problem)) }
            messaging?.tuned(nil)
        }
    }

    /// Applies a cluster-wide change to this node's corosync.conf or cluster key file, and then reloads the
    /// configuration. If the request is a dry run, nothing is changed.
    func changeFiles(_ order: ClusterFileRequest) {
        let reply = loop.makeMailbox { [unowned self] (refusal: String?) in
            if let refusal { log.error("cannot update corosync.conf or the key on this node: \(refusal)") }
            let answer: () -> Void = { [manager] in manager?.post(.filesChanged(order, refusal: refusal)) }
            if refusal == nil, !order.isDryRun { reload(requester: 0, completion: answer) } else { answer() }
        }
        configurationDisk.submit { [settings, log] in
            do {
                let (path, content, isKey) = try Self.file(changedBy: order.change, settings)
                if case .setWitness(let witness?) = order.change.step {
                    try WitnessInstallation(settings).install(witness, in: content, isDryRun: order.isDryRun)
                }
                if order.isDryRun {
                    // Checks that the file could be written.
                    try File.replace(
                        path + ".rehearsal", with: content, permissions: .preserved(orNew: 0o600, isSecret: true))
                    unlink(path + ".rehearsal")
                } else {
                    try File.replace(path, with: content, permissions: .preserved(orNew: 0o400, isSecret: isKey))
                    // The file has changed, so nothing may prevent the reload.
                    do { try WitnessInstallation(settings).cleanUp(after: order.change.step) } catch {
                        log.warning("cannot delete a file of the witness, which is no longer needed: \(error)")
                    }
                }
                reply.post(nil)
            } catch { reply.post("\(error)") }
        }
    }

    /// Returns the file that a change affects, and its new content.
    private static func file(
        changedBy change: ClusterFileChange, _ settings: NodeSettings
    ) throws -> (path: String, content: [UInt8], isKey: Bool) {
        let file = settings.cluster.file
        guard settings.transport != nil else {
            throw ClusterFileFailure(
                "this cluster uses Corosync for messaging. Edit \(file) on all nodes, then run: corosync-cfgtool -R")
        }
        if case .setAddresses(let node, let addresses) = change.step, node.id == settings.local.id {
            let own = Set(LocalHost.addresses)
            let missing = addresses.filter { !own.contains($0) && own.isDisjoint(with: LocalHost.addresses(of: $0)) }
            guard missing.isEmpty else {
                throw ClusterFileFailure(
                    "no local interface has \(missing.joined(separator: ", ")): add the new address first, and keep the current one"
                )
            }
        }
        let text = try File.readText(file, limit: NodeSettings.configurationLimit)
        let content = try ClusterSettings.text(text, file: file, after: change)
        if case .setKey(let key) = change.step { return (try settings.pathForNewKey(), key, true) }
        return (file, Array(content.utf8), false)
    }

    private func adopt(_ changed: NodeSettings) {
        for warning in changed.warnings where !settings.warnings.contains(warning) { log.warning(warning) }
        for refusal in changed.changesNeedingRestart { log.warning(refusal.description) }
        settings = changed
        let logSettings = Daemon.logSettings(changed)
        log.change(logSettings)
        lockstep_log_crashes_to(logSettings.file)
        addresses.protect(changed.linkAddresses)
    }

    /// Returns the new settings for the built-in messaging layer, or `nil` if the node runs on Corosync.
    private static func reloaded(_ settings: NodeSettings) -> MessagingDriver.Reloaded? {
        settings.transport.map {
            .init(
                cluster: settings.cluster, transport: $0, map: map(settings, isInitial: false),
                keptKeys: Set(settings.changesNeedingRestart.map(\.key)))
        }
    }

    static func nodes(_ settings: NodeSettings) -> [NamedNode] {
        settings.cluster.nodes.map { NamedNode(id: $0.id, name: $0.name) }
    }

    /// Builds the configuration map (cmap) for the settings.
    static func map(_ settings: NodeSettings, isInitial: Bool) -> ConfigurationMap {
        let cluster = settings.cluster
        let access = AccessList(users: cluster.lockstep.allowedUsers, groups: cluster.lockstep.allowedGroups)
        let (users, groups) = (access.users.sorted(), access.groups.sorted())
        return isInitial
            ? .initial(cluster, text: settings.text, localNode: settings.local.id, users: users, groups: groups)
            : .configuration(cluster, text: settings.text, localNode: settings.local.id, users: users, groups: groups)
    }
}

extension NodeSettings {
    /// Dropping the links to a member would split the cluster, and get a healthy node fenced.
    fileprivate func checkListed(_ members: [NamedNode]) throws(DaemonFailure) {
        guard let lost = members.first(where: { member in !cluster.nodes.contains { $0.id == member.id } }) else {
            return
        }
        throw DaemonFailure(
            .configuration,
            "\(cluster.file) no longer lists \(lost.name) (nodeid \(lost.id)), which is still a member. Stop it first, or "
                + "restore the file and run: crm cluster remove \(lost.name)")
    }
}
