import Agents
import Basics
import Linux
import Testing

@testable import ResourceHost

@Suite struct VirtualAddressTests {
    @Test(arguments: [
        ["ip": "10.0.0.300"], ["ip": "10.1"], ["ip": "10.0.0.1/24"], [:], ["ip": "10.0.0.1", "cidr_netmask": "33"],
        ["ip": "10.0.0.1", "cidr_netmask": "255.0.255.0"], ["ip": "10.0.0.1", "link_delay": "soon"],
    ])
    func invalidParametersFailTheStartButNotTheStop(parameters: [String: String]) {
        #expect(VirtualAddress.perform("start", parameters: parameters).outcome.ending == .exited(6))
        #expect(VirtualAddress.perform("stop", parameters: parameters) { _ in true }.outcome.ending == .exited(0))
    }

    @Test func closestNetworkDecidesTheInterface() throws {
        let all = [("lo", "10.0.1.10", 32), ("eth0", "10.0.0.1", 8), ("eth1", "10.0.1.1", 25), ("eth2", "fd00::1", 64)]
            .map { InterfaceAddress(interface: $0, address: $1, prefixLength: $2) }
        let links = try ["10.0.1.10", "10.0.1.200", "FD00::10", "192.0.2.1"].map {
            try VirtualAddress(parameters: ["ip": $0]).network(among: all)?.link
        }
        #expect(links == ["eth1", "eth0", "eth2", nil])
    }

    @Test func carrierChangeCountsOnlyAfterTheDelay() {
        var state = CarrierState()
        let looks = [(0, true), (1, false), (3, true), (4, false), (7, false), (8, true), (10, true), (11, true)]
        let verdicts = looks.map { second, hasCarrier in
            _ = state.record(hasCarrier, delay: .seconds(3), at: .origin + .seconds(second))
            return state.isDead
        }
        #expect(verdicts == [false, false, false, false, true, true, true, false])
    }
}
