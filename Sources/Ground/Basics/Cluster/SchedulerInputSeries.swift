/// The file series that a scheduler input is saved in: `pe-error` if the scheduler run reported an error, `pe-warn` if
/// it reported a warning, and otherwise `pe-input`. The raw values appear in file and option names.
package enum SchedulerInputSeries: String, Sendable, CaseIterable {
    case error
    case warning = "warn"
    case ordinary = "input"
}
