/// A loss of data that Lockstep refuses to bring about, unless it is in the cluster option `acknowledged-risks`.
package enum DataRisk: String, CaseIterable {
    case unloggedTables = "unlogged-tables"
    case redisCrash = "redis-crash"

    package func isAccepted(in reader: ConfigurationReader) -> Bool {
        reader.acknowledgedRisks.contains(rawValue)
    }

    /// Returns the command that accepts it.
    package func acceptance(programName: String) -> String { "\(programName) check acknowledge \(rawValue)" }
}
