internal import Glibc
internal import Linux
internal import Totem
internal import WitnessProtocol

/// The messaging state that persists across restarts.
///
/// - Source: Amir et al. 1995, section 4: the ring sequence number is kept on stable storage, so that no ring ID is
///   used twice. votequorum(5), expected_votes_tracking.
struct RingStateStore {
    struct Stored: Sendable {
        var ringSequence: UInt64 = 0
        /// The highest expected votes ever seen, or 0 if none is stored.
        var expectedVotes: UInt32 = 0
        /// Whether the previous daemon left the watchdog armed and the node has not rebooted since.
        var isWatchdogArmed = false
        var witness = WitnessMemory()
        /// A digest of the hardware on which this state was read.
        var machine: UInt32 = 0
    }

    enum Request: Sendable {
        case ringSequence(UInt64)
        case expectedVotes(UInt32)
        /// The numbers increase.
        case witness(UInt64, WitnessMemory)
    }

    private let sequence: StoredNumber
    private let expectedVotes: StoredNumber
    private let witness: StoredNumber
    private let retryInterval: Duration

    /// Creates a store without reading any files.
    ///
    /// - Parameters:
    ///   - directory: the directory that contains the files (`NodeDirectory.ring`).
    ///   - retryInterval: the delay before retrying a failed write.
    init(directory: String, retryInterval: Duration = .seconds(1)) {
        self.retryInterval = retryInterval
        sequence = StoredNumber(
            path: "\(directory)/sequence", meaning: "the last ring sequence number",
            remedy: "the node will number its rings like a new node")
        expectedVotes = StoredNumber(
            path: "\(directory)/expected-votes", meaning: "the highest expected votes",
            remedy: "delete the file to use the expected votes from corosync.conf")
        witness = StoredNumber(
            path: "\(directory)/witness", meaning: "the state of the witness",
            remedy: "delete the file, and start this node while the other node is running")
    }

    /// Reads the state that the previous daemon stored.
    ///
    /// - Parameters:
    ///   - watchdogMarker: the file that exists while the watchdog is armed, or `nil` without `watchdog_fencing`.
    ///   - warn: called if the stored ring sequence number is unusable. The node then starts like a new node.
    func load(watchdogMarker: String? = nil, warn: (String) -> Void = { _ in }) throws(DaemonFailure) -> Stored {
        let known = (try? sequence.load()) ?? 0
        let isUsable = RingSettings.plausibleSequences.contains(known)
        if !isUsable, access(sequence.path, F_OK) == 0 {
            warn(
                "\(sequence.path) is damaged (\(known == 0 ? "it contains no number" : "\(known) is implausibly high")): "
                    + "this node will get the ring sequence number from the other nodes")
        }
        return Stored(
            ringSequence: isUsable ? known : .random(in: RingSettings.newNodeSequences),
            expectedVotes: UInt32(clamping: try expectedVotes.load()),
            isWatchdogArmed: watchdogMarker.map { access($0, F_OK) == 0 } ?? false,
            witness: WitnessMemory(packed: try witness.load()))
    }

    /// Sets up a worker thread to write this store's files. Each request that the worker receives is written to disk,
    /// and retried if that fails. `stored` is called with each ring sequence number once it is safely on disk,
    /// and `remembered` likewise with the number of each state of the witness.
    func serve(
        _ loopWorker: LoopWorker<Request>, log: Log, stored: @escaping @Sendable (UInt64) -> Void,
        remembered: @escaping @Sendable (UInt64) -> Void = { _ in }
    ) {
        let (loop, mailbox) = (loopWorker.loop, loopWorker.mailbox)
        // A retry can run after a later request, and must not lower the stored number.
        var (durable, lastMemory): (UInt64, UInt64) = (0, 0)
        loopWorker.setReceiver { request in
            do throws(SystemCallFailure) {
                switch request {
                case .ringSequence(let number):
                    if durable < number {
                        try sequence.store(number)
                        durable = number
                    }
                    stored(number)
                case .expectedVotes(let number): try expectedVotes.store(UInt64(number))
                case .witness(let number, let memory):
                    guard number >= lastMemory else { return }
                    lastMemory = number
                    try witness.store(memory.packed)
                    remembered(number)
                }
            } catch {
                switch request {
                case .ringSequence:
                    log.error(
                        "cannot store the ring sequence number, which a starting node must do to join: \(error)")
                case .expectedVotes: log.error("cannot store the expected votes: \(error)")
                case .witness: log.error("cannot store the state of the witness: \(error)")
                }
                // The administrator may free disk space in the meantime.
                loop.schedule(after: retryInterval) { mailbox.post(request) }
            }
        }
    }
}

// One number, so that it is written atomically: the settings, 31 bits of the version, and the flag. At one version a
// minute, those bits last for 4,000 years.
extension WitnessMemory {
    private static let highestVersion: UInt64 = 1 << 31 - 1

    fileprivate init(packed: UInt64) {
        self.init(version: packed >> 1 & Self.highestVersion, mayClaim: packed & 1 == 1, settings: UInt32(packed >> 32))
    }

    fileprivate var packed: UInt64 {
        UInt64(settings) << 32 | min(version, Self.highestVersion) << 1 | (mayClaim ? 1 : 0)
    }
}
