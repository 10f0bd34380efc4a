/// The prefix of every message on the ring. It names the stream that the message belongs to, so that several streams
/// can share one ring. Corosync calls a stream a Totem group.
///
/// The prefix consists of the number of names, the length of each name, and the names. Corosync uses the name `a` for
/// service messages and `sync` for synchronization messages.
/// - Source: `totempg_groups_mcast_joined` of totempg.c.
enum GroupEnvelope {
    enum Stream: Equatable {
        case services
        case synchronization
        /// A stream that this node does not use.
        case other

        fileprivate var name: [UInt8] {
            switch self {
            case .services: servicesName
            case .synchronization: synchronizationName
            case .other: []
            }
        }
    }

    private static let servicesName = Array("a".utf8)
    private static let synchronizationName = Array("sync".utf8)
    /// The encoded prefix of a service message: a name count of 1, a name length of 1, and the name `a`. Almost every
    /// message on the ring starts with these bytes.
    private static let servicesPrefix: [UInt8] = [1, 0, 1, 0, UInt8(ascii: "a")]

    /// The maximum number of stream names in one envelope. No known sender uses more.
    private static let nameLimit: UInt16 = 8

    /// Returns a writer that already contains the message prefix for `stream`. The caller appends a payload of about
    /// `payloadCount` bytes.
    static func begin(_ stream: Stream, payloadCount: Int) -> WireWriter {
        let name = stream.name
        var writer = WireWriter(capacity: 4 + name.count + payloadCount)
        writer.uint16(1)
        writer.uint16(UInt16(clamping: name.count))
        writer.append(name)
        return writer
    }

    /// A received message, split into the stream that its prefix names and the payload after that prefix.
    struct Opened {
        var stream: Stream
        /// Whether the sender uses the opposite byte order. This is detected from the message's first field, the number
        /// of stream names, which is implausibly large if read in the wrong order.
        var isSwapped: Bool
        var payload: ArraySlice<UInt8>
    }

    /// Splits a message into its stream and its payload.
    static func open(_ message: ArraySlice<UInt8>) throws(MessageFailure) -> Opened {
        if message.starts(with: servicesPrefix) {
            return Opened(stream: .services, isSwapped: false, payload: message.dropFirst(servicesPrefix.count))
        }
        var probe = WireReader(message, isSwapped: false)
        let isSwapped = try probe.uint16() > nameLimit
        var reader = WireReader(message, isSwapped: isSwapped)
        let nameCount = try reader.uint16()
        guard nameCount <= nameLimit else {
            throw .limitExceeded(field: "name count", value: UInt64(nameCount), limit: UInt64(nameLimit))
        }
        var lengths: [Int] = []
        for _ in 0..<nameCount { lengths.append(Int(try reader.uint16())) }
        var stream = Stream.other
        for length in lengths {
            let name = try reader.take(length)
            if name.elementsEqual(Stream.services.name) { stream = .services }
            if name.elementsEqual(Stream.synchronization.name) { stream = .synchronization }
        }
        return Opened(stream: stream, isSwapped: isSwapped, payload: reader.rest)
    }
}
