package import TransitionGraph

/// The result of a scheduler run.
package enum ScheduleOutcome: Sendable, Equatable {
    case computed(ComputedSchedule)
    /// The scheduler rejected the CIB, crashed or timed out, as the text describes.
    case failed(String)
}
