internal import BZip2
internal import RemoteExecution
internal import TLSSessions
internal import XMLTree

/// The messages of an open line: what waits to be sent, and what has come so far.
struct LineTraffic {
    /// Bytes that may wait for a daemon that does not read.
    private static let limit = 64 << 20

    private var reader = RemoteFrameReader()
    /// Records in their order; those before `sent` are on their way.
    private var waiting: [[UInt8]] = []
    private var sent = 0
    private var size = 0
    private var messages: UInt64 = 0

    mutating func add(_ message: XMLElement) throws(LineFailure) {
        messages += 1
        var text: [UInt8] = []
        message.write(to: &text, indentation: nil)
        waiting += RemoteFrame.records(of: text, number: messages)
        size += text.count
        guard size <= Self.limit else { throw LineFailure("the daemon there does not read any more") }
    }

    /// Sends what waits; tells for what the socket must be ready before there is more to do.
    mutating func flush(_ session: SecureSession) throws(LineFailure) -> SecureSession.Step {
        while sent < waiting.count {
            switch waiting[sent].withUnsafeBytes({ session.send($0) }) {
            case .done: sent += 1
            case .waits(let readiness): return .waits(readiness)
            case .failed(let reason): throw LineFailure(reason)
            }
        }
        waiting = []
        (sent, size) = (0, 0)
        return .done
    }

    mutating func append(received bytes: ArraySlice<UInt8>) { reader.append(bytes) }

    /// The next message, if it has arrived completely. One at a time, because a few bytes can decompress into many megabytes.
    mutating func nextReceived() throws(LineFailure) -> XMLElement? {
        do {
            guard let payload = try reader.next() else { return nil }
            let text = try payload.uncompressedLength.map { try decompressBZip2(payload.bytes, limit: $0) }
            return try XMLElement(parsingUntrusted: text ?? payload.bytes)
        } catch { throw LineFailure("the remote node sent a message that cannot be read: \(error)") }
    }
}
