internal import Basics

/// One link to another node.
struct LinkState {
    var parameters: LinkParameters
    var health: LinkHealth
    /// `nil` if the peer runs Corosync. The link then counts as good whenever it is up.
    var quality: LinkQuality?
    var path = PathMTUDiscovery()
    var counters = LinkCounters()
    /// The number of pings received. Unlike `counters`, it is never reset.
    var arrivals: UInt8 = 0
    /// When the link was removed from the configuration.
    var unconfiguredSince: Instant?

    init(_ parameters: LinkParameters, now: Instant) {
        self.parameters = parameters
        health = LinkHealth(now: now)
    }

    var isUsable: Bool { health.isConnected && path.mtu != nil }

    /// Whether the link is up and has answered its latest pings.
    var answers: Bool { isUsable && quality?.isSilent != true }

    /// Returns the time of the link's next ping, probe or timeout.
    func deadline(now: Instant) -> Instant {
        let deadline = health.deadline(parameters, now: now)
        return earliest(path.deadline, quality?.deadline).map { min($0, deadline) } ?? deadline
    }

    /// Discards what is known about the link's quality, because the peer has started.
    mutating func restartQuality(isTracked: Bool, now: Instant) {
        quality = isTracked ? LinkQuality(shortestWait: parameters.shortestWait) : nil
        quality?.check(at: now)
        (parameters.isCheckedOnDemand, parameters.isLossy) = (isTracked, false)
        health.pingNoLater(than: now + parameters.effectiveInterval)
    }

    /// Passes a pong to the link's quality.
    mutating func answered(pingSentAt moment: Instant, arrivals: UInt8?, now: Instant) {
        guard let arrivals, var quality else { return }
        quality.answered(pingSentAt: moment, arrivals: arrivals, now: now)
        // The regular pings are too far apart to bring a link up.
        if !health.isConnected { quality.check(at: now + quality.wait) }
        parameters.isLossy = quality.hasRecentLoss
        self.quality = quality
    }

    /// Returns what path MTU discovery needs to know about the link.
    func discoveryPath(_ settings: KronosnetProtocol.Settings) -> PathMTUDiscovery.Path {
        var path = PathMTUDiscovery.Path(
            cryptoOverhead: settings.cryptoOverhead, overhead: parameters.networkOverhead, latency: health.latency,
            interval: settings.pathInterval, fixedMTU: settings.fixedMTU)
        guard let quality else { return path }
        let isDefault = settings.pathInterval == KronosnetProtocol.Settings.defaultPathInterval
        let calm = isDefault ? parameters.relaxedInterval.map { $0 * 30 } : nil
        path.proof = PathMTUDiscovery.Proof(
            answeredPingSentAt: quality.answeredPingSentAt, wait: quality.wait, hasRecentLoss: quality.hasRecentLoss,
            calmInterval: max(path.interval, calm ?? .zero))
        return path
    }

    func reading(_ settings: KronosnetProtocol.Settings, now: Instant) -> LinkReading {
        let state: LinkReading.State = !answers ? .down : quality?.isGood ?? true ? .up : .held
        var reading = LinkReading(number: parameters.number, state: state)
        // A peer that has never had an answer pings at the configured interval.
        let memory = max(parameters.effectiveInterval, parameters.pingInterval) + .seconds(2)
        reading.hearsPeer = answers || health.lastPacket.map { now - $0 < memory } ?? false
        reading.roundTrip = health.latency
        reading.mtu = path.largestPacket(discoveryPath(settings))
        // Without proof, a search during an outage also ends with a small MTU.
        reading.interfaceMTU = quality == nil ? 0 : path.kernelLimit
        quality?.describe(&reading, memory: memory, now: now)
        return reading
    }
}
