import Agents
import Basics
import Fencing
import Testing
import XMLTree

/// Unfencing gives nodes access to the disks or switch ports that fence devices control.
@Suite struct UnfencingTests {
    private func gate(_ id: String) -> FencingDevice {
        var gate = device(id, ["pcmk_host_check": "none", "pcmk_on_retries": "1"])
        gate.unfences = true
        return gate
    }

    @Test func unfencingRunsEveryDeviceThatProvidesUnfencing() throws {
        let power = device("power", ["pcmk_host_check": "none"])
        var site = Site(["a", "b"], devices(power, gate("disks"), gate("ports")))
        site.fence("b", .on, purpose: .order)
        #expect(site.outcomes.isEmpty)
        try site.endRun(.exited(0))
        #expect(site.outcomes.isEmpty)
        try site.endRun(.exited(0))
        #expect(site.steps.map(\.device) == ["disks", "ports"])
        #expect(site.outcomes.map(\.result) == [.succeeded])
    }

    @Test func unfencingAlsoRunsDevicesOutsideTheTopologyLevels() throws {
        let level = TopologyLevel(index: 1, target: .node("b"), devices: ["ports"])
        var site = Site(["a", "b"], devices(gate("disks"), gate("ports"), levels: [level]))
        site.fence("b", .on, purpose: .order)
        try site.endRun(.exited(0))
        try site.endRun(.exited(0))
        #expect(site.steps.map(\.device) == ["ports", "disks"])
    }

    /// It may have lost the others only, and run on.
    @Test func rebootThroughFencingTopologyDoesNotUnfenceTheTarget() throws {
        let power = device("power", ["pcmk_host_check": "none"])
        let level = TopologyLevel(index: 1, target: .node("b"), devices: ["power", "disks"])
        var site = Site(["a"], devices(power, gate("disks"), levels: [level]))
        site.fence("b")
        for _ in 0..<3 { try site.endRun(.exited(0)) }
        #expect(site.steps.map(\.device) == ["power", "disks", "power"])
        #expect(site.outcomes.map(\.result) == [.succeeded])
    }

    /// The agent's metadata is all that shows what the first device does.
    @Test func pairSkipsStorageFencingForALevelThatSwitchesPower() throws {
        var configuration = devices(device("disks", ["pcmk_host_list": "b"]), device("power", ["pcmk_host_list": "b"]))
        configuration.devices[1].agent = "fence_y"
        configuration.nodes = [.init(name: "a", number: 1), .init(name: "b", number: 2)]
        var site = Site(["a"], configuration, metadata: nil)
        for (run, text) in zip(site.runs, [Self.reservations, Site.metadata]) {
            site.end(run.id, on: "a", .exited(0), text)
        }
        site.fence("b")
        try site.endRun(.exited(0))
        #expect(site.outcomes.map(\.result) == [.succeeded] && site.outcomes.first?.devices.last == "power")
    }

    private static let reservations = """
        <resource-agent name="fence_x"><parameters><parameter name="nodeid"/></parameters>
        <actions><action name="on" on_target="1" automatic="1"/><action name="off"/></actions></resource-agent>
        """

    /// Elsewhere it would register that machine's way to the disk under the node's key.
    @Test func unfencingRunsOnlyOnTheTargetNodeWhenTheAgentRequiresIt() throws {
        var configuration = devices(gate("disks"))
        configuration.nodes = [.init(name: "a", number: 1), .init(name: "b", number: 2)]
        var site = Site(["a", "b"], configuration, metadata: Self.reservations)
        site.fence("b", .on, purpose: .order)
        #expect(site.runs.map(\.node) == ["b"])
        #expect(site.runs.first?.input.contains("nodeid=2") == true)
        try site.endRun(.exited(1))
        #expect(site.runs.isEmpty)
        #expect(site.outcomes.count == 1 && site.outcomes.first?.result != .succeeded)
    }
}
