package import Basics

/// The file names of saved scheduler inputs: `pe-input-12.bz2`, `pe-warn-13.bz2`, `pe-error-14.bz2`.
///
/// The names match Pacemaker's, so that administrators can find them. Each input records when it was evaluated
/// (`execution-date`), so `crm_simulate -x` reproduces the original decision. All series share one sequence of numbers.
package enum SchedulerInputName {
    /// The default number of saved scheduler inputs to keep in each series (`pe-input`, `pe-warn` and `pe-error`). A
    /// cluster option can override it. One input takes about 3 kB on a small cluster.
    package static let kept = 500

    package static func path(in directory: String, series: SchedulerInputSeries, number: UInt64) -> String {
        "\(directory)/pe-\(series.rawValue)-\(number).bz2"
    }

    /// Parses the name of a saved input, compressed or not. Returns `nil` for any other file name.
    package static func parse(_ name: String) -> (series: SchedulerInputSeries, number: UInt64)? {
        let parts = name.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0] == "pe", let series = SchedulerInputSeries(rawValue: String(parts[1])),
            parts[2].hasSuffix(".bz2") || parts[2].hasSuffix(".xml"), let number = UInt64(parts[2].dropLast(4))
        else { return nil }
        return (series, number)
    }
}
