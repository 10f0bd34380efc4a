internal import AISClient
internal import AISServices
internal import APIMessages
internal import Basics
internal import CLinux
internal import Glibc
internal import Linux
internal import LocalIPC
package import LocalServers

extension APIExtension {
    /// Serves /v1/ais.
    ///
    /// Each request becomes an ordinary client of the AIS services, with the credentials of the HTTP client. It therefore
    /// has the same rights and limits as a client of the AIS socket.
    ///
    /// - Parameter connect: Hands one end of a socket pair over to the AIS services, without blocking.
    package static func ais(connect: @escaping @Sendable (_ descriptor: Int32, PeerCredentials) -> Void) -> APIExtension
    {
        APIExtension(path: "/v1/ais") { request, send throws(RouteFailure) in
            guard request.body.count + request.target.utf8.count < ClientFrame.bodyLimit else {
                throw RouteFailure(413, "invalid", "a request must be smaller than \(ClientFrame.bodyLimit >> 20) MiB")
            }
            let route = try AISRoute(method: request.method, target: request.target, body: request.body)
            var ends: [Int32] = [-1, -1]
            guard lockstep_socket_pair(&ends) == 0 else {
                throw RouteFailure(503, "unavailable", SystemCallFailure.latest("socketpair").description)
            }
            connect(ends[0], request.peer)
            let exchange = Exchange(Conversation(route), descriptor: ends[1], loop: request.loop, send: send)
            request.loop.schedule(after: .zero, exchange.begin)
            return exchange.close
        }
    }
}

/// Performs the I/O of a ``Conversation``. Its session ends when the response is complete or the HTTP client disconnects.
private final class Exchange {
    private var conversation: Conversation
    private let descriptor: Int32
    private let loop: EventLoop
    /// Sends output to the HTTP client; `nil` once the exchange is closed.
    private var send: ((APIExtension.Output) -> Void)?
    private var input: [UInt8] = []
    private var outgoing = OutgoingBytes()
    private var timer: TimerID?

    init(
        _ conversation: Conversation, descriptor: Int32, loop: EventLoop, send: @escaping (APIExtension.Output) -> Void
    ) {
        self.conversation = conversation
        self.descriptor = descriptor
        self.loop = loop
        self.send = send
    }

    func begin() {
        perform(conversation.begin())
        flush()
    }

    func close() {
        guard send.take() != nil else { return }
        timer.take().map(loop.cancel)
        loop.unwatch(descriptor)
        Glibc.close(descriptor)
    }

    private func perform(_ effects: [Conversation.Effect]) {
        for effect in effects {
            guard let send else { return }
            switch effect {
            case .request(let frame): outgoing.append(ByteWriter.bytes(frame.write))
            case .output(let output):
                if case .line = output {} else { close() }
                send(output)
            case .setTimeout(let delay):
                timer.take().map(loop.cancel)
                timer = delay.map { loop.schedule(after: $0) { [self] in perform(conversation.timedOut()) } }
            }
        }
    }

    private func flush() {
        guard send != nil else { return }
        // If the services have closed the socket, reading reports why.
        if !outgoing.flush(to: descriptor) { outgoing = OutgoingBytes() }
        do {
            try loop.watch(descriptor, for: outgoing.isEmpty ? .readable : [.readable, .writable]) { [self] readiness in
                if readiness.canRead { receive() }
                flush()
            }
        } catch { perform(conversation.failed(.cannotConnect(error))) }
    }

    private func receive() {
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        let count = recv(descriptor, &buffer, buffer.count, Int32(MSG_DONTWAIT))
        do throws(AISClientFailure) {
            if count == 0 || count < 0 && errno != EAGAIN && errno != EINTR { throw .disconnected }
            input += buffer.prefix(max(count, 0))
            while send != nil, let frame = try ServerFrame.takeFirst(from: &input) {
                perform(conversation.receive(frame))
            }
        } catch { perform(conversation.failed(error)) }
    }
}
