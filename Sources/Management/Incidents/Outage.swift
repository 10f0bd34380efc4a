/// A period during which a resource was not running on any node, divided into recovery phases.
package struct Outage: Sendable, Equatable {
    package enum Cause: Sendable, Equatable {
        case nodeLost(String)
        /// A monitor found the resource stopped or failed.
        case failed(on: String)
        /// The cluster stopped or demoted the resource, on request or because a dependency was unavailable.
        case stopped(on: String)
    }

    /// A step that recovery had to complete before the next one could begin.
    package enum Milestone: Sendable, Equatable {
        case noticed
        /// Quorum was regained. This occurs only if the failure caused a loss of quorum.
        case quorate
        case fenced(String)
        case stopped(on: String)
        case startBegan
        case runs(on: String)
    }

    /// One phase of an outage: the time between two consecutive milestones.
    package struct Span: Sendable, Equatable {
        package var milestone: Milestone
        package var seconds: Double
    }

    package var resource: String
    package var cause: Cause
    /// How the loss of the node was detected, as in "its daemon is not running"; `nil` if unknown or for other causes.
    package var evidence: String?
    /// When the outage began, in seconds since the epoch. For a node failure, this is when the node was last reachable.
    package var begin: Double
    /// The phases, which add up to the whole outage.
    package var spans: [Span] = []
    package var isOver = false

    package var seconds: Double { spans.reduce(0) { $0 + $1.seconds } }

    /// Appends a phase that ends with `milestone` at `time`, in seconds since the epoch.
    mutating func reach(_ milestone: Milestone, at time: Double) {
        spans.append(Span(milestone: milestone, seconds: max(0, time - begin - seconds)))
    }

    /// Formats a duration as `1.62 s`, `2 min 5 s` or `3 h 10 min`.
    package static func text(seconds: Double) -> String {
        let whole = Int(seconds.rounded())
        switch whole {
        case ..<60:
            let hundredths = Int((seconds * 100).rounded())
            return "\(hundredths / 100)." + String(String(100 + hundredths % 100).dropFirst()) + " s"
        case ..<3600: return "\(whole / 60) min \(whole % 60) s"
        default: return "\(whole / 3600) h \(whole / 60 % 60) min"
        }
    }
}
