package import APIClient
package import Incidents
internal import ToolSupport

extension OutageHistory {
    /// Takes any event of a timeline.
    package mutating func note(_ event: TimelineEvent) {
        // The previous daemon did not see how its outages ended.
        if event.name == "daemon-started" { return closeAll() }
        if let event = OutageEvent(name: event.name, fields: event.fields) { add(event) }
    }
}

extension Outage {
    /// Says whether the resource was down and for how long, as a predicate that can follow its name.
    func summary(now: Double) -> String {
        guard !isOver else { return lengthText }
        return switch certainty {
        case .exact: "was down from then until now (\(Self.text(seconds: now - begin)))"
        case .partial: "has been down for an unknown time"
        case .unconfirmed: "may have been down from then until now"
        }
    }

    /// Describes the outage: its duration and cause, followed by one line per phase.
    package func text(now: Double) -> String {
        var text = "\(TimeText.local.local(Int64(begin))): \(resource) \(summary(now: now)), because \(reason)\n"
        for span in spans where span.seconds >= 0.0005 {
            let length = Self.text(seconds: span.seconds)
            text +=
                String(repeating: " ", count: max(2, 12 - length.count))
                + "\(length)  until \(words(span.milestone))\n"
        }
        return text
    }

    package func words(_ milestone: Milestone) -> String {
        switch milestone {
        case .noticed: "the failure was detected" + (evidence.map { ": \($0)" } ?? "")
        case .quorate: "quorum was regained"
        case .fenced(let node): "\(node) was fenced"
        case .stopped(let node): "it had stopped on \(node)"
        case .startBegan: "the start operation began"
        case .runs(let node): "it was running on \(node)"
        case .disabled: "it was disabled"
        case .unmanaged: "it was no longer managed"
        case .deleted: "it was deleted"
        }
    }
}
