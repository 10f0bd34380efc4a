package import APIClient
internal import Basics
internal import JSONText

/// The timeline of a failover, built from the surviving node's events.
package struct FailoverTimeline {
    /// The wall-clock time of the failure, in seconds since the epoch.
    private let death: Double
    private var entries: [(offset: Double, words: String)]
    private var fencingBegan: Double?
    /// How long the fence agent took; `nil` if no node was fenced.
    package private(set) var fencingTime: Duration?
    private var hasDaemonCrashed = false
    /// Whether a recurring monitor has run since a daemon has come back from a crash.
    private(set) var isMonitoredAgain = false

    package init(_ failure: String, at death: Double) {
        self.death = death
        entries = [(0, "failure: \(failure)")]
    }

    /// Reads the pending events from the stream, waiting a few milliseconds for more.
    package mutating func collect(from events: inout EventStream) {
        while let event = try? events.next(timeout: .milliseconds(4)) { note(event) }
    }

    package mutating func note(_ offset: Duration, _ words: String) {
        entries.append((Double(offset.nanoseconds) / 1e9, words))
    }

    package mutating func note(_ event: TimelineEvent) {
        guard let words = words(for: event), event.seconds >= death else { return }
        if event.name == "daemon-crashed" { hasDaemonCrashed = true }
        if resumesMonitoring(event) { isMonitoredAgain = true }
        if event.name == "fencing-started" {
            // When the device reports that the power is already off, the same fencing continues with a new step.
            guard fencingBegan == nil else { return }
            fencingBegan = event.seconds
        }
        entries.append((event.seconds - death, words))
        if event.name == "fencing-succeeded" { fencingTime = fencingBegan.map { .seconds(event.seconds - $0) } }
    }

    /// The entries in chronological order, such as `+0.312 s  starting web`.
    package var lines: [String] {
        entries.sorted { $0.offset < $1.offset }.map { offset, words in
            let milliseconds = Int(offset * 1000)
            let fraction = String(milliseconds % 1000).leftPadded(to: 3, with: "0")
            return "+\(milliseconds / 1000).\(fraction) s  \(words)"
        }
    }

    private func resumesMonitoring(_ event: TimelineEvent) -> Bool {
        hasDaemonCrashed && event.name == "action-finished"
            && event.fields["operation"]?.string?.hasSuffix("_0") == false
    }

    /// Describes an event, or returns `nil` if it is not relevant to the failover.
    private func words(for event: TimelineEvent) -> String? {
        func field(_ name: String) -> String { event.fields[name]?.string ?? "?" }
        switch event.name {
        case "node-lost": return "\(field("node")) lost: \(event.fields["evidence"]?.string ?? "it is unreachable")"
        case "daemon-crashed": return "\(field("node")) has rejoined, and reports the crash"
        case _ where resumesMonitoring(event): return "\(field("resource")) is monitored again on \(field("node"))"
        case "resource-failed": return "detected: the monitor of \(field("resource")) failed"
        case "fencing-started": return "fencing \(field("target")) with \(field("device"))"
        case "fencing-succeeded": return "fenced: \(field("target")) is confirmed down"
        case "action-started" where field("operation").contains("_start_"): return "starting \(field("resource"))"
        case "action-finished" where field("operation").contains("_start_"):
            return "started: \(field("resource")) on \(field("node"))"
        default: return nil
        }
    }
}
