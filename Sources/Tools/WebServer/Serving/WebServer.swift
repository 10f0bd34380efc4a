internal import CLinux
internal import Glibc
internal import HTTPMessages
internal import NetworkAddresses
internal import Synchronization
package import TLSSessions

/// HTTPS for browsers. Each connection has a thread, and each step a limit: who is slow or hostile costs his own connection.
package final class WebServer: Sendable {
    private static let headLimit = 16 << 10
    private static let bodyLimit = 64 << 10

    private let certificate: ServerCertificate
    private let answer: @Sendable (WebRequest) -> WebAnswer
    /// A connection's id is a duplicate of its socket, closed only after it has left: so it can be shut down from another thread.
    private let slots = Mutex(ConnectionSlots())

    package init(certificate: ServerCertificate, answer: @escaping @Sendable (WebRequest) -> WebAnswer) {
        self.certificate = certificate
        self.answer = answer
    }

    /// Serves whoever connects to a listening socket, for ever.
    package func run(listener: Int32) {
        // A write to a connection that lost its slot must fail, and not end the process.
        signal(SIGPIPE, SIG_IGN)
        while true {
            var entry = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
            guard poll(&entry, 1, -1) > 0 else { continue }
            let visitor = lockstep_accept(listener)
            guard visitor >= 0 else {
                // Without descriptors nobody can be let in; some are given back soon.
                if errno == EMFILE || errno == ENFILE { _ = poll(nil, 0, 100) }
                continue
            }
            let address = HostAddress.other(of: visitor)?.text ?? ""
            guard let slot = enter(visitor, from: address) else {
                close(visitor)
                continue
            }
            let hasStarted = startThread("web visitor") { [self] in
                serve(visitor, address, slot: slot)
                leave(slot)
            }
            if !hasStarted {
                close(visitor)
                leave(slot)
            }
        }
    }

    /// - Returns: the id of the connection's slot; `nil` when there is none for it.
    private func enter(_ descriptor: Int32, from address: String) -> Int32? {
        let id = fcntl(descriptor, F_DUPFD_CLOEXEC, 3)
        guard id >= 0 else { return nil }
        return slots.withLock { slots in
            switch slots.enter(id, from: address) {
            case .admitted: break
            case .replacing(let other): shutdown(other, Int32(SHUT_RDWR))
            case .refused:
                close(id)
                return nil
            }
            return id
        }
    }

    private func leave(_ id: Int32) {
        slots.withLock { $0.leave(id) }
        close(id)
    }

    private func serve(_ descriptor: Int32, _ address: String, slot: Int32) {
        guard speaksTLS(descriptor) else {
            showTheWay(descriptor)
            close(descriptor)
            return
        }
        guard
            let session = try? PatientSession(
                descriptor,
                { () throws(SecurityFailure) in try SecureSession(descriptor: descriptor, certificate: certificate) }),
            (try? session.shakeHands(within: .seconds(10))) != nil
        else { return }
        var reader = HTTPReader<RequestLine>(headLimit: Self.headLimit, bodyLimit: Self.bodyLimit)
        // What a browser keeps open without a word is closed after a while; it opens another when it needs one.
        while let request = next(&reader, session, address) {
            let keepsAlive = !request.head.start.isOldVersion && !request.head.lists("close", in: "connection")
            let answer = answer(request)
            if answer.isAuthenticated { slots.withLock { $0.authenticate(slot) } }
            guard send(answer, to: request, keepsAlive: keepsAlive, session) else { return }
        }
    }

    /// Whether what comes first is a record of TLS, which begins with 22.
    private func speaksTLS(_ descriptor: Int32) -> Bool {
        var entry = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        var first: UInt8 = 0
        return poll(&entry, 1, 10_000) > 0 && recv(descriptor, &first, 1, Int32(MSG_PEEK)) == 1 && first == 22
    }

    /// Sends who has typed `http://` to the page.
    private func showTheWay(_ descriptor: Int32) {
        var reader = HTTPReader<RequestLine>(headLimit: Self.headLimit, bodyLimit: 0)
        var bytes = [UInt8](repeating: 0, count: Self.headLimit)
        let count = recv(descriptor, &bytes, bytes.count, 0)
        guard count > 0 else { return }
        reader.append(bytes[..<count])
        guard case .head(let head)? = try? reader.next(), let host = head.values("host").first else { return }
        var answer = WebAnswer(status: 301, type: "text/plain", body: Array("This page speaks HTTPS.\n".utf8))
        answer.fields.append(("Location", "https://\(host)\(head.start.target)"))
        let text = answer.head(keepsAlive: false) + answer.body
        _ = Glibc.send(descriptor, text, text.count, Int32(MSG_NOSIGNAL))
    }

    private func next(
        _ reader: inout HTTPReader<RequestLine>, _ session: PatientSession, _ address: String
    ) -> WebRequest? {
        var head: HTTPHead<RequestLine>?
        var body: [UInt8] = []
        let end = ContinuousClock.now + .seconds(30)
        do {
            while true {
                switch try reader.next() {
                case .head(let new): head = new
                case .body(let bytes): body += bytes
                case .end: return head.map { WebRequest(head: $0, body: body, origin: address) }
                case nil: reader.append(try session.receive(within: ContinuousClock.now.duration(to: end)))
                }
            }
        } catch let failure as HTTPFailure {
            let answer = WebAnswer.failure(failure.status, failure.description)
            try? session.send(answer.head(keepsAlive: false) + answer.body, within: .seconds(5))
        } catch {}
        return nil
    }

    /// - Returns: whether another request may follow.
    private func send(
        _ answer: WebAnswer, to request: WebRequest, keepsAlive: Bool, _ session: PatientSession
    ) -> Bool {
        let head = answer.head(keepsAlive: keepsAlive)
        guard request.head.start.method != "HEAD" else {
            return (try? session.send(head, within: .seconds(10))) != nil && keepsAlive
        }
        guard (try? session.send(head + answer.body, within: .seconds(30))) != nil else { return false }
        guard let stream = answer.stream else { return keepsAlive }
        stream(WebStream(session, isAllowed: answer.isStreamAllowed))
        return false
    }
}

/// Runs something on a thread of its own, which nobody waits for.
///
/// - Returns: whether there is one.
private func startThread(_ name: String, _ body: @escaping @Sendable () -> Void) -> Bool {
    final class Work {
        let name: String
        let body: @Sendable () -> Void
        init(_ name: String, _ body: @escaping @Sendable () -> Void) { (self.name, self.body) = (name, body) }
    }
    let work = Unmanaged.passRetained(Work(name, body))
    var thread = pthread_t()
    let code = pthread_create(
        &thread, nil,
        { argument in
            guard let argument else { return nil }
            let work = Unmanaged<Work>.fromOpaque(argument).takeRetainedValue()
            lockstep_name_thread(work.name)
            work.body()
            return nil
        }, work.toOpaque())
    guard code == 0 else {
        work.release()
        return false
    }
    pthread_detach(thread)
    return true
}
