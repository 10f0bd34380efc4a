package import Agents
internal import Basics

/// The properties of a systemd unit that Lockstep uses. The initial value is that of a unit that does not exist.
///
/// - Source: org.freedesktop.systemd1(5), "Unit Objects" and "Service Unit Objects".
package struct UnitState: Sendable, Equatable {
    /// The unit's main name, which differs from an alias.
    private(set) var id = ""
    private(set) var loadState = "not-found"
    private(set) var activeState = "inactive"
    private(set) var subState = "dead"
    private(set) var result = "success"
    /// Whether a job for the unit is queued or running.
    var hasJob = false
    /// How many times systemd has restarted the service because of `Restart=`.
    private(set) var restarts: UInt64 = 0
    /// When the unit last became active.
    private(set) var activeSince: Instant?
    /// Whether the unit's files have changed since systemd loaded them.
    private(set) var needsReload = false
    /// Whether systemd has loaded Lockstep's drop-in file.
    package private(set) var hasDropIn = false
    private var hasGate = false
    private(set) var restartPolicy = "no"
    package private(set) var description = ""
    /// `TimeoutStartSec` and `TimeoutStopSec`. They are `nil` if they are infinite, and zero if the unit has none.
    package private(set) var startTimeout: Duration? = .zero
    package private(set) var stopTimeout: Duration? = .zero
    private var serviceType = ""
    private var fileState = ""
    private var isWanted = false
    /// How the main process ended: a `CLD_*` code of waitid(2), with the exit status or signal.
    private var exitCode: UInt64 = 0
    private var exitStatus: UInt64 = 0
    /// `nil` if systemd does not count them.
    private var tasks: UInt64? = 0
    private var killMode = "control-group"
    private(set) var sendsSIGKILL = true
    /// Its direct `UnitParts`.
    private(set) var parts: [String] = []

    init() {}

    /// Applies the properties from a `GetAll` reply or a `PropertiesChanged` signal.
    mutating func update(_ properties: [String: BusValue]) {
        let texts: [(String, WritableKeyPath<Self, String>)] = [
            ("Id", \.id), ("LoadState", \.loadState), ("ActiveState", \.activeState), ("SubState", \.subState),
            ("Result", \.result), ("Restart", \.restartPolicy), ("Description", \.description),
            ("UnitFileState", \.fileState), ("KillMode", \.killMode), ("Type", \.serviceType),
        ]
        for (name, field) in texts { if let text = properties[name]?.text { self[keyPath: field] = text } }
        if let job = properties["Job"] { hasJob = (job.elements.first?.number ?? 0) != 0 }
        if let count = properties["NRestarts"]?.number { restarts = count }
        if let time = properties["ActiveEnterTimestampMonotonic"]?.number, (1..<1 << 52).contains(time) {
            activeSince = .origin + .microseconds(time)
        }
        if let code = properties["ExecMainCode"]?.number { exitCode = code }
        if let status = properties["ExecMainStatus"]?.number { exitStatus = status }
        if let count = properties["TasksCurrent"]?.number { tasks = count == .max ? nil : count }
        if let flag = properties["NeedDaemonReload"] { needsReload = flag == .bool(true) }
        if let flag = properties["SendSIGKILL"] { sendsSIGKILL = flag == .bool(true) }
        if let paths = properties["DropInPaths"]?.elements {
            hasDropIn = paths.contains { $0.text?.hasSuffix("/" + DropIn.fileName) == true }
            hasGate = paths.contains { $0.text?.hasSuffix("/" + StartGrant.gateFileName) == true }
        }
        if let wanted = properties["WantedBy"], let required = properties["RequiredBy"] {
            isWanted = (wanted.elements + required.elements).contains { $0.text?.hasSuffix(".target") == true }
        }
        if properties["ConsistsOf"] != nil {
            parts = UnitParts.direct { properties[$0]?.elements.compactMap(\.text) ?? [] }
        }
        func timeout(_ microseconds: UInt64) -> Duration? {
            microseconds == 0 || microseconds == .max ? nil : .microseconds(microseconds)
        }
        // Sockets, mounts and swap units have one timeout for both.
        if let limit = (properties["TimeoutStartUSec"] ?? properties["TimeoutUSec"])?.number {
            startTimeout = timeout(limit)
        }
        if let limit = (properties["TimeoutStopUSec"] ?? properties["TimeoutUSec"])?.number {
            stopTimeout = timeout(limit)
        }
    }

    // MARK: - Running

    package var isLoaded: Bool { loadState == "loaded" }
    package var exists: Bool { loadState != "not-found" }
    var isUp: Bool { ["active", "reloading", "refreshing"].contains(activeState) }
    var isDown: Bool { activeState == "inactive" || activeState == "failed" }
    /// Whether the service has died, and systemd is waiting for `RestartSec` before it starts it again.
    var awaitsRestart: Bool { subState.contains("auto-restart") }
    var isStarting: Bool { activeState == "activating" && !awaitsRestart }
    /// Whether the unit is stopped, and nothing is about to start it.
    package var isAtRest: Bool { isDown && !hasJob && !awaitsRestart }

    /// Whether systemd calls the unit active without a sign that it works.
    var isActiveAtOnce: Bool { ["simple", "exec", "idle"].contains(serviceType) }

    /// Whether systemd has given up on processes that did not stop in time. That is what `SendSIGKILL=no` asks for.
    var hasSurvivors: Bool { mayHaveSurvivors && tasks != nil }
    var mayHaveSurvivors: Bool { isDown && result == "timeout" && tasks != 0 && (!sendsSIGKILL || !sparesChildren) }

    /// Whether a stop ends at most the main process, as with `KillMode=process` and every init script.
    var sparesChildren: Bool { !["control-group", "mixed"].contains(killMode) }

    /// Whether someone sent SIGKILL or SIGTERM to the main process, which says nothing about this node.
    var wasKilled: Bool { exitCode == 2 && [9, 15].contains(exitStatus) && result != "oom-kill" }

    /// Why the unit has stopped by itself, as a phrase that follows its name.
    var ending: String {
        switch result {
        case "success": "has exited"
        case "exit-code" where exitCode == 1 && exitStatus != 0: "exited with status \(exitStatus)"
        case "signal" where exitCode > 1, "core-dump" where exitCode > 1: "was killed by signal \(exitStatus)"
        default: "failed with the result \"\(result)\""
        }
    }

    package var condition: UnitCondition {
        var condition = UnitCondition(isActive: isUp || activeState == "activating")
        if !isLoaded {
            condition.problem = .missing
        } else if fileState == "enabled", !hasGate {
            condition.problem = .enabled
        } else if fileState == "generated", isWanted, !hasGate {
            condition.problem = .generatedForBoot
        }
        return condition
    }

    // MARK: - Timeouts

    /// An infinite timeout counts as this, because a hung unit would block its recovery forever.
    private static let infinity = Duration.seconds(900)

    /// `TimeoutStartSec`, or 15 minutes if that is infinite.
    package var finiteStartTimeout: Duration { startTimeout ?? Self.infinity }

    /// How long systemd may take to carry out an operation, or to give up on it.
    ///
    /// systemd applies a timeout to each step, such as `ExecStop=`, SIGTERM and SIGKILL. A monitor may have to wait for
    /// a whole restart.
    package func timeLimit(of kind: UnitOperation.Kind) -> Duration {
        func limit(_ timeout: Duration?, steps: Int) -> Duration { timeout.map { $0 * steps } ?? Self.infinity }
        let (start, stop) = (limit(startTimeout, steps: 2), limit(stopTimeout, steps: 3))
        let total: Duration =
            switch kind {
            case .start, .reload: start
            case .stop, .stoppingProbe: stop
            case .monitor, .probe: start + stop
            }
        return min(total + .seconds(10), UnitOperation.longestTimeout)
    }
}
