import Basics
import Testing

@testable import CorosyncConf

/// Configuration files that predate Kronosnet, interpreted as Corosync 3 does.
@Suite struct DatagramTransportSettingsTests {
    private func file(_ totem: String, nodes: [String] = ["nodeid: 1", "nodeid: 2"]) -> String {
        let list = nodes.enumerated().map { "node {\nring0_addr: 10.0.0.\($0 + 1)\n\($1)\n}\n" }.joined()
        return "totem {\nversion: 2\n\(totem)\n}\nnodelist {\n\(list)}\n"
    }

    private func errors(_ text: String) -> [String] {
        do { _ = try ClusterSettings.parse(text, file: "c") } catch {
            return error.problems.filter { $0.severity == .error }.map(\.message)
        }
        return []
    }

    private let interface = """
        interface {
        ringnumber: 0
        bindnetaddr: 10.0.0.0
        mcastaddr: 239.255.1.1
        mcastport: 5407
        ttl: 3
        }
        """

    @Test func udpuTransportIgnoresMulticastSettingsWithWarnings() throws {
        let (settings, warnings) = try ClusterSettings.parse(file("transport: udpu\n" + interface), file: "c")
        #expect(settings.totem.transport == .udpu)
        #expect(settings.totem.multicastAddress == nil)
        #expect(settings.links.map(\.port) == [5407])
        #expect(warnings.map(\.message).filter { $0.contains("no effect") }.count == 3)
    }

    @Test func udpTransportUsesConfiguredOrDerivedMulticastAddress() throws {
        func totem(_ lines: String) throws -> TotemSettings {
            try ClusterSettings.parse(file("transport: udp\n" + lines), file: "c").settings.totem
        }
        #expect(try totem(interface).multicastAddress == MulticastAddress("239.255.1.1", hops: 3))
        #expect(try totem(interface).addressFamily == .ipv4)
        #expect(try totem("interface {\nbroadcast: yes\n}").multicastAddress == .broadcast)
        // As corosync 3.1.7 has it in its configuration map.
        #expect(try totem("cluster_name: x").multicastAddress == MulticastAddress("239.192.0.120"))
        #expect(errors(file("transport: udp")).first?.contains("requires 'mcastaddr") == true)
        #expect(
            errors(file("transport: udp\ninterface {\nmcastaddr: 10.0.0.9\n}")).first?.contains("224.0.0.0") == true)
    }

    @Test func udpuTransportDerivesMissingNodeIDFromTheIPv4Address() throws {
        func numbers(_ totem: String) throws -> [UInt32] {
            let text = file(totem, nodes: ["", ""]).replacing("10.0.0.2", with: "bert").replacing("10.0", with: "192.0")
            return try ClusterSettings.parse(text, file: "c") { $0 == "bert" ? ["::1", "192.0.0.2"] : [] }
                .settings.nodes.map(\.id.rawValue)
        }
        #expect(try numbers("transport: udpu") == [0xC000_0001, 0xC000_0002])
        #expect(try numbers("transport: udpu\nclear_node_high_bit: yes") == [0x4000_0001, 0x4000_0002])
        #expect(errors(file("", nodes: ["", ""])).allSatisfy { $0.hasPrefix("this node is missing 'nodeid") })
    }

    @Test func udpuWithCryptoOrMultipleLinksSwitchesToKnet() throws {
        for extra in ["secauth: on", "crypto_hash: sha1"] {
            let (settings, warnings) = try ClusterSettings.parse(file("transport: udpu\n" + extra), file: "c")
            #expect(settings.totem.transport == .knet)
            #expect(warnings.contains { $0.message.contains("using 'transport: knet' instead") })
        }
        let two = file(
            "transport: udpu", nodes: ["nodeid: 1\nring1_addr: 10.1.0.1", "nodeid: 2\nring1_addr: 10.1.0.2"])
        #expect(try ClusterSettings.parse(two, file: "c").settings.totem.transport == .knet)
        #expect(
            try ClusterSettings.parse(file("transport: udpu\nsecauth: off"), file: "c").settings.totem.transport
                == .udpu)
        #expect(
            errors(file("transport: udpu\nsecauth: on", nodes: ["", ""])).first?.contains("transport knet requires")
                == true)
    }

    @Test func unnamedNodeTakesItsHostNameUnlessTheNameIsInUse() throws {
        var settings = try ClusterSettings.parse(file("", nodes: ["nodeid: 1", "nodeid: 2\nname: bert"]), file: "c")
            .settings
        settings.nameNode(NodeID(1), "bert")
        #expect(settings.nodes.map(\.name) == ["10.0.0.1", "bert"])
        settings.nameNode(NodeID(1), "anna")
        settings.nameNode(NodeID(2), "carl")
        #expect(settings.nodes.map(\.name) == ["anna", "bert"])
    }
}
