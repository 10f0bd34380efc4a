import Basics
import CIB
import ResourceManager
import Testing
import XMLTree

@Suite struct AddressLeaseTests {
    @Test func successorIsNamedOnlyWhileALeaseHasEnoughVoters() throws {
        let cluster = try pairWithWeb()
        let address = """
            <primitive id='vip' class='ocf' provider='lockstep' type='VirtualIP'>\
            <instance_attributes id='p'><nvpair id='p-ip' name='ip' value='192.0.2.1'/></instance_attributes>\
            <meta_attributes id='m'><nvpair id='m-lease' name='lease' value='1s'/></meta_attributes></primitive>
            """
        try cluster.configure(1, address, in: .resources)
        for hasEnoughVoters in [true, false, true] {
            for node in [1, 2] { cluster.give(node, .leasesChanged(LeaseReport(hasEnoughVoters: hasEnoughVoters))) }
            cluster.run(.seconds(5))
            let named = [1, 2].compactMap {
                cluster[1].document.status.firstDescendant(id: "status-\($0)-\(LeaseState.successorPrefix)vip")
            }
            #expect(named.count == (hasEnoughVoters ? 1 : 0))
        }
    }
}
