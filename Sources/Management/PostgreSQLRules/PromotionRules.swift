package import CIBReading

extension ClusterFacts {
    /// Why a node may not be promoted.
    package enum Obstacle: Sendable, Hashable {
        case noRecord
        case notHolder
        /// These holders have not been heard from, and may have written a later record.
        case unconfirmed([String])
        case data(LocalData.Defect)
        case beforeHandover

        /// A clause about the node, which can follow the word "because".
        package var reason: String {
            switch self {
            case .noRecord: "the cluster has no record of which nodes have every commit"
            case .notHolder: "it may lack acknowledged commits"
            case .unconfirmed(let nodes): "\(nodes.joined(separator: " or ")) may have newer commits"
            case .data(let defect): defect.reason
            case .beforeHandover: "it has not received the last commits of the primary"
            }
        }
    }

    /// Returns why this node may not be promoted, or `nil` if it may.
    ///
    /// - Parameter position: The end of its WAL.
    package func obstacle(data: LocalData, position: WALPosition, policy: ReplicationPolicy) -> Obstacle? {
        guard let record, lostRecord(given: data) == nil else { return .noRecord }
        if let defect = data.defect(on: node, for: record) { return .data(defect) }
        if record.primary != node {
            guard record.standbys.contains(node), !record.isAsynchronous || policy.mode == .asynchronous else {
                return .notHolder
            }
            if let handover = record.handover, position <= handover { return .beforeHandover }
        }
        guard record.admits(timeline: data.timeline) else { return .data(.otherTimeline) }
        return hasLatestRecord ? nil : .unconfirmed(possiblyNewerNodes)
    }

    /// Whether this node has a backup that an administrator has chosen. No other server ever reads the archive.
    package var restoresBackup: Bool { record?.primary == node && record?.timelines.isEmpty == true }

    /// Returns the steps that promote this node's standby, which must have no `obstacle`.
    ///
    /// - Parameter archived: The latest timeline that is known to be in the archive, whatever has put it there.
    package func promotion(of data: LocalData, archived: UInt32, policy: ReplicationPolicy) -> [PrimaryStep] {
        guard let record else { return [] }
        let unused = max(max(data.timeline, archived) &+ 1, record.timelines.last ?? 0)
        let next = record.next(promoting: node, timelines: restoresBackup ? [] : [data.timeline, unused])
        return [.record(next), .await(policy.awaited([])), .promote]
    }

    /// Returns the steps that record a server which is a primary already.
    package func adoption(on timeline: UInt32, policy: ReplicationPolicy) -> [PrimaryStep] {
        record.map { [.record($0.next(promoting: node, timelines: [timeline])), .await(policy.awaited([]))] } ?? []
    }

    /// Returns whether this node's data, if it was shut down cleanly, can continue as the primary without a recovery, which
    /// would empty its unlogged tables. A copy from an earlier term cannot, because it would write the same WAL twice.
    package func mayResume(_ data: LocalData) -> Bool {
        guard let record, record.primary == node, data.defect(on: node, for: record) == nil else { return false }
        return !data.isBackup && data.timeline == record.timelines.last && data.label?.written?.term == record.term
    }

    /// Returns the steps that start such a primary, which must have no `obstacle`. It acknowledges nothing before it is
    /// recorded, so the standbys can still take over if it does not start.
    package func resumption(of data: LocalData, policy: ReplicationPolicy) -> [PrimaryStep] {
        [.await(.blocked), .resume] + adoption(on: data.timeline, policy: policy)
    }

    /// Returns the promotion score of a server that accepts connections, or `nil` if it must not be the primary.
    ///
    /// A running primary stays where it is. Otherwise the last primary is preferred, because the others can follow it
    /// without being rewound.
    package func score(isPrimary: Bool, obstacle: Obstacle?) -> Int? {
        let isRecorded = record?.primary == node
        switch obstacle {
        case nil: return !isRecorded ? 999 : isPrimary ? 1001 : 1000
        // Without the latest record, it cannot stop waiting for its standbys. It loses nothing by running on.
        case .unconfirmed: return isPrimary && isRecorded ? 1001 : nil
        default: return nil
        }
    }
}

/// One thing that a primary, or a node that is becoming one, has to do. The steps of a list are carried out in order, and
/// none after one that has failed.
package enum PrimaryStep: Sendable, Hashable {
    /// Replace the record if it is still the one that was read, wait until that cannot be undone, and label the data.
    case record(ReplicationRecord)
    /// Change `synchronous_standby_names`. The server's processes notice that some time later.
    case await(AwaitedStandbys)
    /// Begin to verify that all of the server's processes have noticed; see `PrimaryView.isAwaitedVerified`.
    case verifyAwaited
    /// End the connection of a standby, which would otherwise delay the server's shutdown.
    case disconnect(String)
    /// End the recovery of a standby, which begins the recorded timeline.
    case promote
    /// Start the stopped server as a primary.
    case resume
}
