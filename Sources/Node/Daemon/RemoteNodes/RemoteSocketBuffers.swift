internal import BZip2
internal import Executor
internal import TLSSessions
internal import XMLTree

/// The send and receive buffers of an open connection.
struct RemoteSocketBuffers {
    /// The maximum number of bytes queued for a daemon that is not reading.
    private static let limit = 64 << 20

    private var reader = RemoteFrameReader()
    /// The queued TLS records, in order. Those before index `sent` have been sent.
    private var waiting: [[UInt8]] = []
    private var sent = 0
    private var size = 0
    private var messages: UInt64 = 0

    mutating func add(_ message: XMLElement) throws(RemoteSocketError) {
        messages += 1
        var text: [UInt8] = []
        message.write(to: &text, indentation: nil)
        waiting += RemoteFrame.records(of: text, number: messages)
        size += text.count
        guard size <= Self.limit else {
            throw RemoteSocketError("the remote daemon has stopped reading from the connection")
        }
    }

    /// Sends the queued TLS records. Returns `.done`, or `.waits` with the event to wait for if the socket would block.
    mutating func flush(_ session: TLSSession) throws(RemoteSocketError) -> TLSSession.Step {
        while sent < waiting.count {
            switch waiting[sent].withUnsafeBytes({ session.send($0) }) {
            case .done: sent += 1
            case .waits(let readiness): return .waits(readiness)
            case .failed(let reason): throw RemoteSocketError(reason)
            }
        }
        waiting = []
        (sent, size) = (0, 0)
        return .done
    }

    mutating func append(received bytes: ArraySlice<UInt8>) { reader.append(bytes) }

    /// Returns the next complete message, if any. Messages are parsed one at a time, because a few bytes can decompress
    /// into many megabytes.
    mutating func nextReceived() throws(RemoteSocketError) -> XMLElement? {
        do {
            guard let payload = try reader.next() else { return nil }
            let text = try payload.uncompressedLength.map { try decompressBZip2(payload.bytes, limit: $0) }
            return try XMLElement(parsingUntrusted: text ?? payload.bytes)
        } catch { throw RemoteSocketError("the remote node sent an invalid message: \(error)") }
    }
}
