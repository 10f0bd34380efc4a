/// A decoded service message from the ring.
enum ServiceMessage: Equatable, Sendable {
    case synchronization(SynchronizationMessage)
    case processGroups(CPGMessage)
    case voteQuorum(VoteQuorumMessage)
    case configurationMap(CmapMessage, isSwapped: Bool)
    case administration(CfgMessage)
    /// A message that this node ignores, because it is for a service that this node does not run or a Totem group name
    /// that it does not use.
    case foreign

    /// Decodes a message from Lockstep or Corosync.
    init(_ message: ArraySlice<UInt8>) throws(MessageFailure) {
        let opened = try GroupEnvelope.open(message)
        switch opened.stream {
        case .synchronization:
            self = .synchronization(try SynchronizationMessage(opened.payload, isSwapped: opened.isSwapped))
        case .services:
            var reader = WireReader(opened.payload, isSwapped: opened.isSwapped)
            let header = try ServiceHeader(from: &reader)
            switch header.service {
            case ServiceID.processGroups:
                self = .processGroups(try CPGMessage(function: header.function, &reader))
            case ServiceID.configurationMap:
                self = .configurationMap(try CmapMessage(&reader), isSwapped: opened.isSwapped)
            case ServiceID.administration:
                self = .administration(try CfgMessage(function: header.function, &reader))
            // After 3.1.10, Corosync distributes a quorum device's "extra info", which does not affect any votes.
            case ServiceID.voteQuorum where header.function == 4: self = .foreign
            case ServiceID.voteQuorum: self = .voteQuorum(try VoteQuorumMessage(function: header.function, &reader))
            default: self = .foreign
            }
        case .other: self = .foreign
        }
    }
}
