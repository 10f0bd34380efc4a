/// The frames that are waiting for the token. Only one of the two lanes sends at a time.
struct SendQueues: Sendable {
    /// True from the installation of a ring until the upper layers have synchronised. Application frames wait meanwhile.
    var isSynchronising = true
    private var application = RestartableQueue()
    private var synchronisation = RestartableQueue()

    /// The number of frames in the lane that may send.
    var count: Int { isSynchronising ? synchronisation.count : application.count }
    var applicationByteCount: Int { application.byteCount }

    mutating func append(_ frame: consuming [UInt8], to lane: PackedRing.Lane) {
        switch lane {
        case .application: application.append(frame)
        case .synchronisation: synchronisation.append(frame)
        }
    }

    /// Removes the oldest frame of the lane that may send, and returns it after `number` has completed its header.
    mutating func popFirst(_ number: (inout [UInt8]) -> Void) -> [UInt8]? {
        isSynchronising ? synchronisation.popFirst(number) : application.popFirst(number)
    }

    /// Queues each partly sent message again from its beginning (see `RestartableQueue`).
    mutating func restartFragmentedMessages(prefix: [UInt8]) {
        synchronisation.restartFragmentedMessage(prefix: prefix)
        application.restartFragmentedMessage(prefix: prefix)
    }
}
