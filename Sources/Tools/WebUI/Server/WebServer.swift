internal import CLinux
internal import CMicroHTTPD
internal import Glibc
internal import Linux
package import TLSSessions

/// The HTTPS server of the web UI.
///
/// libmicrohttpd implements HTTP and TLS. This type accepts the connections itself, to add what the library lacks: it evicts idle
/// clients when all slots are in use, enforces deadlines that a trickle of bytes cannot extend, and redirects plain HTTP on the same port.
package struct WebServer {
    /// The time that a new client has to send its first byte.
    private static let firstByteTimeout = Duration.seconds(10)
    /// The first byte of a TLS handshake record.
    private static let handshakeRecord: UInt8 = 22

    private let connections = OpenConnections()
    private let https: HTTPDaemon
    private let http: HTTPDaemon

    /// Loads libmicrohttpd and starts its threads.
    ///
    /// - Parameter answer: called on the thread of the connection. It may block.
    package init(
        certificate: ServerCertificate, renewals: CredentialStore,
        answer: @escaping @Sendable (WebRequest) -> WebResponse
    ) throws(WebServerError) {
        try Self.loadLibrary()
        // A write to an evicted connection must fail instead of killing the process.
        signal(SIGPIPE, SIG_IGN)
        https = try HTTPDaemon(
            certificate: certificate, RequestHandler(connections, renewals: renewals, answer: answer))
        http = try HTTPDaemon(certificate: nil, RequestHandler(connections, answer: Self.redirect))
    }

    /// Loads libmicrohttpd, or throws an error that names the package to install.
    package static func loadLibrary() throws(WebServerError) {
        guard let reason = lockstep_load_microhttpd() else { return }
        throw WebServerError(
            description: "the web UI requires GNU libmicrohttpd (package libmicrohttpd12): \(String(cString: reason))")
    }

    /// Accepts connections on a listening socket until the process exits.
    package func run(listener: Int32) -> Never {
        // Clients that have not sent anything yet, so their protocol is unknown.
        var silent: [Int32] = []
        while true {
            let hasConnections = connections.closeOverdue()
            var entries = ([listener] + silent).map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
            guard poll(&entries, nfds_t(entries.count), hasConnections ? 1000 : -1) > 0 else { continue }
            silent = []
            for entry in entries.dropFirst() {
                if entry.revents == 0 { silent.append(entry.fd) } else { handOver(entry.fd) }
            }
            if entries[0].revents != 0, let client = accept(from: listener) { silent.append(client) }
        }
    }

    private func accept(from listener: Int32) -> Int32? {
        let client = lockstep_accept(listener)
        guard client >= 0 else {
            // Out of file descriptors: wait for other connections to release some.
            if errno == EMFILE || errno == ENFILE { _ = poll(nil, 0, 100) }
            return nil
        }
        guard connections.admit(client, from: HostAddress.other(of: client)?.text ?? "", for: Self.firstByteTimeout)
        else {
            close(client)
            return nil
        }
        return client
    }

    /// Passes a readable socket to the HTTPS or the HTTP daemon, depending on its first byte.
    private func handOver(_ client: Int32) {
        var first: UInt8 = 0
        guard recv(client, &first, 1, Int32(MSG_PEEK)) == 1, let address = HostAddress.other(of: client) else {
            connections.remove(client)
            close(client)
            return
        }
        connections.setTimeout(RequestHandler.transferTimeout, for: client)
        if !(first == Self.handshakeRecord ? https : http).adopt(client, from: address) { connections.remove(client) }
    }

    private static func redirect(_ request: WebRequest) -> WebResponse {
        guard let host = request.values("host").first else { return .failure(400, "the request has no Host header") }
        var answer = WebResponse(status: 301, type: "text/plain", body: Array("The web UI requires HTTPS.\n".utf8))
        answer.fields += [("Location", "https://\(host)\(request.target)"), ("Connection", "close")]
        return answer
    }
}

/// The reason why the web server cannot start.
package struct WebServerError: Error, CustomStringConvertible {
    package let description: String
}
