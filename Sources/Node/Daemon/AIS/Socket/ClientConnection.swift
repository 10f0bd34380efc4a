internal import AISServices
internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import LocalIPC

/// The socket of one client, with its incomplete input and unsent output.
final class ClientConnection {
    /// How many bytes of output may be unsent before droppable callbacks are discarded.
    private static let dropThreshold = 4 << 20
    /// How many bytes are read beyond the current frame. All frames of one read are handled at once, so this limits how
    /// long a client that sends many small requests can keep the thread busy.
    private static let readAhead = 2 << 10

    let descriptor: Int32
    let session: SessionID
    let place: ConnectionQuota.Place
    /// The error to answer the first request with, if the client was not admitted.
    let refusal: AISError?
    var isReading = true
    /// What the event loop is watching the socket for; `nil` until it does.
    var watched: Readiness?
    var refusalTimer: TimerID?
    private var input: [UInt8] = []
    /// The frames since the last `flush`. They are sent with one system call.
    private var batch = ByteWriter()
    private var output = OutgoingBytes()
    private var isDropping = false

    init(_ descriptor: Int32, session: SessionID, place: ConnectionQuota.Place, refusal: AISError?) {
        self.descriptor = descriptor
        self.session = session
        self.place = place
        self.refusal = refusal
    }

    /// The number of bytes that are buffered in both directions.
    var bufferedBytes: Int { input.count + batch.bytes.count + output.size }

    var wanted: Readiness { [isReading ? .readable : [], output.isEmpty ? [] : .writable] }

    /// Reads once from the socket, and returns the frames that are now complete, or `nil` if the client has gone.
    ///
    /// - Throws: `DecodingFailure` if the client has sent something other than a frame.
    func receive(using buffer: inout [UInt8]) throws(DecodingFailure) -> [ClientFrame]? {
        let missing = (ClientFrame.size(ofFirstIn: input[...]) ?? input.count) - input.count
        let limit = min(missing + Self.readAhead, buffer.count)
        let count = buffer.withUnsafeMutableBytes { recv(descriptor, $0.baseAddress, limit, Int32(MSG_DONTWAIT)) }
        if count < 0, errno == EAGAIN || errno == EINTR { return [] }
        guard count > 0 else { return nil }
        input += buffer[..<count]
        var frames: [ClientFrame] = []
        var start = 0
        while let size = ClientFrame.size(ofFirstIn: input[start...]) {
            guard size <= ClientFrame.headerSize + (refusal == nil ? ClientFrame.bodyLimit : buffer.count) else {
                throw DecodingFailure(message: "a request of \(size) bytes is too large", offset: start)
            }
            if size > input.count - start { break }
            var reader = ByteReader(input[start..<start + size])
            frames.append(try ClientFrame(from: &reader))
            start += size
        }
        if start > 0 { input = Array(input[start...]) }
        return frames
    }

    /// Queues a frame for the next `flush`.
    func send(_ frame: ServerFrame) {
        guard frame.isDroppable else { return frame.write(to: &batch) }
        let wasDropping = isDropping
        isDropping = batch.bytes.count + output.size > Self.dropThreshold
        if !isDropping { frame.write(to: &batch) } else if !wasDropping { ServerFrame(.overflow).write(to: &batch) }
    }

    /// Sends as much as the socket accepts. If the client has gone, the output is discarded; its last requests can
    /// still be read.
    func flush() {
        output.append(batch.bytes)
        batch = ByteWriter()
        if !output.flush(to: descriptor) { output = OutgoingBytes() }
        if output.isEmpty { isDropping = false }
    }
}
