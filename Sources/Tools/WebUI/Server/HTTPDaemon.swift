internal import CMicroHTTPD
internal import Glibc
internal import Linux
internal import TLSSessions

/// A libmicrohttpd server, which runs until the process exits. It calls a `RequestHandler` on one thread per connection.
struct HTTPDaemon {
    private static let tlsPriorities = "SECURE128:-VERS-ALL:+VERS-TLS1.3:+VERS-TLS1.2"

    private let daemon: OpaquePointer

    /// Starts an HTTPS server or, if `certificate` is `nil`, a plain HTTP server.
    init(certificate: ServerCertificate?, _ handler: RequestHandler) throws(WebServerError) {
        // The library keeps these pointers, so they are never freed.
        let pem = [certificate?.certificate, certificate?.key].map { bytes in
            bytes.flatMap { strdup(String(decoding: $0, as: UTF8.self)) }
        }
        let started = lockstep_http_start(
            pem[0], pem[1], Self.tlsPriorities, Unmanaged.passRetained(handler).toOpaque(),
            { _, target, _ in
                Unmanaged.passRetained(PendingRequest(target: target.map { String(cString: $0) } ?? "")).toOpaque()
            },
            { handler, connection, _, method, _, data, size, request in
                guard let handler, let connection, let method, let size, let request = request?.pointee else {
                    return .NO
                }
                let bytes = UnsafeRawBufferPointer(start: data, count: data == nil ? 0 : size.pointee)
                size.pointee = 0
                let isAlive = Unmanaged<RequestHandler>.fromOpaque(handler).takeUnretainedValue().receive(
                    bytes, of: Unmanaged<PendingRequest>.fromOpaque(request).takeUnretainedValue(),
                    method: String(cString: method), on: HTTPClientConnection(connection))
                return isAlive ? .YES : .NO
            },
            { handler, connection, request, _ in
                if let finished = request?.pointee { Unmanaged<PendingRequest>.fromOpaque(finished).release() }
                request?.pointee = nil
                guard let handler else { return }
                Unmanaged<RequestHandler>.fromOpaque(handler).takeUnretainedValue()
                    .requestEnded(on: lockstep_http_socket(connection))
            },
            { handler, connection, _, event in
                guard let handler else { return }
                let receiver = Unmanaged<RequestHandler>.fromOpaque(handler).takeUnretainedValue()
                if event == .CONNECTION_NOTIFY_CLOSED {
                    receiver.connectionEnded(on: lockstep_http_socket(connection))
                } else if let session = lockstep_http_tls_session(connection) {
                    receiver.prepareHandshake(of: OpaquePointer(session))
                }
            })
        guard let started else {
            throw WebServerError(
                description: "could not start the web server. Check that the certificate and the key are PEM files "
                    + "that match (web enable --certificate FILE --key FILE)")
        }
        daemon = started
    }

    /// Takes ownership of a connected socket. Returns false if the library refused it and closed it.
    func adopt(_ socket: Int32, from address: HostAddress) -> Bool {
        address.withPointer { MHD_add_connection(daemon, socket, $0, $1) == .YES ? 0 : -1 } == 0
    }
}

/// A connection that libmicrohttpd is serving. It is valid only during the callback that received it.
struct HTTPClientConnection {
    private let connection: OpaquePointer

    fileprivate init(_ connection: OpaquePointer) { self.connection = connection }

    var socket: Int32 { lockstep_http_socket(connection) }
    /// The size of the current request's header, in bytes.
    var headerSize: Int { lockstep_http_header_size(connection) }

    /// The header fields of the current request.
    var fields: [HeaderField] {
        var fields: [HeaderField] = []
        withUnsafeMutablePointer(to: &fields) { list in
            _ = MHD_get_connection_values(
                connection, .HEADER_KIND,
                { list, _, name, value in
                    guard let list, let name, let value else { return .YES }
                    list.assumingMemoryBound(to: [HeaderField].self).pointee
                        .append((String(cString: name), String(cString: value)))
                    return .YES
                }, list)
        }
        return fields
    }

    /// Queues the response to the current request. Returns false on failure.
    ///
    /// - Parameter stream: replaces the body of `answer`.
    func send(_ answer: WebResponse, stream: EventStreamBody? = nil) -> Bool {
        var body = answer.body
        let size = body.count
        let created =
            if let stream { Self.response(from: stream) } else {
                MHD_create_response_from_buffer(size, &body, .RESPMEM_MUST_COPY)
            }
        guard let created else { return false }
        defer { MHD_destroy_response(created) }
        return answer.allFields.allSatisfy { MHD_add_response_header(created, $0.name, $0.value) == .YES }
            && MHD_queue_response(connection, UInt32(answer.status), created) == .YES
    }

    private static func response(from stream: EventStreamBody) -> OpaquePointer? {
        let retained = Unmanaged.passRetained(stream)
        let response = MHD_create_response_from_callback(
            lockstep_http_size_unknown, 16 << 10,
            { stream, _, buffer, size in
                guard let stream, let buffer,
                    let bytes = Unmanaged<EventStreamBody>.fromOpaque(stream).takeUnretainedValue().read(upTo: size)
                else { return lockstep_http_end_of_stream }
                UnsafeMutableRawBufferPointer(start: buffer, count: size).copyBytes(from: bytes)
                return bytes.count
            }, retained.toOpaque(),
            { stream in
                if let stream { Unmanaged<EventStreamBody>.fromOpaque(stream).release() }
            })
        if response == nil { retained.release() }
        return response
    }
}
