package import ClusterTypes

/// What is to be done to a node.
package enum FencingAction: String, Sendable, Hashable {
    case reboot, off, on
}

/// A wish to make a node safe.
package struct FencingRequest: Sendable, Equatable {
    /// Names a request in the whole cluster; the asker chooses it.
    package struct ID: Hashable, Sendable, Comparable, CustomStringConvertible {
        package let rawValue: String
        package init(_ rawValue: String) { self.rawValue = rawValue }
        package static func < (left: ID, right: ID) -> Bool { left.rawValue < right.rawValue }
        package var description: String { rawValue }
    }

    /// What asks for the sake of safety.
    package static let controller = "controller"

    /// A timeout or delay that a program asks for, in seconds: at most a day; `nil` for what is no positive number.
    package static func time(seconds: String?) -> Duration? {
        seconds.flatMap { Int64($0) }.flatMap { $0 > 0 ? .seconds(min($0, 86_400)) : nil }
    }

    /// The `delay` for a program that asks for this many seconds. Only a negative number switches the device's own delays off, as
    /// with `stonith_admin --delay -1`.
    package static func delay(seconds: String?) -> Duration? {
        (seconds.flatMap { Int64($0) } ?? 0) < 0 ? nil : time(seconds: seconds) ?? .zero
    }

    package enum Purpose: UInt8, Sendable {
        /// The node must be down before its resources run elsewhere: whoever ends it, and how, is all the same.
        case safety
        /// Somebody wants the action itself.
        case order
        /// The same, to see that the devices work: the cluster remembers when they did (see `FencingProof`).
        case trial
    }

    package var id: ID
    /// The name of the node to fence.
    package var target: String
    package var life: TargetLife
    package var purpose: Purpose
    package var action: FencingAction
    /// For all devices together, before the factor 1.2: `stonith-timeout`.
    package var timeout: Duration
    /// Added before the first device's own delay (`priority-fencing-delay`); `nil` switches every delay off.
    package var delay: Duration?
    /// The node that asks, and what in it (`controller`, `operator`).
    package var origin: String
    package var client: String

    package init(
        id: ID, target: String, life: TargetLife = TargetLife(), purpose: Purpose = .safety, action: FencingAction,
        timeout: Duration = .seconds(60), delay: Duration? = .zero, origin: String, client: String
    ) {
        self.id = id
        self.target = target
        self.life = life
        self.purpose = purpose
        self.action = action
        self.timeout = timeout
        self.delay = delay
        self.origin = origin
        self.client = client
    }
}

/// How a request ended.
package struct FencingOutcome: Sendable, Equatable {
    package enum Result: Sendable, Equatable, CustomStringConvertible {
        case succeeded
        /// No device was called: the node was heard again, or had started anew, before.
        case spared
        /// Nobody has a device that can do it.
        case noDevice
        case timedOut
        /// Every device failed; the words of the last one.
        case failed(reason: String)

        package var description: String {
            switch self {
            case .succeeded: "succeeded"
            case .spared: "the node is heard again, and no device was called"
            case .noDevice: "no member has a fence device for it"
            case .timedOut: "timed out"
            case .failed(let reason): reason
            }
        }
    }

    /// All requests that this run served, the one that began it first.
    package var requests: [FencingRequest.ID]
    package var target: String
    package var life: TargetLife
    package var action: FencingAction
    package var result: Result
    /// The node that ran the last agent, `nil` for a manual confirmation or when none ran.
    package var executor: String?
    package var devices: [String]
    package var origin: String
    package var client: String
    package var completed: WallTime
    /// Whether the target was no member any more when this was told, or had started anew. One that still was heard of its end itself, and left on its own:
    /// then nobody knows that the device has hit the right machine.
    package var wasTargetGone = false
    /// Whether it failed before any device was called: nobody has one that can do it.
    package var lackedDevice = false
    /// Whether somebody wanted to see that the devices work.
    package var isTrial = false

    /// The devices were seen to switch off the machine that was meant.
    package var isProof: Bool { isTrial && result == .succeeded && wasTargetGone }

    package init(
        requests: [FencingRequest.ID], target: String, life: TargetLife = TargetLife(), action: FencingAction,
        result: Result, executor: String?, devices: [String], origin: String, client: String, completed: WallTime
    ) {
        self.requests = requests
        self.target = target
        self.life = life
        self.action = action
        self.result = result
        self.executor = executor
        self.devices = devices
        self.origin = origin
        self.client = client
        self.completed = completed
    }

    /// Whether somebody's order alone asked for it: when that fails, nobody tries again.
    package var isSingleOrder: Bool { client != FencingRequest.controller && requests.count == 1 }

    /// Nothing had to be done: the node was known to be down before the controller asked.
    package var isForegone: Bool { result == .succeeded && devices.isEmpty && client == FencingRequest.controller }
}

/// One call of one device, which the coordinator asks a node to make.
package struct FencingStep: Sendable, Equatable {
    /// Which step of the run that a request began: the same for all members, whoever coordinates.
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
        case failed(reason: String)
        case timedOut
        /// The device cannot fence this target from there, or is not known there.
        case unable(reason: String)
    }

    package var id: ID
    package var device: String
    package var target: String
    package var life: TargetLife
    package var action: FencingAction
    /// For the run of the agent, delays not counted, retries counted.
    package var timeout: Duration
    /// Before the device's own delay; `nil`: no delay at all.
    package var delay: Duration?

    package init(
        id: ID, device: String, target: String, life: TargetLife = TargetLife(), action: FencingAction,
        timeout: Duration, delay: Duration?
    ) {
        self.id = id
        self.device = device
        self.target = target
        self.life = life
        self.action = action
        self.timeout = timeout
        self.delay = delay
    }
}
