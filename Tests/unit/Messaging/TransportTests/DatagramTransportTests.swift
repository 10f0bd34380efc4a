import Basics
import CorosyncConf
import Glibc
import Linux
import Testing
import Transport

/// Two nodes with plain datagrams, on 127.0.0.1 and 127.0.0.2.
@Suite(.serialized) struct DatagramTransportTests {
    private let loop: EventLoop

    init() throws { loop = try EventLoop() }

    private func transport(
        node: UInt32, port: Int, receive: @escaping (TransportEvent) -> Void
    ) throws -> DatagramTransport {
        let nodes = [1, 2].map { "node {\nnodeid: \($0)\nring0_addr: 127.0.0.\($0)\n}\n" }.joined()
        let text = """
            totem {
            version: 2
            transport: udpu
            interface {
            mcastport: \(port)
            }
            }
            nodelist {
            \(nodes)}
            """
        let settings = try ClusterSettings.parse(text, file: "test.conf").settings
        let local = try #require(settings.node(NodeID(node)))
        return try DatagramTransport(TransportSettings(settings, local: local, key: nil), loop: loop, receive: receive)
    }

    private func run(until isDone: () -> Bool) {
        let deadline = Instant.now() + .seconds(60)
        while !isDone(), Instant.now() < deadline { loop.runOnce(waitingAtMost: .milliseconds(50)) }
    }

    @Test func udpuTransportDeliversSmallAndLargePackets() throws {
        var (one, two): ([[UInt8]], [[UInt8]]) = ([], [])
        let port = 20_000 + Int(getpid()) % 20_000
        let first = try transport(node: 1, port: port) { event in
            if case .packetReceived(let packet) = event { one.append(packet) }
        }
        let second = try transport(node: 2, port: port) { event in
            if case .packetReceived(let packet) = event { two.append(packet) }
        }
        defer { first.close() }
        let large = (0..<20_000).map { UInt8(truncatingIfNeeded: $0 / 7) }
        first.send([1, 2, 3], to: NodeID(2))
        first.send(large, to: nil)
        second.send([4], to: NodeID(1))
        run { two.count == 2 && one.count == 1 }
        #expect(two == [[1, 2, 3], large])
        #expect(one == [[4]])
        second.close()
    }
}
