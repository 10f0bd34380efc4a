internal import APIMessages
internal import CIBReading

/// Returns a warning if the cluster has no key, unless that risk has been accepted.
func keyWarnings(_ reader: ConfigurationReader, _ activity: NodeStatus, programName: String) -> [String] {
    guard activity.lacksKey, !AcknowledgedRisks(reader).contains(.noKey) else { return [] }
    return [
        "The cluster has no key, so only part of its traffic is encrypted, and any host on its network can pose as a "
            + "member. To add a key, run: \(programName) cluster key --new"
    ]
}
