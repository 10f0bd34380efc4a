internal import Basics
internal import Messaging

/// The zero-copy buffers of one CPG connection: files that both the client and the daemon map, as in cpg_zcb_alloc(3).
///
/// The daemon writes an ID (the "ticket") into each buffer. The client reads it from there and sends it back wherever
/// libcpg expects the buffer's address.
struct SharedBuffers {
    private(set) var tickets: [UInt64] = []

    /// The maximum number of zero-copy buffers per CPG connection.
    static let limit = 64
    /// The maximum buffer size in bytes, which fits the largest message and its headers.
    static let sizeLimit: UInt64 = 4 << 20

    mutating func add(_ ticket: UInt64) { tickets.append(ticket) }
    mutating func remove(_ ticket: UInt64) { tickets.removeAll { $0 == ticket } }
}

/// The result of mapping or reading a shared buffer.
package enum SharedBufferOutcome: Sendable, Equatable {
    /// The buffer has been mapped, and this ticket (its ID) has been written into it.
    case shared(UInt64)
    /// The cpg_mcast_joined(3) request that the client wrote into the buffer.
    case content([UInt8])
    case failed
}

extension CPGService {
    mutating func shareBuffer(
        _ path: [UInt8], _ size: UInt64, _ client: LocalClient, _ effects: inout [ServiceEffect]
    ) -> [UInt8] {
        guard let count = handles[client.id]?.buffers.tickets.count, count < SharedBuffers.limit,
            size <= SharedBuffers.sizeLimit
        else { return ResponseHeader.failure(.noResources) }
        lastIteration += 1
        effects.append(.shareBuffer(lastIteration, path: path, size: size, with: client.id))
        return []
    }

    mutating func multicastBuffer(_ ticket: UInt64, _ client: ClientID, _ effects: inout [ServiceEffect]) -> [UInt8] {
        guard handles[client]?.buffers.tickets.contains(ticket) == true else {
            return ResponseHeader.status(CPGResponse.bufferSent, .badHandle)
        }
        effects.append(.readBuffer(ticket, of: client))
        return []
    }

    mutating func bufferRead(
        _ outcome: SharedBufferOutcome, _ client: ClientID, _ effects: inout [ServiceEffect]
    ) {
        guard let handle = handles[client] else { return }
        switch outcome {
        case .failed: effects.append(.respond(ResponseHeader.failure(.library), to: client))
        case .shared(let ticket):
            handles[client]?.buffers.add(ticket)
            effects.append(.respond(ResponseHeader.failure(.ok), to: client))
        case .content(let bytes):
            var error = ServiceError.notExist
            if let group = handle.group, handle.state == .joined || handle.state == .joining {
                if let payload = CPGRequest.payload(ofMulticast: bytes[...]) {
                    let message = ByteStrings(bytes[payload])
                    effects.append(
                        .messaging(.groupRequested(.multicast(group, processID: handle.processID, message))))
                    error = .ok
                } else {
                    error = .invalidParameter
                }
            }
            effects.append(.respond(ResponseHeader.status(CPGResponse.bufferSent, error), to: client))
        }
    }
}
