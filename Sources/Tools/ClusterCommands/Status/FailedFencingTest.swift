internal import Fencing
internal import XMLTree

extension FencingTestRecord {
    /// The permanent attribute of a node whose devices said that it was off while it ran on. Its value has the form of a proof.
    package static let failureAttribute = "fencing-disproven"
}

extension FencingConfiguration {
    /// When the present devices of a node last failed to switch it off though they said so, in seconds since the epoch; `nil` when they
    /// never did, or have worked since.
    func failedFencingTest(of node: String) -> Int64? {
        let text = nodes.first { $0.name == node }?.attributes.first { $0.name == FencingTestRecord.failureAttribute }?
            .value
        guard let failure = text.flatMap({ FencingTestRecord($0) }), failure.devices == devicesDigest(of: node) else {
            return nil
        }
        if case .proven(let time) = standing(of: node), time > failure.time { return nil }
        return failure.time
    }
}
