package import ClusterClient
package import Incidents
internal import ToolReports

extension OutageReader {
    package mutating func note(_ event: TimelineEvent) { note(event.name, event.fields, at: event.seconds) }
}

extension Outage {
    /// Describes the outage: its duration and cause, followed by one line per phase.
    package func text(now: Double) -> String {
        let length =
            isOver ? "for \(Self.text(seconds: seconds))" : "from then until now (\(Self.text(seconds: now - begin)))"
        var text = "\(TimeText.local.local(Int64(begin))): \(resource) was down \(length), because \(reason)\n"
        for span in spans where span.seconds >= 0.0005 {
            let length = Self.text(seconds: span.seconds)
            text +=
                String(repeating: " ", count: max(2, 12 - length.count))
                + "\(length)  until \(words(span.milestone))\n"
        }
        return text
    }

    package var reason: String {
        switch cause {
        case .nodeLost(let node): "\(node) was lost"
        case .failed(let node): "it failed on \(node)"
        case .stopped(let node): "the cluster stopped it on \(node)"
        }
    }

    package func words(_ milestone: Milestone) -> String {
        switch milestone {
        case .noticed: "the failure was detected" + (evidence.map { ": \($0)" } ?? "")
        case .quorate: "quorum was regained"
        case .fenced(let node): "\(node) was fenced"
        case .stopped(let node): "it had stopped on \(node)"
        case .startBegan: "the start operation began"
        case .runs(let node): "it was running on \(node)"
        }
    }
}
