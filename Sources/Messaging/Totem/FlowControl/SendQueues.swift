/// The frames that this node will send when it gets the Totem token. There are two queues, called lanes: one for
/// application messages, and one for the messages that synchronize the services after a membership change. Only one
/// lane sends at a time.
struct SendQueues: Sendable {
    /// Whether the services are still synchronizing after a membership change. While this is true, only frames with
    /// synchronization messages are sent, and application frames wait. It becomes true whenever a new ring is
    /// installed.
    var isSynchronizing = true
    private var application = RestartableQueue()
    private var synchronization = RestartableQueue()

    /// The number of frames in the queue that may currently send.
    var count: Int { isSynchronizing ? synchronization.count : application.count }
    var applicationByteCount: Int { application.byteCount }
    /// The frame that will be sent next.
    var first: [UInt8]? { isSynchronizing ? synchronization.first : application.first }

    mutating func append(_ frame: consuming [UInt8], to lane: PackedRing.Lane) {
        switch lane {
        case .application: application.append(frame)
        case .synchronization: synchronization.append(frame)
        }
    }

    /// Removes and returns the oldest frame of the queue that may currently send. Before the frame is returned, the
    /// `number` closure is called to write the sequence number into its header.
    mutating func popFirst(_ number: (inout [UInt8]) -> Void) -> [UInt8]? {
        isSynchronizing ? synchronization.popFirst(number) : application.popFirst(number)
    }

    /// Arranges for each fragmented message that was only partly sent to be sent again from its beginning (see
    /// `RestartableQueue`). `prefix` is the Totem message header to use for any extra frame that this needs.
    mutating func restartFragmentedMessages(prefix: [UInt8]) {
        synchronization.restartFragmentedMessage(prefix: prefix)
        application.restartFragmentedMessage(prefix: prefix)
    }
}
