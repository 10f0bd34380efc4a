internal import Basics
internal import Kronosnet
internal import Linux

// Reconfiguration at runtime.
//
// Nodes do not reload a changed configuration at the same moment, or even on the same day. So when a link's address,
// port or number changes, the old link is kept alongside the new one. This node listens on both, and sends data over
// the old link until the peer responds on the new one, which happens once the peer has reloaded too.
extension KronosnetTransport {
    package func reconfigure(_ changed: TransportSettings) -> [TransportFailure] {
        var failures: [TransportFailure] = []
        var changed = changed
        for peer in changed.peers.indices {
            changed.peers[peer].links.removeAll { link in
                do throws(TransportFailure) { _ = try socket(at: link.local) } catch {
                    failures.append(error)
                    return true
                }
                return false
            }
        }
        changed = changed.keepingLinks(of: settings)
        if changed.protection != settings.protection {
            do { try keyring.stage(changed.protection) } catch { failures.append(error) }
        }
        do {
            let next = try changed.protocolSettings(keyring.cryptoOverhead)
            engine.reconfigure(next, now: .now(), into: &effects)
            settings = changed
        } catch { failures.append(error) }
        updateRoutes()
        closeUnused()
        for socket in sockets.values { socket.mark(settings.dscp) }
        perform()
        scheduleWakeUp()
        return failures
    }

    /// Removes the links to `node` that are no longer configured. Call this once the newly configured links to that
    /// node work.
    func removeOldLinks(to node: NodeID) {
        guard let place = settings.peers.firstIndex(where: { $0.node == node }) else { return }
        var changed = settings
        changed.peers[place].links.removeAll(where: \.isUnconfigured)
        guard changed != settings, let next = try? changed.protocolSettings(keyring.cryptoOverhead) else { return }
        engine.reconfigure(next, now: .now(), into: &effects)
        settings = changed
        updateRoutes()
        closeUnused()
    }

    private func closeUnused() {
        let used = Set(settings.peers.flatMap(\.links).map(\.local.bytes))
        for (address, socket) in sockets where !used.contains(address) {
            loop.unwatch(socket.descriptor)
            sockets[address] = nil
        }
    }

    package func changeKeys(phase: UInt32) throws(TransportFailure) {
        keyring.change(phase: phase)
        exitNoticeLap = nil
        engine.changeCryptoOverhead(keyring.cryptoOverhead, now: .now(), into: &effects)
        perform()
        scheduleWakeUp()
    }
}

extension TransportSettings {
    /// Returns a copy of these settings that also keeps the old links: those that are in `running` but no longer
    /// configured. The old links are marked `isUnconfigured`.
    func keepingLinks(of running: TransportSettings) -> TransportSettings {
        var result = self
        for index in result.peers.indices {
            guard let known = running.peers.first(where: { $0.node == result.peers[index].node }) else { continue }
            for var link in known.links where !result.peers[index].links.contains(where: link.hasSameEndpoints) {
                link.isUnconfigured = true
                result.peers[index].links.append(link)
            }
        }
        return result
    }

    /// Converts these settings to the form that `KronosnetProtocol` takes, adding the given encryption overhead.
    func protocolSettings(_ cryptoOverhead: CryptoOverhead) throws(TransportFailure) -> KronosnetProtocol.Settings {
        var result = KronosnetProtocol.Settings(node: try Self.knetHostID(node))
        for peer in peers {
            result.peers.append(.init(node: try Self.knetHostID(peer.node), links: peer.links.map(\.parameters)))
        }
        result.linkMode = linkMode
        result.silenceLimit = silenceLimit
        result.cryptoOverhead = cryptoOverhead
        result.pathInterval = max(.seconds(1), pathMTUInterval)
        result.fixedMTU = mtu > 0 ? mtu : nil
        return result
    }
}

extension TransportSettings.Link {
    fileprivate var parameters: LinkParameters {
        var parameters = LinkParameters(
            number: UInt8(clamping: number), local: local.endpoint, remote: remote.endpoint,
            pingInterval: max(.milliseconds(1), pingInterval), pingTimeout: max(.milliseconds(1), pingTimeout))
        parameters.priority = priority
        parameters.lossyPingTimeout = lossyPingTimeout
        parameters.idlePingInterval = idlePingInterval
        parameters.pingPrecision = max(1, pingPrecision)
        parameters.pongCount = max(1, pongCount)
        parameters.isUnconfigured = isUnconfigured
        return parameters
    }
}
