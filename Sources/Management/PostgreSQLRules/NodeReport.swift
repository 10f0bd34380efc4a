package import CIBReading

/// What a node tells the others about its copy of a database, in a transient attribute. It changes rarely, because each
/// change runs the scheduler.
package struct NodeReport: Sendable, Hashable {
    package enum State: String, Sendable, CaseIterable {
        case primary, standby
        /// The server is starting, or replaying its own WAL.
        case starting
        /// The node cannot replicate yet, for example because there is no primary.
        case waiting
        case rewinding, copying
        /// The node cannot replicate without an administrator.
        case blocked
        case stopped
    }

    package var state: State
    package var timeline: UInt32?
    package var port: UInt16?
    /// The latest record that this node has written.
    package var written: ReplicationRecord.Version?
    /// The term whose primary this node streams from, after checking that it has nothing which that primary lacks.
    package var follows: ReplicationRecord.Version?
    /// Whether this node has established that the cluster's record is the latest. That holds until its daemon stops,
    /// which also removes the attribute.
    package var hasLatestRecord = false
    /// Whether this node asks to be taken out of the record, so that it can replace its data.
    package var needsRepair = false

    package init(_ state: State) { self.state = state }

    /// Returns the name of the attribute for a primitive.
    package static func attribute(of resource: String) -> String { "\(resource)-report" }
}

extension NodeReport: LosslessStringConvertible {
    package var description: String {
        NamedWords([
            "state": state.rawValue, "timeline": timeline?.description, "port": port?.description,
            "written": written?.description, "follows": follows?.description,
            "latest-record": hasLatestRecord ? "true" : nil, "needs-repair": needsRepair ? "true" : nil,
        ]).text
    }

    package init?(_ text: String) {
        let words = NamedWords(text: text)
        guard let state = words["state"].flatMap(State.init) else { return nil }
        self.state = state
        (timeline, port) = (words["timeline"].flatMap { UInt32($0) }, words["port"].flatMap { UInt16($0) })
        (written, follows) = (words["written"].flatMap { .init($0) }, words["follows"].flatMap { .init($0) })
        (hasLatestRecord, needsRepair) = (words["latest-record"] != nil, words["needs-repair"] != nil)
    }
}
