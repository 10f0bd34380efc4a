internal import CKronosnet
internal import CorosyncConf

// Reconfiguration at runtime.
extension LibknetTransport {
    /// Applies new settings for nodes, links, timers and limits. Unchanged links are not disturbed.
    ///
    /// A new key is at first accepted only for receiving. ``changeKeys(phase:)`` starts using it once every node has
    /// it.
    ///
    /// - Returns: the changes that failed. All others have been applied.
    package func reconfigure(_ changed: TransportSettings) -> [TransportFailure] {
        let changed = changed.withLossyPingTimeouts
        var failures: [TransportFailure] = []
        func attempt(_ body: () throws(TransportFailure) -> Void) {
            do { try body() } catch { failures.append(error) }
        }
        for peer in settings.peers where !changed.peers.contains(where: { $0.node == peer.node }) {
            attempt { () throws(TransportFailure) in
                try handle.removeNode(try TransportSettings.knetHostID(peer.node), links: peer.links.map(\.number))
            }
            receiver.pass(.reachabilityChanged(peer.node, isReachable: false))
            receiver.pass(.linkChanged)
        }
        attempt { () throws(TransportFailure) in try handle.configure(changed) }
        for peer in changed.peers {
            let known = settings.peers.first { $0.node == peer.node }
            attempt { () throws(TransportFailure) in
                let number = try TransportSettings.knetHostID(peer.node)
                if known == nil || changed.linkMode != settings.linkMode {
                    try handle.setNode(number, mode: changed.linkMode, isNew: known == nil)
                }
                try adjust(peer, known?.links ?? [], number)
            }
        }
        if changed.compression != settings.compression {
            attempt { () throws(TransportFailure) in
                try handle.compress(changed.compression ?? .init(model: "none", threshold: 0, level: 0))
            }
        }
        if changed.protection != settings.protection {
            attempt { () throws(TransportFailure) in try handle.stage(changed.protection) }
        }
        settings = changed
        return failures
    }

    /// The current encryption settings or, during a key change, the new ones.
    package var protection: TransportSettings.Protection? { settings.protection }

    private func adjust(
        _ peer: TransportSettings.Peer, _ known: [TransportSettings.Link], _ number: knet_node_id_t
    ) throws(TransportFailure) {
        for link in known where !peer.links.contains(where: { $0.number == link.number }) {
            handle.removeLink(UInt8(clamping: link.number), to: number)
        }
        for link in peer.links {
            let old = known.first { $0.number == link.number }
            if old == link { continue }
            if let old, old.local == link.local, old.remote == link.remote, old.protocolName == link.protocolName {
                try handle.tune(link, to: number)
                continue
            }
            if old != nil { handle.removeLink(UInt8(clamping: link.number), to: number) }
            if !isOpen(link.local), link.local.isLocal { try link.local.checkIsFree() }
            try handle.addLink(link, to: number)
        }
    }

    /// Returns whether this node is already listening on the address. Links to several nodes share one socket.
    private func isOpen(_ address: SocketAddress) -> Bool {
        settings.peers.contains { $0.links.contains { $0.local == address } }
    }

    /// Advances a key change. Phase 1 encrypts with the new key, which every node must already have; phase 2 discards
    /// the old key.
    package func changeKeys(phase: UInt32) throws(TransportFailure) { try handle.changeKeys(phase: phase) }
}
