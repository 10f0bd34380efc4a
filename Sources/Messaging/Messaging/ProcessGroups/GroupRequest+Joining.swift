package import ClusterTypes

extension GroupRequest {
    /// The requests of a process in their order, with messages to one group that follow each other as one: the ring packs them together,
    /// and the token need not come for each.
    package static func joining(_ requests: [MessagingRequest], of processID: UInt32) -> [GroupRequest] {
        var joined: [GroupRequest] = []
        var messages: (group: GroupName, bytes: [UInt8], ranges: [Range<Int>])?
        func endMessages() {
            guard let (group, bytes, ranges) = messages else { return }
            joined.append(.multicast(group, processID: processID, ByteStrings(in: bytes[...], at: ranges)))
            messages = nil
        }
        for request in requests {
            switch request {
            case .join(let group):
                endMessages()
                joined.append(.join(group, processID: processID))
            case .leave(let group):
                endMessages()
                joined.append(.leave(group, processID: processID))
            case .multicast(let group, let payload):
                if messages?.group != group { endMessages() }
                let start = messages?.bytes.count ?? 0
                messages = messages ?? (group, [], [])
                messages?.bytes += payload
                messages?.ranges.append(start..<start + payload.count)
            }
        }
        endMessages()
        return joined
    }
}
