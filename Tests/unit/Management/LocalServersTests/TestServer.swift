import APIClient
import APIMessages
import Glibc
import ResourceManager
import Synchronization
import Testing

@testable import LocalServers

/// A server that answers requests with a closure, and a client connected to it.
final class TestServer: Sendable {
    let path: String
    let server: LocalServer
    private let directory: String

    init(
        _ change: (inout LocalServer.Settings) -> Void = { _ in }, beforeStart: (String) -> Void = { _ in },
        answer: @escaping @Sendable (ClientRequest, ClientIdentity) -> ClientResponse?
    ) throws {
        var template = Array("/tmp/lockstep-api-XXXXXX".utf8CString)
        try #require(mkdtemp(&template) != nil)
        directory = String(decoding: template.dropLast().map { UInt8(bitPattern: $0) }, as: UTF8.self)
        path = directory + "/s"
        beforeStart(path)
        var settings = LocalServer.Settings(socketPath: path)
        change(&settings)
        let holder = Holder()
        server = LocalServer(settings: settings) { id, request, identity in
            if let response = answer(request, identity) { holder.server.withLock { $0 }?.respond(id, response) }
        }
        holder.server.withLock { [server] in $0 = server }
        try server.start()
    }

    private final class Holder: Sendable {
        let server = Mutex<LocalServer?>(nil)
    }

    var client: NodeClient { NodeClient(socketPath: path, clientName: "tester/1", timeout: .seconds(60)) }

    /// Sends bytes as they are and returns what comes until the server closes.
    func exchange(_ bytes: [UInt8]) -> String {
        guard let descriptor = connected() else { return "" }
        defer { close(descriptor) }
        _ = send(descriptor, bytes, bytes.count, Int32(MSG_NOSIGNAL))
        shutdown(descriptor, Int32(SHUT_WR))
        var answer: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 65536)
        while true {
            let count = recv(descriptor, &buffer, buffer.count, 0)
            guard count > 0 else { return String(decoding: answer, as: UTF8.self) }
            answer.append(contentsOf: buffer[..<count])
        }
    }

    func connected() -> Int32? {
        let descriptor = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0)
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: Array(path.utf8)) }
        let result = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                connect(descriptor, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
            }
        }
        return result == 0 ? descriptor : nil
    }

    func stop() {
        server.stop()
        rmdir(directory)
    }
}
