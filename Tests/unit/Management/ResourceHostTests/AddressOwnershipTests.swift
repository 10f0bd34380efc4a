import Agents
import Testing

@testable import ResourceHost

private func operation(_ parameters: [String: String], type: String = "IPaddr2", resource: String = "vip")
    -> AddressAgentCall?
{
    let variables = parameters.map { AgentInvocation.Variable("OCF_RESKEY_" + $0.key, $0.value) }
    return AddressAgentCall(
        AgentInvocation(
            executables: [], arguments: ["stop"],
            environment: variables + [.init("OCF_RESOURCE_TYPE", type), .init("OCF_RESOURCE_INSTANCE", resource)],
            timeout: .seconds(1)))
}

@Suite struct AddressAgentCallTests {
    @Test func addressIsSpelledAsTheKernelListsIt() {
        #expect(operation(["ipv6addr": "FD00:0:0::05/64"], type: "IPv6addr")?.address == "fd00::5")
    }

    @Test func agentThatOnlyUsesAnAddressIsIgnored() {
        #expect(operation(["ip": "10.0.0.5"], type: "portblock") == nil)
    }

    @Test func cloneInstancesHaveTheirOwnAddressOrAreIgnored() {
        var parameters = [
            "ip": "10.0.0.5", "CRM_meta_globally_unique": "true", "CRM_meta_clone_max": "3", "CRM_meta_clone": "2",
        ]
        #expect(operation(parameters) == nil)
        parameters["unique_clone_address"] = "true"
        #expect(operation(parameters)?.address == "10.0.0.7")
    }
}

@Suite struct AddressLedgerTests {
    private var ledger = AddressLedger()

    private func present(on index: UInt32, isFirst: Bool = false) -> PresentAddress {
        PresentAddress(
            assignment: .init(interfaceIndex: index, address: "10.0.0.5", prefixLength: 24), link: "eth\(index)",
            isFirst: isFirst)
    }

    private func links(_ operation: AddressAgentCall) -> [String] {
        AddressLedger(text: ledger.text).assignments(of: operation, among: [present(on: 1), present(on: 2)]).map(\.link)
    }

    @Test mutating func resourceOwnsOnlyWhatItsStartAdded() throws {
        let vip = try #require(operation(["ip": "10.0.0.5"]))
        ledger.started(vip, before: [present(on: 1)], after: [present(on: 1), present(on: 2, isFirst: true)])
        ledger.foundRunning(vip, present: [present(on: 1)])
        #expect(links(vip) == ["eth2"])
        ledger.keep([present(on: 1)], of: vip)
        #expect(links(vip) == [])
    }

    @Test mutating func resourcesWithOneAddressOwnItOnTheirOwnInterfaces() throws {
        let first = try #require(operation(["ip": "10.0.0.5", "nic": "eth1:web"]))
        let second = try #require(operation(["ip": "10.0.0.5", "nic": "eth2"], resource: "other"))
        for each in [first, second] { ledger.started(each, before: [], after: [present(on: 1), present(on: 2)]) }
        #expect([links(first), links(second)] == [["eth1"], ["eth2"]])
    }

    @Test mutating func runningResourceAdoptsNeitherFirstNorAmbiguousAddress() throws {
        let vip = try #require(operation(["ip": "10.0.0.5"]))
        ledger.foundRunning(vip, present: [present(on: 1, isFirst: true)])
        ledger.foundRunning(vip, present: [present(on: 1), present(on: 2)])
        #expect(links(vip) == [])
        ledger.foundRunning(vip, present: [present(on: 2)])
        #expect(links(vip) == ["eth2"])
    }
}
