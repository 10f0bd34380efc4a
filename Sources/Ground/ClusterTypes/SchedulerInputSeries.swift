/// A series of saved scheduler inputs, chosen by the most severe message of the run. The raw values appear in file and
/// option names.
package enum SchedulerInputSeries: String, Sendable, CaseIterable {
    case error
    case warning = "warn"
    case ordinary = "input"
}
