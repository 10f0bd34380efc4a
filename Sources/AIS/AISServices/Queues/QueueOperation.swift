/// The requests of the message service. Libraries/msg/msg.h is the C counterpart.
///
/// A *handle* (8 bytes) is chosen by the client, and is valid only in its session. Times and timeouts are nanoseconds
/// (8 bytes, signed). A *message* is a ``QueueMessage``. Replies are empty unless a body is described.
///
/// - Source: SA Forum, "Message Service", B.03.01.
package enum QueueOperation: UInt16, Sendable, CaseIterable {
    /// Opens a queue for receiving. The body is a handle, the name, ``QueueOpenFlags`` (4 bytes) and, with
    /// `QueueOpenFlags.create`, the ``QueueAttributes``. Fails with `busy` if the queue is open, and with `exist` if it
    /// has other sizes or creation flags, or if a group has this name.
    case open = 1
    /// Closes a queue. The body is a handle. Waiting receivers get `badHandle`.
    case close
    /// The body is a queue's name. The reply is its ``QueueAttributes``, the time when it was closed (0 while it is
    /// open), and for each priority the bytes in use (8 bytes) and the number of messages (4 bytes).
    case status
    /// The body is a handle and the new retention time. Fails with `badOperation` for a persistent queue.
    case setRetention
    /// Removes a queue's name and its group memberships. An open queue is deleted when it is closed. The body is the
    /// name.
    case unlink
    /// The body is the name of a queue or group, and a message. Fails with `queueFull` if no queue has room for it.
    case send
    /// Takes the oldest message of the highest priority from a queue, and waits for one if necessary.
    ///
    /// The body is a handle, a slot (1 byte), a ticket (8 bytes), the size of the client's buffer (8 bytes) and a
    /// timeout. Concurrent requests on one handle use different slots, below `QueueLimits.receivers`. The ticket is any
    /// number that identifies the request to `undoReceive`. A client that never undoes requests can pass 0 for both.
    ///
    /// The reply is the send time, the sender ID (8 bytes; 0 unless the sender expects a reply) and the message. If the
    /// buffer is too small, the message stays queued, and the reply is `noSpace` with the required size (8 bytes).
    case receive
    /// Undoes a `receive` whose reply the client will not read. If the request has taken a message, the message returns
    /// to the front of the queue. This is possible until the slot is used again or the queue is closed. The body is the
    /// handle, slot and ticket.
    case undoReceive
    /// Ends all waiting `receive` requests with `interrupt`. The body is a handle. Fails with `notExist` if none waits.
    case cancel
    /// Sends a message and waits for a `reply`. The body is the size of the client's buffer (8 bytes), a timeout, and
    /// then the body of `send`. The reply is like that of `receive`, but an oversized reply is discarded.
    case sendReceive
    /// Answers a `sendReceive`. The body is the sender ID (8 bytes) and a message. Fails with `notExist` if the sender
    /// is no longer waiting, and with `noSpace` if its buffer is too small.
    case reply
    /// The body is a handle and the thresholds: four sizes for "capacity reached", then four for "capacity available"
    /// (8 bytes each).
    case setThresholds
    /// The body is a handle. The reply is the thresholds, as in `setThresholds`.
    case thresholds
    /// The body is an `SaMsgLimitIdT` (4 bytes). The reply is the limit (8 bytes).
    case limit
    /// The reply is the number of bytes that a message occupies in addition to its data and sender name (4 bytes).
    case metadataSize
    /// The body is a name and a ``QueueGroupPolicy`` (4 bytes).
    case createGroup
    /// The body is the group's name.
    case deleteGroup
    /// The body is the group's name and the queue's name.
    case insertMember
    /// The body is the group's name and the queue's name.
    case removeMember
    /// Reports a group's members, or starts tracking them, or both. The body is the group's name, the track flags
    /// (1 byte) and the number of members that the client's buffer holds (4 bytes; 0 if it has no buffer).
    ///
    /// With `SA_TRACK_CURRENT` and a buffer, the reply is a member list (see ``QueueCallback``), or `noSpace`
    /// with the number of members (4 bytes). Without a buffer, the list is sent as a callback.
    case track
    /// The body is the group's name.
    case stopTracking
}

/// The callbacks of the message service.
package enum QueueCallback: UInt16, Sendable {
    /// Messages have arrived. The body is the queue's handle and the number of new messages (4 bytes).
    case messagesReceived = 1
    /// The body is the group's name and a member list. That consists of the policy, the number of members and the
    /// number of entries (4 bytes each), and for each entry a queue's name and an `SaMsgQueueGroupChangesT` (1 byte).
    case groupChanged
    /// A tracked group was deleted. The body is like that of `groupChanged`, with an empty list.
    case groupDeleted
}

/// The values of `SaMsgQueueOpenFlagsT`.
package struct QueueOpenFlags: OptionSet, Sendable {
    package let rawValue: UInt32

    package init(rawValue: UInt32) { self.rawValue = rawValue }

    package static let create = QueueOpenFlags(rawValue: 1)
    package static let receiveCallback = QueueOpenFlags(rawValue: 2)
    /// Deletes the messages that are in the queue.
    package static let empty = QueueOpenFlags(rawValue: 4)
}

/// How a group distributes messages, with the values of `SaMsgQueueGroupPolicyT`. Full queues are always skipped.
package enum QueueGroupPolicy: UInt32, Sendable, CaseIterable {
    /// The members take turns.
    case roundRobin = 1
    /// The members that are open on the sender's node take turns. If there are none, all members do.
    case localRoundRobin
    /// Like `localRoundRobin`, but the queue with the most free space for the message's priority is chosen.
    case localBestQueue
    /// Every member gets a copy.
    case broadcast
}

/// The limits of the message service. Sizes are in bytes.
package enum QueueLimits {
    package static let messageSize = 1 << 20
    package static let priorityAreaSize = 8 << 20
    /// The limit for the sum of a queue's four priority areas.
    package static let queueSize = 16 << 20
    package static let messagesPerPriority = 32_768
    /// The memory for the messages of all queues, including sender names and `metadataSize`.
    package static let totalSize = 64 << 20
    /// An estimate of the memory that a message occupies in addition to its data and sender name.
    package static let metadataSize = 192
    package static let queues = 1024
    /// The number of `receive` requests that can wait on one queue.
    package static let receivers = 64
    package static let groups = 1024
    package static let membersPerGroup = 256
    /// The limit for the members of all groups together.
    package static let members = 16_384
    package static let trackersPerGroup = 64
    /// The number of `sendReceive` requests that can wait in the cluster.
    package static let calls = 16_384
    package static let callsPerSession = 1024
}
