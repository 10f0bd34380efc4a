internal import AISClient
internal import AISServices
internal import Basics
internal import Glibc
internal import Linux
internal import ToolSupport

/// Waits for a lock. It keeps trying while the services are unavailable, unless the options limit the wait.
struct LockAcquisition {
    enum Outcome {
        /// The lock is held for as long as the client's connection stays open.
        case granted(AISClient, token: UInt64)
        /// The lock was not acquired in the time allowed.
        case conflict
        /// The command has already been started in this period.
        case alreadyRun
    }

    private let options: LockOptions
    private let console: Console
    private let connect: () throws(AISClientFailure) -> AISClient
    private let deadline: Instant?
    /// The start of the `--once-per` period. It is fixed before waiting, which could last into the next period.
    private let periodStart: Int64?
    /// The tokens of earlier attempts. One of them may have claimed the period just before it lost the lock.
    private var ownTokens: Set<UInt64> = []

    init(
        _ options: LockOptions, console: Console, now: WallTime,
        connect: @escaping () throws(AISClientFailure) -> AISClient
    ) {
        self.options = options
        self.console = console
        self.connect = connect
        deadline = options.waitLimit.map { .now() + $0 }
        periodStart = options.period.map { now.seconds - now.seconds % $0 }
    }

    private var remaining: Duration? { deadline.map { max($0 - .now(), .zero) } }

    mutating func run() throws(AISClientFailure) -> Outcome {
        var hasExplained = false
        while true {
            do throws(AISClientFailure) { return try attempt() } catch {
                switch error {
                case .refused(.timeout): return .conflict
                case .timedOut:
                    console.warning("cannot acquire lock \(options.name): the cluster did not answer in time")
                    return .conflict
                case .unavailable(let reason) where remaining == .zero:
                    console.warning("cannot acquire lock \(options.name): \(reason)")
                    return .conflict
                case .unavailable(let reason):
                    if !hasExplained { console.note("waiting for lock \(options.name): \(reason)") }
                    hasExplained = true
                    poll(nil, 0, Int32(min(retryInterval, remaining ?? retryInterval).milliseconds))
                default: throw error
                }
            }
        }
    }

    /// Tries once, in a new session. A revoked session must disconnect, and a session that fails releases its lock.
    private mutating func attempt() throws(AISClientFailure) -> Outcome {
        let client = try connect()
        let request = NamedLockRequest(
            name: options.name, lockID: NamedLockRequest.onlyLockID, mode: options.mode,
            noWait: options.waitLimit == .zero, timeout: remaining?.nanoseconds ?? .max,
            label: String(options.command.joined(separator: " ").prefix(NamedLockRequest.labelLimit)))
        let reply = try call(client, .locks, LockOperation.acquire.rawValue, ByteWriter.bytes(request.write))
        let result = try decode(reply, LockResult.init(from:))
        if result.status == .noMore { throw .refused(.noResources) }
        guard result.status == .granted else { return .conflict }
        ownTokens.insert(result.token)
        if let periodStart, try !claim(periodAt: periodStart, token: result.token, client) { return .alreadyRun }
        return .granted(client, token: result.token)
    }

    /// Records that the command runs in a period. Returns `false` if another process has done so.
    private func claim(periodAt start: Int64, token: UInt64, _ client: AISClient) throws(AISClientFailure) -> Bool {
        let get = SectionRequest(.get(options.name.bytes), RunHistory.checkpoint)
        var section: [UInt8] = []
        do throws(AISClientFailure) {
            section = try decodeBytes(try call(client, .checkpoints, get.operation, get.body))
        } catch { if error != .refused(.notExist) { throw error } }
        guard var history = RunHistory(section) else {
            throw .malformedReply(
                "section \(options.name) of checkpoint \(RunHistory.checkpoint) is not a list of runs")
        }
        if let claimant = history.token(ofPeriodAt: start) { return ownTokens.contains(claimant) }
        history.claim(periodAt: start, token: token)
        let put = SectionRequest(.put(options.name.bytes, data: history.bytes, .always), RunHistory.checkpoint)
        _ = try call(client, .checkpoints, put.operation, put.body)
        return true
    }

    /// Like `AISClient.call`, but gives up as soon as the session is revoked.
    private func call(
        _ client: AISClient, _ service: ServiceKind, _ operation: UInt16, _ body: [UInt8]
    ) throws(AISClientFailure) -> [UInt8] {
        let id = try client.send(service, operation, body)
        // The service enforces the limit, but cannot answer during a membership change.
        let timeout = remaining.map { max($0 + .seconds(1), .seconds(5)) }
        while let frame = try client.nextFrame(timeout: timeout) {
            if let failure = frame.failure { throw failure }
            if frame.kind == .reply, frame.id == id { return frame.body }
        }
        throw .timedOut
    }
}
