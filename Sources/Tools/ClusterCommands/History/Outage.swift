/// A time in which no node ran a service, and what it was spent on.
package struct Outage: Equatable {
    enum Cause: Equatable {
        case nodeLost(String)
        /// A monitor found that it no longer ran, or not rightly.
        case failed(on: String)
        /// The cluster stopped or demoted it: somebody wanted that, or something that it needs was gone.
        case stopped(on: String)
    }

    /// Something that had to be there before the next thing could begin.
    package enum Milestone: Equatable {
        case noticed
        /// Only where the loss has cost the quorum.
        case quorate
        case fenced(String)
        case stopped(on: String)
        case startBegan
        case runs(on: String)
    }

    /// The time from the milestone before to this one.
    package struct Span: Equatable {
        package var milestone: Milestone
        package var seconds: Double
    }

    package var resource: String
    var cause: Cause
    /// Seconds since 1970; of a death, the moment when its node was last heard.
    package var begin: Double
    /// They add up to all of it.
    package var spans: [Span] = []
    package var isOver = false

    package var seconds: Double { spans.reduce(0) { $0 + $1.seconds } }

    /// Adds what lies between the last milestone and this one.
    mutating func reach(_ milestone: Milestone, at time: Double) {
        spans.append(Span(milestone: milestone, seconds: max(0, time - begin - seconds)))
    }
}
