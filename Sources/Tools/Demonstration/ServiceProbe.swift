internal import Basics
internal import Glibc
internal import HTTPMessages

/// The result of one request to the service.
struct ServiceResponse: Equatable, Sendable {
    /// The page, which contains the node name; `nil` if the request failed.
    var body: String?
    var at: Instant
}

/// Polls the service over HTTP, with a new connection and a short timeout for each request.
struct ServiceProbe: Sendable {
    /// The service's port on 127.0.0.1.
    let port: UInt16
    let timeout = Duration.milliseconds(250)

    /// Sends `GET /`, blocking for at most the timeout.
    func ask() -> ServiceResponse {
        let body = exchange()
        return ServiceResponse(body: body, at: MonotonicClock.now())
    }

    private func exchange() -> String? {
        let descriptor = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        guard descriptor >= 0 else { return nil }
        defer { close(descriptor) }
        var limit = timeval(tv_sec: 0, tv_usec: Int(timeout.milliseconds * 1000))
        let size = socklen_t(MemoryLayout<timeval>.size)
        setsockopt(descriptor, SOL_SOCKET, SO_RCVTIMEO, &limit, size)
        setsockopt(descriptor, SOL_SOCKET, SO_SNDTIMEO, &limit, size)
        var address = sockaddr_in()
        address.sin_family = sa_family_t(AF_INET)
        address.sin_port = port.bigEndian
        address.sin_addr.s_addr = UInt32(0x7F00_0001).bigEndian
        let connected = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_in>.size))
            }
        }
        guard connected == 0 else { return nil }
        let request = Array("GET / HTTP/1.0\r\nHost: 127.0.0.1\r\n\r\n".utf8)
        guard send(descriptor, request, request.count, Int32(MSG_NOSIGNAL)) == request.count else { return nil }
        return successfulBody(of: receiveAll(descriptor))
    }

    private func receiveAll(_ descriptor: Int32) -> [UInt8] {
        var response: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 4096)
        while response.count < 65_536 {
            let count = recv(descriptor, &chunk, chunk.count, 0)
            guard count > 0 else { break }
            response.append(contentsOf: chunk[0..<count])
        }
        return response
    }
}

/// Returns the body of an HTTP 200 response, or `nil` for anything else.
package func successfulBody(of response: [UInt8]) -> String? {
    let reader = HTTPReader<StatusLine>()
    reader.append(response[...])
    guard case .head(let head) = try? reader.next(), head.start.status == 200 else { return nil }
    var body: [UInt8] = []
    while case .body(let bytes) = try? reader.next() { body += bytes }
    return String(decoding: body, as: UTF8.self)
}
