package import Basics

extension GroupRequest {
    /// Converts a process's requests to group requests, keeping their order. Consecutive messages to the same group are
    /// merged into one request, so that the ring can pack them together instead of waiting for the token for each
    /// message. Requests that do not concern a group are left out.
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
            case .reportFailure, .witness, .resourceCount: break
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
