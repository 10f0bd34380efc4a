internal import Fencing
internal import XMLTree

extension FencingTestRecord {
    /// The permanent node attribute that records a failed fencing test: the device reported success, but the node kept
    /// running. Its value has the same format as a `FencingTestRecord`.
    package static let failureAttribute = "fencing-disproven"
}

extension FencingConfiguration {
    /// Returns when the node's current fence devices last failed a fencing test, in seconds since the epoch, or `nil`
    /// if they never failed or have passed since.
    func failedFencingTest(of node: String) -> Int64? {
        let text = nodes.first { $0.name == node }?.attributes.first { $0.name == FencingTestRecord.failureAttribute }?
            .value
        guard let failure = text.flatMap({ FencingTestRecord($0) }), failure.devices == devicesDigest(of: node) else {
            return nil
        }
        if case .verified(let time) = testStatus(of: node), time > failure.time { return nil }
        return failure.time
    }
}
