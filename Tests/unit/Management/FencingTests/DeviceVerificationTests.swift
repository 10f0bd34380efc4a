import Agents
import Basics
import Fencing
import Testing
import XMLTree

@Suite struct DeviceVerificationTests {
    private func check(_ device: String = "d", of target: String) -> Fencer.Event {
        .checkRequested(DeviceCheck(device: device, target: target, executor: "b", origin: "a", number: 1))
    }

    @Test func fenceDeviceCheckQueriesPowerStatusWithoutFencing() throws {
        var site = Site(["a", "b"], devices(device("d", ["pcmk_host_list": "a,c", "ip": "1"])))
        site.tell(check(of: "a"))
        #expect(site.runs.map(\.input) == [["action=status", "nodename=a", "plug=a", "ip=1"]])
        #expect(site.runs.first?.node == "b")
        try site.endRun(.exited(0))
        site.tell(check(of: "a"))
        try site.endRun(.exited(2))
        // Who is no member may be off.
        site.tell(check(of: "c"))
        try site.endRun(.exited(2))
        site.tell(check(of: "b"))
        site.tell(check("x", of: "a"))
        #expect(
            site.checks == [
                "", "the device reports that a is off, but the node is running, so the device controls the wrong host",
                "", "d cannot fence b",
                "fence device x does not exist",
            ])
        #expect(site.outcomes.isEmpty && site.steps.isEmpty)
    }

    @Test func fencingResultRecordsWhetherTheTargetLeftTheMembership() throws {
        var site = Site(["a", "b"], devices(device("d", ["pcmk_host_list": "b,c"])))
        site.fence("b", purpose: .order)
        try site.endRun(.exited(0))
        site.fence("c", id: "s", purpose: .order)
        try site.endRun(.exited(0))
        // A machine that is back before its device has answered.
        site.fence("b", id: "t", purpose: .order)
        site.change(to: ["a"])
        site.change(to: ["a", "b"])
        try site.endRun(.exited(0))
        #expect(site.outcomes.map(\.wasTargetGone) == [false, true, true])
    }

    @Test func fencingTestResultStaysValidUntilTheDeviceIsReconfigured() {
        var configuration = devices(
            device("d", ["pcmk_host_list": "a", "ip": "1"]), device("e", ["pcmk_host_list": "b", "ip": "2"]))
        #expect(configuration.testStatus(of: "c") == .impossible)
        #expect(configuration.testStatus(of: "a") == .neverTested)
        let proof = FencingTestRecord(time: 7, devices: configuration.devicesDigest(of: "a"))
        #expect(FencingTestRecord(proof.text) == proof && FencingTestRecord("yesterday") == nil)
        configuration.nodes[0].attributes = [.init(FencingTestRecord.attribute, proof.text)]
        #expect(configuration.testStatus(of: "a") == .verified(7))
        configuration.devices[0].parameters.append(.init("pcmk_delay_base", "2s"))
        configuration.devices[1].parameters = [.init("pcmk_host_list", "b")]
        #expect(configuration.testStatus(of: "a") == .verified(7))
        configuration.devices[0].parameters.append(.init("port", "3"))
        #expect(configuration.testStatus(of: "a") == .changedSince(7))
    }
}
