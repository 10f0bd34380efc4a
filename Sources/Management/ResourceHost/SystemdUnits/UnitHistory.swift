package import Agents
internal import Basics

/// A unit's state, and what its earlier states have shown.
///
/// The state alone does not tell a crash from a stop on request, because systemd forgets a unit once it is inactive.
package struct UnitHistory: Sendable, Equatable {
    /// Why a unit is not running.
    enum Departure: Sendable {
        /// It crashed, exited or failed to start.
        case own
        /// A job stopped it.
        case requested
    }

    /// A unit that dies within this time has died just after starting.
    private static let infancy = Duration.seconds(5)
    /// This many automatic restarts within this time are a restart loop.
    private static let loop = (restarts: 3, window: Duration.seconds(60))

    package private(set) var state = UnitState()
    /// Whether systemd has told the state yet.
    package private(set) var isKnown = false
    /// `nil` while the unit is running or starting.
    private(set) var departure: Departure?
    /// How long the last run lasted, if the unit died just after starting.
    private(set) var shortLife: Duration?
    /// The result of the unit's last job, and how many of its jobs were canceled.
    private(set) var jobResult = ""
    private(set) var canceledJobs = 0
    private var upSince: Instant?
    private var restartTimes: [Instant] = []

    init() {}

    /// Notes a new state.
    ///
    /// - Parameter isNext: Whether the state comes from a signal, so that no state before it was missed.
    mutating func record(_ new: UnitState, isNext: Bool, at now: Instant) {
        let old = state
        if isKnown, new.restarts > old.restarts {
            let count = Int(min(new.restarts - old.restarts, UInt64(Self.loop.restarts)))
            restartTimes = (restartTimes + repeatElement(now, count: count)).suffix(Self.loop.restarts)
        } else if new.restarts < old.restarts {
            restartTimes = []
        }
        if new.isUp || new.isStarting {
            departure = nil
            if new.isUp, isKnown, !old.isUp { upSince = now }
        } else if departure == nil {
            departure = Self.departure(from: old, to: new, isNext: isNext)
            if let life = upSince.map({ now - $0 }) {
                shortLife = departure == .own && life < Self.infancy && !new.wasKilled ? life : nil
            }
            upSince = nil
        }
        (state, isKnown) = (new, true)
    }

    private static func departure(from old: UnitState, to new: UnitState, isNext: Bool) -> Departure {
        if new.awaitsRestart { return .own }
        // The job of a unit that is starting or reloading is not one that stops it.
        if old.isStarting || old.activeState == "reloading", new.result != "success" { return .own }
        if old.hasJob || new.hasJob { return .requested }
        return !isNext && new.activeState == "inactive" && new.result == "success" ? .requested : .own
    }

    mutating func jobBegan() { state.hasJob = true }

    mutating func jobEnded(result: String) {
        state.hasJob = false
        jobResult = result
        if result == "canceled" { canceledJobs += 1 }
    }

    func isInRestartLoop(at now: Instant) -> Bool {
        restartTimes.count { now - $0 < Self.loop.window } >= Self.loop.restarts
    }

    /// How the unit has gone down, or `nil` if it is running, or if a job that someone requested is still at work.
    ///
    /// A crash counts from the exit of the main process, while systemd may still be ending the others.
    package var outage: Outage? {
        switch departure {
        case nil: nil
        case .own: Outage(phrase: state.ending, activity: nil)
        case .requested: state.isAtRest ? Outage(phrase: "was stopped", activity: .orderlyStop) : nil
        }
    }

    package struct Outage: Sendable, Equatable {
        /// Words that follow the unit's name, such as "was killed by signal 9".
        package let phrase: String
        /// `nil` for a crash.
        package let activity: OutsideActivity?
    }
}
