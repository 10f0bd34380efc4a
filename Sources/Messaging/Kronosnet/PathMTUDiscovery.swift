internal import Basics

/// Path MTU discovery: finds the largest datagram that reaches the other end of a link without fragmentation.
///
/// The first probe has the largest possible size. The kernel rejects it and reports the interface's MTU, which becomes
/// the size of the next probe. If that probe gets no reply, the path MTU is smaller, and a binary search finds it.
///
/// - Source: threads_pmtud.c of kronosnet 1.25; RFC 1191. A lost probe is retried before its size is ruled out. With
///   `Path.proof`, it counts as lost only if a ping that followed it was answered, as in RFC 8899.
struct PathMTUDiscovery: Equatable {
    static let largestPacket = 65535
    /// The maximum number of steps in one search. A binary search needs at most 16, so exceeding this means that the
    /// MTU is changing during the search.
    static let stepLimit = 30
    static let tries = 3
    /// The number of tries on a link that loses packets of any size.
    static let triesWithLoss = 10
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
        /// The limit that the kernel has reported in this search.
        var kernelLimit: Int?
        /// When the last try with this size was sent; `nil` before the first.
        var sentAt: Instant?
    }

    /// The payload size that fits in one packet; `nil` until it has been discovered.
    private(set) var mtu: Int?
    private(set) var probe: Probe?
    /// The largest working size that the last search found, including the IP and UDP headers; 0 before the first.
    private var size = 0
    /// The limit that the kernel reported in the last search; 0 if it reported none.
    private(set) var kernelLimit = 0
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
            triesLeft: path.tries, stepsLeft: Self.stepLimit, deadline: now)
        choose(Self.largestPacket, path)
    }

    /// Checks that the known MTU still works, and searches below it if not.
    mutating func verify(_ path: Path, now: Instant) {
        guard probe == nil, size > 0, path.fixedMTU == nil else { return }
        let scheduled = nextStart
        start(path, now: now)
        probe?.bad = size + 1
        nextStart = scheduled
        choose(size, path)
    }

    /// The plaintext length of the largest packet that is known to work. It is `nil` during a search, with a fixed MTU,
    /// and on a loopback interface, which has no limit.
    func fullLength(_ path: Path) -> Int? {
        probe == nil && kernelLimit > 0 && path.fixedMTU == nil ? path.plainLength(size) : nil
    }

    /// The largest IP packet that works, in bytes; 0 if it is unknown. The cipher's block size keeps a probe from having
    /// exactly the size of the kernel's limit, so that limit is the result if nothing smaller failed.
    func largestPacket(_ path: Path) -> Int {
        let isFull = size + max(1, path.cryptoOverhead.blockSize) > kernelLimit
        return path.fixedMTU ?? (isFull ? max(size, kernelLimit) : size)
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
        let isRetry = current.sentAt != nil
        // Without an answer to a later ping, the link may be down or the peer paused, whatever the size.
        if let proof = path.proof, let sent = current.sentAt, proof.answeredPingSentAt < sent { current.triesLeft += 1 }
        if current.triesLeft == 0 {
            probeFailed(current.size, path, now: now)
            return advance(path, now: now)
        }
        current.triesLeft -= 1
        current.deadline = now + (path.proof?.wait ?? max(Self.shortestWait, path.latency * 4))
        current.sentAt = now
        probe = current
        return Sending(
            size: current.size, length: path.plainLength(current.size), needsPing: isRetry && path.proof != nil)
    }

    struct Sending: Equatable {
        var size: Int
        /// The packet's length before encryption.
        var length: Int
        /// Whether a ping must follow the probe.
        var needsPing = false
    }

    /// Handles a probe that the kernel rejected as too large.
    ///
    /// - Parameter limit: the MTU that the kernel reported; 0 if it is unknown.
    mutating func refused(limit: Int, _ path: Path, now: Instant) {
        guard let current = probe else { return }
        if limit > current.good, limit < current.size {
            probe?.bad = limit + 1
            probe?.kernelLimit = limit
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
        // The size that is in use no longer works, so data must not wait for the end of the search.
        if path.proof != nil, size <= self.size {
            mtu = mtu.map { min($0, KronosnetProtocol.smallestFragment(path.cryptoOverhead)) }
        }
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
        probe?.triesLeft = path.tries
        probe?.sentAt = nil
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
        if let size {
            mtu = path.cryptoOverhead.contentLength(inDatagram: size - path.overhead)
            (self.size, kernelLimit) = (size, probe?.kernelLimit ?? kernelLimit)
        }
        hasFailed = mtu == nil
        probe = nil
        let isFull = size != nil && largestPacket(path) >= kernelLimit
        let interval = mtu == nil ? Self.pause : isFull ? path.proof?.calmInterval ?? path.interval : path.interval
        nextStart = earliest(nextStart, now + interval)
    }

    /// What ``LinkQuality`` knows about a link.
    struct Proof {
        var answeredPingSentAt: Instant
        var wait: Duration
        var hasRecentLoss: Bool
        /// The time between searches while the path carries all that the kernel sends. Padded pings notice if that ends.
        var calmInterval: Duration
    }

    /// The properties of a link that path MTU discovery needs.
    struct Path {
        var cryptoOverhead: CryptoOverhead
        /// The size of the IP and UDP headers.
        var overhead: Int
        var latency: Duration
        var interval: Duration
        var fixedMTU: Int?
        /// What the pings show; `nil` if the peer's links are not checked on demand.
        var proof: Proof?

        var tries: Int { proof?.hasRecentLoss == true ? triesWithLoss : PathMTUDiscovery.tries }

        /// Returns the plaintext length of a packet that is `size` bytes on the wire.
        func plainLength(_ size: Int) -> Int {
            cryptoOverhead.contentLength(inDatagram: size - overhead) + WireFormat.longestHeader
        }
    }
}
