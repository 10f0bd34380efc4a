internal import ClusterTypes

/// Path MTU discovery: finds the largest datagram that reaches the other end of a link without fragmentation.
///
/// The first probe has the largest possible size. The kernel rejects it and reports the interface's MTU, which becomes
/// the size of the next probe. If that probe gets no reply, the path MTU is smaller, and a binary search finds it.
///
/// - Source: threads_pmtud.c of kronosnet 1.25; RFC 1191. A lost probe is retried before its size is ruled out.
struct PathMTUDiscovery: Equatable {
    static let largestPacket = 65535
    /// The maximum number of steps in one search. A binary search needs at most 16, so exceeding this means that the
    /// MTU is changing during the search.
    static let stepLimit = 30
    static let tries = 3
    static let shortestWait: Duration = .milliseconds(250)
    /// The delay before path MTU discovery is retried after it found no working size.
    static let pause: Duration = .seconds(1)

    struct Probe: Equatable {
        /// The probe size, including the IP and UDP headers.
        var size: Int
        /// The lower bound of the binary search: the largest datagram size known to work. The upper bound is `bad`, the
        /// smallest size known to fail.
        var good: Int
        var bad: Int?
        /// Whether the peer has answered a probe in this search. Until then, `good` is only an assumption (the size of
        /// a ping).
        var isAnswered = false
        var triesLeft: Int
        var stepsLeft: Int
        var deadline: Instant
    }

    /// The payload size that fits in one packet; `nil` until it has been discovered.
    private(set) var mtu: Int?
    private(set) var probe: Probe?
    /// The time at which path MTU discovery runs next; `nil` if it is running or stopped.
    private var nextStart: Instant?
    /// Whether the last search found no working size, which makes the link unusable.
    private(set) var hasFailed = false

    var deadline: Instant? { probe?.deadline ?? nextStart }

    init() {}

    /// Starts a search, after the link came up or the discovery interval passed.
    mutating func start(_ path: Path, now: Instant) {
        nextStart = nil
        if let fixed = path.fixedMTU {
            mtu = path.cryptoOverhead.contentLength(inDatagram: fixed - path.overhead)
            probe = nil
            return
        }
        probe = Probe(
            size: 0, good: path.cryptoOverhead.encryptedLength(WireFormat.pingLength) + path.overhead, bad: nil,
            triesLeft: Self.tries, stepsLeft: Self.stepLimit, deadline: now)
        choose(Self.largestPacket, path)
    }

    /// Restarts path MTU discovery because the known MTU may be outdated. Until the discovery finishes, the known MTU
    /// is replaced with `length`, which should be a safe minimum.
    mutating func restart(assuming length: Int, _ path: Path, now: Instant) {
        if mtu != nil { mtu = length }
        start(path, now: now)
    }

    mutating func stop() { (probe, nextStart) = (nil, nil) }

    /// Returns the probe to send, if one is due.
    mutating func advance(_ path: Path, now: Instant) -> Sending? {
        if probe == nil, let start = nextStart, start <= now { self.start(path, now: now) }
        guard var current = probe, current.deadline <= now else { return nil }
        if current.triesLeft == 0 {
            probeFailed(current.size, path, now: now)
            return advance(path, now: now)
        }
        current.triesLeft -= 1
        current.deadline = now + max(Self.shortestWait, path.latency * 4)
        probe = current
        return Sending(size: current.size, length: path.plainLength(current.size))
    }

    struct Sending: Equatable {
        var size: Int
        /// The packet's length before encryption.
        var length: Int
    }

    /// Handles a probe that the kernel rejected as too large.
    ///
    /// - Parameter limit: the MTU that the kernel reported; 0 if it is unknown.
    mutating func refused(limit: Int, _ path: Path, now: Instant) {
        guard let current = probe else { return }
        if limit > current.good, limit < current.size {
            probe?.bad = limit + 1
            step(to: limit, path, now: now)
        } else {
            probeFailed(current.size, path, now: now)
        }
    }

    /// Handles the peer's reply to a probe.
    mutating func answered(size: Int, _ path: Path, now: Instant) {
        guard let current = probe, current.size == size else { return }
        let step = max(1, path.cryptoOverhead.blockSize)
        let isLargest =
            path.cryptoOverhead.blockSize > 0 ? size + step >= Self.largestPacket : size >= Self.largestPacket
        if isLargest || current.bad.map({ $0 <= size + step }) ?? false {
            finish(size, path, now: now)
            return
        }
        probe?.good = size
        probe?.isAnswered = true
        self.step(to: (size + (current.bad ?? Self.largestPacket)) / 2, path, now: now)
    }

    /// Records that a probe of `size` bytes did not get through, and continues the search below that size.
    private mutating func probeFailed(_ size: Int, _ path: Path, now: Instant) {
        guard let current = probe else { return }
        probe?.bad = size
        guard size > current.good + max(1, path.cryptoOverhead.blockSize) else {
            // If no probe was answered, even a ping-sized packet may not get through unfragmented.
            finish(current.isAnswered ? current.good : nil, path, now: now)
            return
        }
        step(to: (current.good + size) / 2, path, now: now)
    }

    private mutating func step(to size: Int, _ path: Path, now: Instant) {
        guard let current = probe, current.stepsLeft > 0 else {
            finish(nil, path, now: now)
            return
        }
        probe?.stepsLeft -= 1
        probe?.triesLeft = Self.tries
        probe?.deadline = now
        choose(size, path)
    }

    /// Sets the size of the next probe to `size`, rounded down to a length that is possible after the cipher's block
    /// padding.
    private mutating func choose(_ size: Int, _ path: Path) {
        let content = path.cryptoOverhead.contentLength(inDatagram: size - path.overhead)
        probe?.size = path.cryptoOverhead.encryptedLength(content + WireFormat.longestHeader) + path.overhead
    }

    /// Ends the search and schedules the next one.
    ///
    /// - Parameter size: the largest working size; `nil` if none was found, which keeps the previous MTU.
    private mutating func finish(_ size: Int?, _ path: Path, now: Instant) {
        if let size { mtu = path.cryptoOverhead.contentLength(inDatagram: size - path.overhead) }
        hasFailed = mtu == nil
        probe = nil
        nextStart = now + (mtu == nil ? Self.pause : path.interval)
    }

    /// The properties of a link that path MTU discovery needs.
    struct Path {
        var cryptoOverhead: CryptoOverhead
        /// The size of the IP and UDP headers.
        var overhead: Int
        var latency: Duration
        var interval: Duration
        var fixedMTU: Int?

        /// Returns the plaintext length of a packet that is `size` bytes on the wire.
        func plainLength(_ size: Int) -> Int {
            cryptoOverhead.contentLength(inDatagram: size - overhead) + WireFormat.longestHeader
        }
    }
}
