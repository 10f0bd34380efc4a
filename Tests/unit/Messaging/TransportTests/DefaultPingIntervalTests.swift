import Basics
import CorosyncConf
import Testing

@testable import Transport

@Suite struct DefaultPingIntervalTests {
    private func link(nodes: Int, _ totem: String = "", addresses: Int = 1) throws -> TransportSettings.Link {
        let entries = (1...nodes).map { node in
            let links = (0..<addresses).map { "ring\($0)_addr: 127.\($0).0.\(node)" }
            return "node {\n\(links.joined(separator: "\n"))\nnodeid: \(node)\n}"
        }
        let text = """
            totem {
            version: 2
            token_coefficient: 0
            \(totem)
            }
            nodelist {
            \(entries.joined(separator: "\n"))
            }
            """
        let settings = try ClusterSettings.parse(text, file: "c").settings
        let local = try #require(settings.node(NodeID(1)))
        return try #require(try TransportSettings(settings, local: local, key: nil).peers.first?.links.first)
    }

    @Test func pingIntervalDoublesInClustersOfMoreThan16Nodes() throws {
        #expect(try link(nodes: 16).pingInterval == .milliseconds(200))
        #expect(try link(nodes: 17).pingInterval == .milliseconds(400))
        #expect(try link(nodes: 17).pingTimeout == .milliseconds(1000))
    }

    @Test func largeClusterKeepsTheShortPingIntervalWhenItsConfigurationRequiresIt() throws {
        #expect(try link(nodes: 17, addresses: 2).pingInterval == .milliseconds(200))
        #expect(try link(nodes: 17, "token: 500").pingInterval == .milliseconds(200))
        #expect(
            try link(nodes: 17, "interface {\nlinknumber: 0\nknet_ping_interval: 200\nknet_ping_timeout: 500\n}")
                .pingInterval == .milliseconds(200))
    }
}
