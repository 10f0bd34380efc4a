package import Basics

// Reconfiguration at runtime.
extension KronosnetProtocol {
    /// Applies new settings. Unchanged links keep their state.
    ///
    /// From now on, link indices refer to the new settings.
    package mutating func reconfigure(_ changed: Settings, now: Instant, into effects: inout [Effect]) {
        let old = peers
        let hasOtherPaths =
            changed.cryptoOverhead != settings.cryptoOverhead || changed.fixedMTU != settings.fixedMTU
        for peer in old where !changed.peers.contains(where: { $0.node == peer.node }) {
            reports.forget(peer.id, now: now)
            reports.ownReportChanged(now: now)
            if peer.isReachable {
                effects.append(.reachabilityChanged(NodeID(UInt32(peer.node)), isReachable: false))
                effects.append(.linkChanged)
            }
        }
        settings = changed
        places = Self.places(changed.peers)
        peers = changed.peers.map { peer in
            guard var state = old.first(where: { $0.node == peer.node }) else { return PeerState(peer, now: now) }
            state.links = peer.links.map { merged($0, state, now: now) }
            return state
        }
        for place in peers.indices {
            for link in peers[place].links.indices {
                let index = LinkIndex(peer: place, link: link)
                if hasOtherPaths, peers[place].links[link].health.isConnected {
                    restartPath(index, now: now)
                }
                search(index, now: now, into: &effects)
            }
            updateRoutes(place, now: now, into: &effects)
        }
        updateConnectivity(into: &effects)
    }

    private mutating func merged(_ parameters: LinkParameters, _ peer: PeerState, now: Instant) -> LinkState {
        let same = peer.links.first { link in
            link.parameters.number == parameters.number && link.parameters.local == parameters.local
                && link.parameters.remote == parameters.remote
        }
        guard var link = same else {
            lossDetector.forget(NodeID(UInt32(peer.node)))
            var link = LinkState(parameters, now: now)
            link.restartQuality(isTracked: peer.canRelay, now: now)
            return link
        }
        var known = link.parameters
        (known.isLossy, known.isCheckedOnDemand) = (parameters.isLossy, parameters.isCheckedOnDemand)
        if known != parameters {
            lossDetector.forget(NodeID(UInt32(peer.node)))
            link.unconfiguredSince = parameters.isUnconfigured ? link.unconfiguredSince ?? now : nil
            link.parameters = parameters
            link.restartQuality(isTracked: peer.canRelay, now: now)
        }
        return link
    }

    /// Updates the encryption overhead after the crypto settings have changed.
    package mutating func changeCryptoOverhead(
        _ cryptoOverhead: CryptoOverhead, now: Instant, into effects: inout [Effect]
    ) {
        guard cryptoOverhead != settings.cryptoOverhead else { return }
        var changed = settings
        changed.cryptoOverhead = cryptoOverhead
        reconfigure(changed, now: now, into: &effects)
    }
}
