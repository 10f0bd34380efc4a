internal import Basics

/// The extra faults of a simulation with `--hard`: badly timed failures and administrator actions, on top of the basic
/// random faults. They are chosen from the seed. Each run leaves some kinds out, so that one kind of fault cannot mask
/// the others.
struct FaultProfile {
    /// The range from which the time between two of these extra faults is chosen, or `nil` if the run has no extra
    /// faults.
    var interval: ClosedRange<Duration>?
    /// Whether the basic random faults are disabled, so that the effects of each extra (`--hard`) fault can be checked
    /// in isolation.
    var isQuiet = false
    /// How much longer than usual the simulation keeps injecting faults.
    var time = Duration.zero
    /// Two operators on different nodes change the configuration several times per second.
    var hasBusyOperators = false
    /// Stop operations sometimes fail.
    var failsStops = false
    /// Fenced nodes reboot almost immediately.
    var rebootsImmediately = false
    /// The daemon that called a fence device is suspended while the device acts.
    var delaysFencingResults = false
    /// Disks hang for seconds while everything else continues. No node or resource may fail as a result.
    var hangsDisks = false
    /// An extra scenario at the end of the run: a node fails while the fence device is temporarily broken. `nil` if the
    /// run does not include it.
    var outage: Outage?

    struct Outage {
        var duration: Duration
        /// Whether the configuration changes continuously during the outage.
        var isBusy: Bool
    }

    /// Creates a profile with no extra faults, for a run without `--hard`.
    init() {}

    /// Creates the profile of a run with a random operator. Its faults are rare enough for commands to complete.
    init(forOperator generator: inout SeededGenerator) {
        interval = .seconds(3)...(.seconds(generator.pick([15, 60])))
        isQuiet = generator.chance(0.5)
        time = .seconds(15)
        failsStops = generator.chance(0.2)
        rebootsImmediately = generator.chance(0.3)
        delaysFencingResults = generator.chance(0.2)
        hangsDisks = generator.chance(0.2)
    }

    init(_ generator: inout SeededGenerator) {
        if generator.chance(0.2) { return }
        isQuiet = generator.chance(0.6)
        interval = isQuiet ? .milliseconds(1500)...(.seconds(6)) : .milliseconds(300)...(.seconds(2))
        if isQuiet { time = generator.duration(in: .seconds(4)...(.seconds(16))) }
        hasBusyOperators = generator.chance(0.6)
        failsStops = generator.chance(0.4)
        rebootsImmediately = generator.chance(0.5)
        delaysFencingResults = generator.chance(0.4)
        if generator.chance(0.1) {
            let isBusy = generator.chance(0.7)
            outage = Outage(duration: .seconds(isBusy ? 8 : 65), isBusy: isBusy)
        }
        // Use a copy of the generator, so that existing seeds still produce the same runs.
        var copy = generator
        hangsDisks = copy.chance(0.4)
    }

    var isPresent: Bool { interval != nil }
}
