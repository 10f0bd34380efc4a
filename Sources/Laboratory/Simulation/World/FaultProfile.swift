internal import ClusterTypes

/// What happens to a cluster of whole nodes beyond the faults that strike one by one: what machines and people do at the worst moment.
/// Drawn from the seed; each world lacks some of it, so that nothing hides the rest.
struct FaultProfile {
    /// The time between two hardships; `nil` in a mild world.
    var interval: ClosedRange<Duration>?
    /// No other faults strike, so that it can be told what causes harm, and what must not.
    var isQuiet = false
    /// So much longer things are broken.
    var time = Duration.zero
    /// Two operators change the configuration several times a second, each on another node.
    var hasBusyOperators = false
    /// An agent sometimes cannot stop its resource.
    var failsStops = false
    /// Fenced machines are back within moments.
    var returnsAtOnce = false
    /// The daemon that called a fence device sleeps while the device works.
    var delaysNews = false
    /// Disks hang for seconds while everything else goes on: that must cost no node and no service.
    var hangsDisks = false
    /// When all is well again, a machine dies and its fence device does not work for so long.
    var outage: Outage?

    struct Outage {
        var duration: Duration
        /// The configuration changes all the time.
        var isBusy: Bool
    }

    /// A mild world.
    init() {}

    init(_ generator: inout SeededGenerator) {
        if generator.chance(0.2) { return }
        isQuiet = generator.chance(0.6)
        interval = isQuiet ? .milliseconds(1500)...(.seconds(6)) : .milliseconds(300)...(.seconds(2))
        if isQuiet { time = generator.duration(in: .seconds(4)...(.seconds(16))) }
        hasBusyOperators = generator.chance(0.6)
        failsStops = generator.chance(0.4)
        returnsAtOnce = generator.chance(0.5)
        delaysNews = generator.chance(0.4)
        if generator.chance(0.1) {
            let isBusy = generator.chance(0.7)
            outage = Outage(duration: .seconds(isBusy ? 8 : 65), isBusy: isBusy)
        }
        // Of a copy: what is drawn next stays what it was before this was added.
        var copy = generator
        hangsDisks = copy.chance(0.4)
    }

    var isPresent: Bool { interval != nil }
}
