package import Basics

/// A local process's request to join, leave or send to a process group. The process ID and the group together identify
/// the libcpg handle, because a process can have one handle for each of several groups.
package enum GroupRequest: Sendable, Equatable {
    case join(GroupName, processID: UInt32)
    case leave(GroupName, processID: UInt32)
    /// The client closed its connection without leaving the group. Other members see it leave with the reason
    /// `processDown`.
    case ended(GroupName, processID: UInt32)
    case multicast(GroupName, processID: UInt32, ByteStrings)
    /// Multicasts one fragment of a large message. `messageSize` is the size of the complete message, in bytes.
    case multicastFragment(
        GroupName, processID: UInt32, GroupMessageFragment.Place, messageSize: UInt32, payload: ArraySlice<UInt8>)
}

/// A batch of received messages, all from one process to one group. The payloads are not copied; they point into the
/// received packet.
///
/// This suits IPC clients, whose payloads are copied into shared memory immediately. The resource manager retains its
/// messages, so it gets a ``Basics/GroupMessage`` with copied bytes instead.
package struct GroupDelivery: Sendable, Equatable {
    package var group: GroupName
    package var sender: GroupMember
    package var payloads: ByteStrings
}

/// A fragment of a message that was too large for cpg_mcast_joined(3) to send in one piece.
///
/// The fragments of a message are delivered in order, with no other message from that sender between them. The receiver
/// reassembles them.
package struct GroupMessageFragment: Sendable, Equatable {
    /// The fragment's position in its message: `lib_cpg_partial_types` in ipc_cpg.h.
    package enum Place: UInt32, Sendable { case first = 1, continued = 2, last = 3 }

    package var group: GroupName
    package var sender: GroupMember
    package var place: Place
    /// The size of the complete message in bytes, as claimed by the sender.
    package var messageSize: UInt32
    package var payload: ArraySlice<UInt8>
}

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
            case .reportFailure, .witness, .resourceCount, .cancelWaitForAll: break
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
