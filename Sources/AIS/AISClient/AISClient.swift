package import AISServices
package import Basics
internal import DequeModule
internal import Glibc
package import JSONText
internal import Linux
internal import LocalIPC

/// A blocking client for the daemon's AIS socket. It is one session, which ends when the client is deallocated.
package final class AISClient {
    /// The socket, for poll(2). Frames may already be buffered, so call `nextFrame(timeout: .zero)` until it returns
    /// `nil` before waiting for the socket to become readable.
    package let descriptor: Int32
    private var input: [UInt8] = []
    /// Frames that arrived while `call` was waiting for its reply.
    private var backlog = Deque<ServerFrame>()
    private var lastID: UInt64 = 0

    /// Takes ownership of a connected socket. `hello` must be the first request.
    package init(adopting descriptor: Int32) { self.descriptor = descriptor }

    /// Connects to the daemon and starts a session.
    ///
    /// - Parameter path: `NodeDirectory.aisSocket`.
    package convenience init(
        path: String, handlesRevocation: Bool = false, timeout: Duration? = .seconds(30)
    ) throws(AISClientFailure) {
        self.init(adopting: try Self.connect(to: path))
        try hello(handlesRevocation: handlesRevocation, timeout: timeout)
    }

    deinit { close(descriptor) }

    /// Starts the session, and returns the local node.
    @discardableResult
    package func hello(
        handlesRevocation: Bool, timeout: Duration?
    ) throws(AISClientFailure) -> (id: NodeID, name: String) {
        let body = Self.helloBody(handlesRevocation: handlesRevocation)
        var reader = ByteReader(try call(.session, SessionOperation.hello.rawValue, body, timeout: timeout)[...])
        do {
            let node = (NodeID(try reader.read()), try reader.readText())
            // If this fails, the session simply ends with the connection.
            _ = UnixSocketAddress.abstract(try reader.readText()).bind(descriptor)
            return node
        } catch {
            throw .malformedReply(error.description)
        }
    }

    /// Returns the body of a `SessionOperation.hello` request.
    package static func helloBody(handlesRevocation: Bool) -> [UInt8] {
        ByteWriter.bytes { writer in
            writer.write(SessionOperation.clientProtocolVersion)
            writer.write(handlesRevocation)
        }
    }

    /// Returns this node's description of a service, or of the services as a whole for `.session`.
    package func report(_ service: ServiceKind, timeout: Duration? = .seconds(30)) throws(AISClientFailure) -> JSON {
        try JSON(report: try call(.session, SessionOperation.report.rawValue, [service.rawValue], timeout: timeout))
    }

    /// Sends a request and returns the body of its reply. Other frames are kept for `nextFrame`.
    ///
    /// - Parameter timeout: `nil` waits forever.
    @discardableResult
    package func call(
        _ service: ServiceKind, _ operation: UInt16, _ body: [UInt8] = [], waitsForService: Bool = false,
        timeout: Duration? = nil
    ) throws(AISClientFailure) -> [UInt8] {
        let deadline = timeout.map { ContinuousClock.now + $0 }
        let id = try send(service, operation, body, waitsForService: waitsForService)
        while let frame = try receive(until: deadline) {
            guard frame.kind == .reply, frame.id == id else {
                backlog.append(frame)
                continue
            }
            if let failure = AISClientFailure(frame) { throw failure }
            return frame.body
        }
        throw .timedOut
    }

    /// Sends a request without waiting, and returns the ID of the reply that `nextFrame` will return.
    @discardableResult
    package func send(
        _ service: ServiceKind, _ operation: UInt16, _ body: [UInt8] = [], waitsForService: Bool = false
    ) throws(AISClientFailure) -> UInt64 {
        guard body.count <= ClientFrame.bodyLimit else { throw .refused(.tooBig) }
        lastID += 1
        let frame = ClientFrame(
            id: lastID, service: service, operation: operation, waitsForService: waitsForService, body: body)
        var rest = ByteWriter.bytes(frame.write)[...]
        while !rest.isEmpty {
            let count = rest.withUnsafeBytes { Glibc.send(descriptor, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
            if count >= 0 {
                rest = rest.dropFirst(count)
            } else if errno == EAGAIN {
                _ = wait(for: POLLOUT, until: nil)
            } else if errno != EINTR {
                // The daemon may have sent a refusal before it closed the connection. Reading reports either.
                break
            }
        }
        return lastID
    }

    /// Returns the next frame that `call` has not consumed, or `nil` if none arrives in time.
    ///
    /// - Parameter timeout: `nil` waits forever.
    package func nextFrame(timeout: Duration? = nil) throws(AISClientFailure) -> ServerFrame? {
        if let frame = backlog.popFirst() { return frame }
        return try receive(until: timeout.map { ContinuousClock.now + $0 })
    }

    private func receive(until deadline: ContinuousClock.Instant?) throws(AISClientFailure) -> ServerFrame? {
        while true {
            if let frame = try ServerFrame.takeFirst(from: &input) { return frame }
            guard wait(for: POLLIN, until: deadline) else { return nil }
            // Reading no further than this frame leaves the socket usable by another process that shares it.
            let missing = (ClientFrame.size(ofFirstIn: input[...]) ?? ClientFrame.headerSize) - input.count
            var buffer = [UInt8](repeating: 0, count: min(missing, 256 << 10))
            let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
            if count == 0 || count < 0 && errno != EAGAIN && errno != EINTR { throw .disconnected }
            input += buffer.prefix(max(count, 0))
        }
    }

    /// Waits until the socket is ready. Returns `false` if the deadline passes first.
    private func wait(for event: Int32, until deadline: ContinuousClock.Instant?) -> Bool {
        while true {
            let remaining = deadline.map { max($0 - .now, .zero) }
            let milliseconds = remaining.map { Int32(clamping: ($0 + .microseconds(999)).milliseconds) }
            var request = pollfd(fd: descriptor, events: Int16(event), revents: 0)
            if poll(&request, 1, milliseconds ?? -1) > 0 { return true }
            if remaining == .zero { return false }
        }
    }

    /// Returns a close-on-exec socket that is connected to `path`.
    package static func connect(to path: String) throws(AISClientFailure) -> Int32 {
        let operation = "cannot connect to \(path)"
        guard var address = UnixSocketAddress.file(path).address else {
            throw .cannotConnect(SystemCallFailure(operation, code: ENAMETOOLONG))
        }
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0)
        guard descriptor >= 0 else { throw .cannotConnect(.latest(operation)) }
        let size = socklen_t(MemoryLayout<sockaddr_un>.size)
        let isConnected = withUnsafePointer(to: &address) {
            $0.withMemoryRebound(to: sockaddr.self, capacity: 1) { Glibc.connect(descriptor, $0, size) == 0 }
        }
        if isConnected { return descriptor }
        let failure = SystemCallFailure.latest(operation)
        close(descriptor)
        throw .cannotConnect(failure)
    }
}

extension ServerFrame {
    /// Removes and returns the frame at the start of `bytes`, or returns `nil` if it is incomplete.
    package static func takeFirst(from bytes: inout [UInt8]) throws(AISClientFailure) -> ServerFrame? {
        guard let size = ClientFrame.size(ofFirstIn: bytes[...]), bytes.count >= size else { return nil }
        var reader = ByteReader(bytes[..<size])
        defer { bytes = Array(bytes[size...]) }
        do { return try ServerFrame(from: &reader) } catch { throw .malformedReply(error.description) }
    }

    /// The failure that this frame reports. A revocation counts as `AISClientFailure.unavailable`.
    package var failure: AISClientFailure? {
        switch kind {
        case .reply: AISClientFailure(self)
        case .revocation: .unavailable(reason ?? "the session was revoked")
        case .callback, .overflow: nil
        }
    }

    /// The explanation in a revocation or in a `tryAgain` reply, if there is one.
    package var reason: String? {
        var reader = ByteReader(body[...])
        return try? reader.readText()
    }
}

extension JSON {
    /// Decodes the reply to `SessionOperation.report`.
    package init(report body: [UInt8]) throws(AISClientFailure) {
        let text = try decodeBytes(body)
        do { try self.init(parsing: text) } catch { throw .malformedReply(error.description) }
    }
}

/// Decodes the body of a frame.
package func decode<Value>(
    _ body: [UInt8], _ read: (inout ByteReader) throws(DecodingFailure) -> Value
) throws(AISClientFailure) -> Value {
    var reader = ByteReader(body[...])
    do { return try read(&reader) } catch { throw .malformedReply(error.description) }
}

/// Decodes a body that is one byte string.
package func decodeBytes(_ body: [UInt8]) throws(AISClientFailure) -> [UInt8] {
    try decode(body) { reader throws(DecodingFailure) in try reader.readBytes() }
}
