package import ClusterTypes

/// The names of recorded scheduler inputs in a node's directory: `pe-input-12.bz2`, `pe-warn-13.bz2`, `pe-error-14.bz2`.
///
/// The names are the incumbents', so that people find them; the document carries the time it was judged at
/// (`execution-date`), so that any `crm_simulate -x` decides as it was decided then. Each number is used once, by any series.
package enum SchedulerInputName {
    /// How many of a series are kept where no option says it; about 3 kB each on a small cluster.
    package static let kept = 500

    package static func path(in folder: String, series: InputSeries, number: UInt64) -> String {
        "\(folder)/pe-\(series.rawValue)-\(number).bz2"
    }

    /// What a recorded input is, compressed or not; `nil` for other files.
    package static func parse(_ name: String) -> (series: InputSeries, number: UInt64)? {
        let parts = name.split(separator: "-", omittingEmptySubsequences: false)
        guard parts.count == 3, parts[0] == "pe", let series = InputSeries(rawValue: String(parts[1])),
            parts[2].hasSuffix(".bz2") || parts[2].hasSuffix(".xml"), let number = UInt64(parts[2].dropLast(4))
        else { return nil }
        return (series, number)
    }
}
