package import Basics

/// The action to perform on a fencing target.
package enum FencingAction: String, Sendable, Hashable {
    case reboot, off, on
}

/// A request to fence or unfence a node.
package struct FencingRequest: Sendable, Equatable {
    /// A cluster-wide request ID, chosen by the requester.
    package struct ID: Hashable, Sendable, Comparable, CustomStringConvertible {
        package let rawValue: String
        package init(_ rawValue: String) { self.rawValue = rawValue }
        package static func < (left: ID, right: ID) -> Bool { left.rawValue < right.rawValue }
        package var description: String { rawValue }
    }

    /// The client name that the controller uses for its requests.
    package static let controller = "controller"
    /// The client name of a request that is made so that a lost node's locks can pass on. Such a request may be made in
    /// maintenance mode, so it runs no device and only waits for the node's watchdog. Since protocol version 4.
    package static let lockService = "the lock service"
    /// The client name of the request that powers a node on again, after a reboot has powered it off and recovery has
    /// begun. Since protocol version 4.
    package static let rebootCompletion = "reboot"

    /// Parses a client's timeout or delay in seconds, capped at one day. Returns `nil` unless it is a positive number.
    package static func time(seconds: String?) -> Duration? {
        seconds.flatMap { Int64($0) }.flatMap { $0 > 0 ? .seconds(min($0, 86_400)) : nil }
    }

    /// Parses a client's requested delay in seconds. A negative number, as in `stonith_admin --delay -1`, gives `nil`,
    /// which also disables the device's own delays. A missing or invalid value gives zero.
    package static func delay(seconds: String?) -> Duration? {
        (seconds.flatMap { Int64($0) } ?? 0) < 0 ? nil : time(seconds: seconds) ?? .zero
    }

    package enum Purpose: UInt8, Sendable {
        /// The cluster needs the node to be down before it recovers its resources. Any successful `off` or `reboot`
        /// satisfies the request.
        case safety
        /// A user requested this specific action.
        case order
        /// A user requested this action to test the devices. Success is recorded (see `FencingTestRecord`).
        case trial
    }

    package var id: ID
    /// The name of the node to fence.
    package var target: String
    package var targetIncarnation: TargetIncarnation
    package var purpose: Purpose
    package var action: FencingAction
    /// The timeout of each fence device action (`stonith-timeout`), unless the device has its own
    /// `pcmk_ACTION_timeout`.
    package var timeout: Duration
    /// A delay added to the first device's own delay (`priority-fencing-delay`). `nil` disables all delays.
    package var delay: Duration?
    /// The node on which the request was made. The requester on that node, such as `controller` or `operator`, is in
    /// `client`.
    package var origin: String
    package var client: String

    var isForWatchdogOnly: Bool { client == Self.lockService }

    /// Whether this is the second half of a reboot, rather than fencing or unfencing.
    package var completesReboot: Bool { action == .on && client == Self.rebootCompletion }

    package init(
        id: ID, target: String, targetIncarnation: TargetIncarnation = TargetIncarnation(), purpose: Purpose = .safety,
        action: FencingAction,
        timeout: Duration = .seconds(60), delay: Duration? = .zero, origin: String, client: String
    ) {
        self.id = id
        self.target = target
        self.targetIncarnation = targetIncarnation
        self.purpose = purpose
        self.action = action
        self.timeout = timeout
        self.delay = delay
        self.origin = origin
        self.client = client
    }
}

/// The final result of a fencing operation.
package struct FencingOutcome: Sendable, Equatable {
    package enum Result: Sendable, Equatable, CustomStringConvertible {
        case succeeded
        /// No device was run, because the node rejoined or restarted first.
        case spared
        /// No member has a device that can fence the node.
        case noDevice
        case timedOut
        /// All devices failed. The reason is that of the last one.
        case failed(reason: String)

        package var description: String {
            switch self {
            case .succeeded: "succeeded"
            case .spared: "the node rejoined the cluster before it was fenced"
            case .noDevice: "no node has a fence device that can fence it"
            case .timedOut: "timed out"
            case .failed(let reason): reason
            }
        }
    }

    /// All requests that the operation served, starting with the one that created it.
    package var requests: [FencingRequest.ID]
    package var target: String
    package var targetIncarnation: TargetIncarnation
    package var action: FencingAction
    package var result: Result
    /// The node that ran the last fence agent, or `nil` if none ran, as for a manual confirmation.
    package var executor: String?
    package var devices: [String]
    package var origin: String
    package var client: String
    package var completed: WallTime
    /// Whether the target had already left the membership or restarted when the outcome was delivered.
    ///
    /// Only this shows that the device acted on the right host. Leaving afterward proves nothing, because a node also
    /// exits by itself when it learns that it was fenced.
    package var wasTargetGone = false
    /// Whether the operation failed without running any device, because none can fence the node.
    package var lackedDevice = false
    /// Whether the operation was a fencing test.
    package var isFencingTest = false
    /// How long the fence agents of a fencing test took on this node, or `nil` if none ran here.
    package var duration: Duration?

    /// Whether this was a successful test in which the intended node went down.
    package var isSuccessfulTest: Bool { isFencingTest && result == .succeeded && wasTargetGone }

    package init(
        requests: [FencingRequest.ID], target: String, targetIncarnation: TargetIncarnation = TargetIncarnation(),
        action: FencingAction,
        result: Result, executor: String?, devices: [String], origin: String, client: String, completed: WallTime
    ) {
        self.requests = requests
        self.target = target
        self.targetIncarnation = targetIncarnation
        self.action = action
        self.result = result
        self.executor = executor
        self.devices = devices
        self.origin = origin
        self.client = client
        self.completed = completed
    }

    /// Whether the only request was a manual one, which is not retried on failure.
    package var isSingleManualRequest: Bool { client != FencingRequest.controller && requests.count == 1 }

    /// Whether no action was needed, because the node was already known to be down when the controller made the
    /// request.
    package var wasAlreadyDown: Bool { result == .succeeded && devices.isEmpty && client == FencingRequest.controller }
}

/// A single action on a single device, which the coordinator asks a node to run.
package struct FencingStep: Sendable, Equatable {
    /// Identifies a step of an operation. It is the same on all members, regardless of the coordinator.
    package struct ID: Hashable, Sendable {
        package var request: FencingRequest.ID
        package var number: UInt64

        package init(request: FencingRequest.ID, number: UInt64) {
            self.request = request
            self.number = number
        }
    }

    package enum Result: Sendable, Equatable {
        case succeeded
        /// The device has carried out the first half of a reboot, and must be told to power the node on. Since protocol
        /// version 4.
        case poweredOff
        case failed(reason: String)
        case timedOut
        /// The step was not attempted, for example because the device cannot fence the target or does not exist on the
        /// executing node.
        case unable(reason: String)
    }

    package var id: ID
    package var device: String
    package var target: String
    package var targetIncarnation: TargetIncarnation
    package var action: FencingAction
    /// The timeout for running the agent, including retries but excluding delays.
    package var timeout: Duration
    /// A delay added to the device's own delay. `nil` disables all delays.
    package var delay: Duration?

    package init(
        id: ID, device: String, target: String, targetIncarnation: TargetIncarnation = TargetIncarnation(),
        action: FencingAction,
        timeout: Duration, delay: Duration?
    ) {
        self.id = id
        self.device = device
        self.target = target
        self.targetIncarnation = targetIncarnation
        self.action = action
        self.timeout = timeout
        self.delay = delay
    }
}

/// Fence devices have shown that the target of a pending operation is down already. Since protocol version 4.
package struct FencingEvidence: Sendable, Equatable {
    package var request: FencingRequest.ID
    package var evidence: FailureEvidence

    package init(request: FencingRequest.ID, evidence: FailureEvidence) {
        self.request = request
        self.evidence = evidence
    }
}
