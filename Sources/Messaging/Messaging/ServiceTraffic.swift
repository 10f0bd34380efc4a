/// The number of messages that each Corosync service has sent and received, by message type (which Corosync calls the
/// function).
///
/// - Source: `runtime.services.NAME.FUNCTION.tx` and `.rx` of cmap_keys(8).
package struct ServiceTraffic: Sendable, Equatable {
    package struct Count: Sendable, Equatable {
        package var sent: UInt64 = 0
        package var received: UInt64 = 0
    }

    /// An upper bound on the number of message types in one service.
    package static let functionLimit = 8
    private static let serviceLimit = 8

    /// The counters, at index service ID × `functionLimit` + message type.
    private var counts = Array(repeating: Count(), count: serviceLimit * functionLimit)

    package init() {}

    package subscript(service: UInt16, function: Int) -> Count {
        let index = Int(service) * Self.functionLimit + function
        return counts.indices.contains(index) && function < Self.functionLimit ? counts[index] : Count()
    }

    /// Counts `count` sent messages of one type. `head` is the start of one of them, from which the service and message
    /// type are read.
    mutating func sent(_ count: Int, like head: ArraySlice<UInt8>) {
        if let index = Self.index(head) { counts[index].sent &+= UInt64(count) }
    }

    /// Counts `count` received messages of one type. The service and message type are read from `message`, which is one
    /// of them.
    mutating func received(_ count: Int, like message: ArraySlice<UInt8>) {
        if let index = Self.index(message) { counts[index].received &+= UInt64(count) }
    }

    /// Returns the index in `counts` for an encoded message, or `nil` if it is not a known service message. The message
    /// type and service ID are read from the bytes after the 5-byte `GroupEnvelope` prefix.
    private static func index(_ message: ArraySlice<UInt8>) -> Int? {
        let start = message.startIndex + 5
        guard message.count >= 9, message[start - 1] == UInt8(ascii: "a"), message[start - 3] == 1 else { return nil }
        let (function, service) = (Int(message[start]), Int(message[start + 2]))
        guard function < functionLimit, service < serviceLimit, message[start + 1] == 0, message[start + 3] == 0 else {
            return nil
        }
        return service * functionLimit + function
    }
}
