import APIMessages
import Basics
import CIB
import Fencing
import ResourceManager
import XMLTree

let web = """
    <primitive id="web" class="ocf" provider="lockstep" type="Dummy"><operations>\
    <op id="web-monitor" name="monitor" interval="10s"/></operations></primitive>
    """

extension TestCluster {
    func disableFencing() throws {
        try configure(
            1,
            """
            <cluster_property_set id="options"><nvpair id="options-fencing" name="stonith-enabled" value="false"/>\
            </cluster_property_set>
            """, in: .clusterOptions)
    }

    /// Configures `web` so that it prefers the first node.
    func addWeb(withFencing: Bool = false) throws {
        if !withFencing { try disableFencing() }
        let home = XMLElement("rsc_location", ["id": "web-home", "rsc": "web", "node": "n1", "score": "100"])
        let operations: [CIBOperation] = [
            .create(try XMLElement(parsing: web), in: .section(.resources)), .create(home, in: .section(.constraints)),
        ]
        request(1, .changeCIB(operations, expectedVersion: nil))
    }
}

/// Returns a two-node cluster with the resource `web` running on the first node.
func pairWithWeb() throws -> TestCluster {
    let cluster = TestCluster(2)
    cluster.start(1)
    cluster.start(2)
    cluster.run(.milliseconds(100))
    try cluster.addWeb()
    cluster.run(.milliseconds(500))
    return cluster
}

let fenceDevice = """
    <primitive id="fence" class="stonith" type="fence_test"><instance_attributes id="fence-params">\
    <nvpair id="fence-hosts" name="pcmk_host_list" value="n1 n2 n3 n4"/></instance_attributes></primitive>
    """

/// A cluster with a fence device and `web` on the first node.
func fencedCluster(_ count: Int, prepare: (TestCluster) -> Void = { _ in }) throws -> TestCluster {
    let cluster = TestCluster(count)
    prepare(cluster)
    for node in 1...count { cluster.start(node) }
    cluster.run(.milliseconds(100))
    try cluster.configure(1, fenceDevice, in: .resources)
    try cluster.addWeb(withFencing: true)
    cluster.run(.milliseconds(500))
    return cluster
}

/// Three nodes, whose fence device only cuts them off from storage.
func clusterWithStorageFencing(isAccepted: Bool = true) throws -> TestCluster {
    let cluster = try fencedCluster(3) { $0.hosts[1] = HostIdentity(machine: 1, boot: 1) }
    let risk = "<nvpair id='risk' name='acknowledged-risks' value='storage-fencing'/>"
    if isAccepted {
        try cluster.configure(1, "<cluster_property_set id='risks'>\(risk)</cluster_property_set>", in: .clusterOptions)
    }
    let provides = XMLElement("nvpair", ["id": "p", "name": "provides", "value": "unfencing"])
    let device = XMLElement(
        "primitive", ["id": "fence"], children: [XMLElement("meta_attributes", ["id": "m"], children: [provides])])
    cluster.request(
        2, .changeCIB([.modify(device, in: .section(.resources), allowsCreation: true)], expectedVersion: nil))
    cluster.run(.seconds(1))
    return cluster
}
