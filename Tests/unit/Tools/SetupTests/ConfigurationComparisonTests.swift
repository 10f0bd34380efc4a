import Testing

@testable import Setup

@Suite struct ConfigurationComparisonTests {
    private func shared(_ token: Int, _ nodes: [String], log: String = "yes") -> SharedConfiguration {
        let list = nodes.map {
            "node {\n name: \($0)\n nodeid: \($0.last ?? "0")\n ring0_addr: 10.0.0.\($0.last ?? "0")\n}\n"
        }
        return SharedConfiguration(
            "totem {\n version: 2\n token: \(token)\n}\nnodelist {\n\(list.joined())}\nlogging {\n to_syslog: \(log)\n}\n",
            file: "c")
    }

    @Test func corosyncConfComparisonIgnoresNodeOrderAndLogging() {
        #expect(shared(1000, ["n1", "n2"]).differences(from: shared(1000, ["n2", "n1"], log: "no")) == [])
    }

    @Test func corosyncConfDifferenceShowsLocalAndRemoteValues() {
        let found = shared(1000, ["n1", "n2"]).differences(from: shared(3000, ["n1"]))
        #expect(found.last == "totem.token is 3000 there, 1000 here")
        #expect(found.contains("nodelist.n2.ring0_addr is not set there, 10.0.0.2 here"))
    }
}
