import APIMessages
import Basics
import CIB
import Replication
import ResourceManager
import TestSupport
import Testing
import XMLTree

extension TestCluster {
    /// Sets the transient attribute `a` of a node.
    func setAttribute(
        _ value: String?, of node: String, on member: Int = 1, _ edit: (inout NodeAttributeChange) -> Void = { _ in }
    ) {
        var change = NodeAttributeChange(node: node, name: "a", value: value, lifetime: .reboot)
        edit(&change)
        let id = request(member, .setAttribute(change))
        run(.milliseconds(10))
        #expect(response(member, id) == .done)
    }

    /// Returns the value of a node's attribute `a` that a member's clients see.
    func queriedAttribute(of node: String, on member: Int) -> String? {
        guard case .elements(let states) = response(member, request(member, .attributes)) else { return nil }
        return value(of: node, in: states)
    }

    /// Returns the value of a node's attribute `a` in a member's CIB.
    func recordedAttribute(of node: String, on member: Int) -> String? {
        value(of: node, in: self[member].document.status.children)
    }

    private func value(of node: String, in states: [XMLElement]) -> String? {
        let sets = states.filter { $0["uname"] == node }.flatMap { $0.children("transient_attributes") }
        return sets.flatMap(\.children).flatMap(\.children).first { $0["name"] == "a" }?["value"]
    }
}

/// The lifetime of a remote node's transient attributes.
@Suite struct RemoteAttributeTests {
    enum Kind: CaseIterable { case ordinary, hidden, dampened }

    private let address = TestRemote.address

    private func set(_ value: String, _ kind: Kind, on member: Int = 1, _ cluster: TestCluster) {
        cluster.setAttribute(value, of: "r1", on: member) {
            $0.isPrivate = kind == .hidden
            $0.delay = kind == .dampened ? .seconds(2) : nil
        }
    }

    private func cluster(_ kind: Kind, isFenced: Bool = true, members: Int = 2) throws -> TestCluster {
        let cluster = try TestCluster.withRemoteNode(isFenced: isFenced, members: members)
        set("5", kind, cluster)
        cluster.run(.seconds(3))
        expect("5", kind, cluster)
        return cluster
    }

    private func expect(
        _ value: String?, _ kind: Kind, _ cluster: TestCluster, at location: SourceLocation = #_sourceLocation
    ) {
        for member in 1...cluster.nodes.count where cluster.nodes[member - 1].manager != nil {
            #expect(cluster.queriedAttribute(of: "r1", on: member) == value, sourceLocation: location)
            let recorded = cluster.recordedAttribute(of: "r1", on: member)
            #expect(recorded == (kind == .hidden ? nil : value), sourceLocation: location)
        }
    }

    private func host(_ cluster: TestCluster) throws -> Int {
        try #require(cluster.remotes[address]?.connections.last?.member)
    }

    private func crash(_ member: Int, _ cluster: TestCluster) {
        cluster.crashRemoteConnections(of: member, address)
        cluster.crash(member)
    }

    @Test(arguments: sweep(Kind.allCases), [true, false])
    func remoteNodeAttributesSurviveRepeatedConnectionFailovers(kind: Kind, isFenced: Bool) throws {
        let cluster = try cluster(kind, isFenced: isFenced)
        for _ in 1...2 {
            let host = try host(cluster)
            crash(host, cluster)
            cluster.run(.seconds(5))
            #expect(try self.host(cluster) == 3 - host)
            expect("5", kind, cluster)
            cluster.start(host)
            cluster.run(.seconds(5))
            expect("5", kind, cluster)
        }
    }

    @Test(arguments: sweep(Kind.allCases))
    func attributesSurviveConnectionReset(kind: Kind) throws {
        let cluster = try cluster(kind, isFenced: false)
        cluster.resetConnections(to: address)
        cluster.run(.seconds(5))
        #expect(cluster.remotes[address]?.connections.count == 1)
        expect("5", kind, cluster)
    }

    @Test func failCountsAreClearedByConnectionReset() throws {
        let cluster = try TestCluster.withRemoteNode()
        cluster.setAttribute("INFINITY", of: "r1") { $0.name = "fail-count-mail#stop_0" }
        cluster.resetConnections(to: address)
        cluster.run(.seconds(5))
        #expect(!cluster[1].document.status.compact().contains("fail-count-mail"))
    }

    @Test(arguments: sweep(Kind.allCases))
    func remoteNodeLosesItsAttributesIfItRestartsWhileDisconnected(kind: Kind) throws {
        let cluster = try cluster(kind)
        let host = try host(cluster)
        crash(host, cluster)
        cluster.remotes[address] = TestRemote()
        cluster.run(.seconds(5))
        #expect(cluster.remotes[address]?.active == ["web"])
        expect(nil, kind, cluster)
        set("5", kind, on: 3 - host, cluster)
        cluster.run(.seconds(3))
        expect("5", kind, cluster)
    }

    /// The daemon keeps running here, as it does if the fence device only cuts the node off from its storage.
    @Test(arguments: sweep(Kind.allCases))
    func fencingTheRemoteNodeErasesItsAttributes(kind: Kind) throws {
        let cluster = try cluster(kind)
        set("6", kind, cluster)
        cluster.resetConnections(to: address)
        cluster.run(.seconds(5))
        #expect(cluster.operations.contains { $0.hasSuffix(" fences r1") })
        #expect(cluster.remotes[address]?.connections.count == 1)
        expect(nil, kind, cluster)
    }

    @Test(arguments: sweep(Kind.allCases))
    func cleanStopOfTheConnectionErasesAttributes(kind: Kind) throws {
        let cluster = try cluster(kind)
        for node in ["n1", "n2"] {
            try cluster.configure(
                1, "<rsc_location id='not-\(node)' rsc='r1' node='\(node)' score='-INFINITY'/>", in: .constraints)
        }
        cluster.run(.seconds(3))
        expect(nil, kind, cluster)
    }

    @Test func pendingDampenedValueIsWrittenByTheNextDC() throws {
        let cluster = try cluster(.dampened)
        set("6", .dampened, cluster)
        #expect(cluster.queriedAttribute(of: "r1", on: 2) == "6" && cluster.recordedAttribute(of: "r1", on: 2) == "5")
        crash(1, cluster)
        cluster.run(.seconds(3))
        expect("6", .dampened, cluster)
    }

    /// The other partition has quorum, so its CIB wins. Maintenance mode keeps it from connecting.
    @Test(arguments: sweep(Kind.allCases), [1, 3])
    func partitionMergeKeepsTheAttributeValuesFromTheConnectionHost(kind: Kind, host: Int) throws {
        let cluster = try cluster(kind, isFenced: false, members: 3)
        try cluster.configure(
            1,
            "<cluster_property_set id='q'><nvpair id='q-q' name='no-quorum-policy' value='freeze'/></cluster_property_set>",
            in: .clusterOptions)
        try cluster.configure(1, "<rsc_location id='host' rsc='r1' node='n\(host)' score='50'/>", in: .constraints)
        cluster.run(.seconds(3))
        #expect(try self.host(cluster) == host)
        try cluster.configure(
            1,
            "<cluster_property_set id='m'><nvpair id='m-m' name='maintenance-mode' value='true'/></cluster_property_set>",
            in: .clusterOptions)
        cluster.run(.seconds(1))
        cluster.cut(host)
        cluster.run(.seconds(1))
        set("6", kind, on: host, cluster)
        cluster.run(.seconds(3))
        cluster.healPartition()
        cluster.run(.seconds(3))
        expect("6", kind, cluster)
    }
}
