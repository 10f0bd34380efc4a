/// The series that a scheduler input is saved in: `pe-error`, `pe-warn` or `pe-input`. The most severe message of the
/// scheduler run determines it. The raw values appear in file and option names.
package enum SchedulerInputSeries: String, Sendable, CaseIterable {
    case error
    case warning = "warn"
    case ordinary = "input"
}
