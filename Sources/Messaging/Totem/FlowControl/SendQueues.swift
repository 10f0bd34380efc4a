/// The frames that are waiting for the token, in two queues ("lanes"): one for application messages and one for
/// synchronisation messages. Only one lane sends at a time.
struct SendQueues: Sendable {
    /// Whether the synchronisation lane is the one that may send. It is true from the installation of a ring until the
    /// upper layers have synchronised; application frames wait meanwhile.
    var isSynchronising = true
    private var application = RestartableQueue()
    private var synchronisation = RestartableQueue()

    /// The number of frames in the queue that may currently send.
    var count: Int { isSynchronising ? synchronisation.count : application.count }
    var applicationByteCount: Int { application.byteCount }

    mutating func append(_ frame: consuming [UInt8], to lane: PackedRing.Lane) {
        switch lane {
        case .application: application.append(frame)
        case .synchronisation: synchronisation.append(frame)
        }
    }

    /// Removes and returns the oldest frame that may be sent. The `number` closure first writes the sequence number
    /// into its header.
    mutating func popFirst(_ number: (inout [UInt8]) -> Void) -> [UInt8]? {
        isSynchronising ? synchronisation.popFirst(number) : application.popFirst(number)
    }

    /// Queues each partly sent message again from its beginning (see `RestartableQueue`).
    mutating func restartFragmentedMessages(prefix: [UInt8]) {
        synchronisation.restartFragmentedMessage(prefix: prefix)
        application.restartFragmentedMessage(prefix: prefix)
    }
}
