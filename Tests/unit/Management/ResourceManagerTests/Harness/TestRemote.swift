import Basics
import CIB
import Executor
import Fencing
import PacemakerServices
import ResourceManager
import XMLTree

/// A simulated host running the Pacemaker Remote daemon, as seen from the cluster.
struct TestRemote {
    struct Connection: Hashable {
        var member: Int
        var id: RemoteSocketID
    }

    /// The address of r1 in `TestCluster.withRemoteNode`.
    static let address = "10.0.0.9"

    var isUp = true
    /// What runs there.
    var active: Set<String> = []
    /// Oldest first.
    var connections: [Connection] = []
    var lastCall = 0
    /// What programs there were told.
    var told: [XMLElement] = []
}

extension TestCluster {
    /// A cluster with the remote node r1, on which `web` runs.
    ///
    /// - Parameter isFenced: Whether fencing is enabled.
    static func withRemoteNode(monitor: String = "10s", isFenced: Bool = false, members: Int = 2) throws -> TestCluster
    {
        let (cluster, address) = (TestCluster(members), TestRemote.address)
        cluster.remotes[address] = TestRemote()
        for number in 1...members { cluster.start(number) }
        cluster.run(.milliseconds(100))
        try cluster.configure(
            1,
            """
            <cluster_property_set id="options"><nvpair id="options-fencing" name="stonith-enabled" value="\(isFenced)"/>\
            </cluster_property_set>
            """, in: .clusterOptions)
        if isFenced {
            try cluster.configure(
                1,
                """
                <primitive id="fence" class="stonith" type="fence_test"><instance_attributes id="fence-p">\
                <nvpair id="fence-hosts" name="pcmk_host_list" value="n1 n2 n3 r1"/></instance_attributes></primitive>
                """, in: .resources)
        }
        let recurring =
            monitor.isEmpty ? "" : "<operations><op id=\"r1-m\" name=\"monitor\" interval=\"\(monitor)\"/></operations>"
        try cluster.configure(
            1,
            """
            <primitive id="r1" class="ocf" provider="pacemaker" type="remote"><instance_attributes id="r1-p">\
            <nvpair id="r1-server" name="server" value="\(address)"/></instance_attributes>\(recurring)</primitive>
            """, in: .resources)
        try cluster.configure(
            1,
            """
            <primitive id="web" class="ocf" provider="test" type="Service"><operations>\
            <op id="web-m" name="monitor" interval="10s"/></operations></primitive>
            """, in: .resources)
        try cluster.configure(
            1, "<rsc_location id=\"there\" rsc=\"web\" node=\"r1\" score=\"1000\"/>", in: .constraints)
        cluster.run(.seconds(3))
        return cluster
    }

    func remoteConnection(_ request: RemoteSocketRequest, _ member: Int) {
        switch request {
        case .open(let id, let address):
            guard remotes[address.host]?.isUp == true else {
                schedule(.milliseconds(1), member, .remoteConnectionChanged(.closed(id, reason: "Connection refused")))
                return
            }
            tell(XMLElement("lrmd_notify", ["lrmd_op": "lrmd_rsc_new_client"]), address.host)
            remotes[address.host]?.connections.append(TestRemote.Connection(member: member, id: id))
            schedule(.milliseconds(1), member, .remoteConnectionChanged(.opened(id)))
        case .send(let id, let message):
            let connection = TestRemote.Connection(member: member, id: id)
            guard let host = remotes.first(where: { $0.value.connections.contains(connection) })?.key else { return }
            take(message, host, connection)
        case .close(let id):
            for host in remotes.keys { remotes[host]?.connections.removeAll { $0.id == id && $0.member == member } }
        }
    }

    /// To all who are connected.
    func tell(_ message: XMLElement, _ host: String) {
        for connection in remotes[host]?.connections ?? [] {
            schedule(.milliseconds(1), connection.member, .remoteConnectionChanged(.received(connection.id, message)))
        }
    }

    /// The connections break, while the daemon keeps running.
    func resetConnections(to host: String) {
        for connection in remotes[host]?.connections ?? [] {
            schedule(
                .milliseconds(1), connection.member,
                .remoteConnectionChanged(.closed(connection.id, reason: "reset by peer")))
        }
        remotes[host]?.connections = []
    }

    /// The machine dies, or with `machine: false` its daemon alone.
    func crashRemote(_ host: String, machine: Bool = true) {
        resetConnections(to: host)
        remotes[host]?.isUp = false
        remotes[host]?.lastCall = 0
        if machine { remotes[host]?.active = [] }
    }

    private func take(_ message: XMLElement, _ host: String, _ connection: TestRemote.Connection) {
        if message.name == "lrmd_ipc_proxy" { remotes[host]?.told.append(message) }
        remotes[host]?.lastCall += 1
        let call = remotes[host]?.lastCall ?? 0
        var reply = XMLElement(
            "lrmd_reply", ["lrmd_rc": "0", "lrmd_remote_msg_id": message["lrmd_remote_msg_id"]])
        reply["lrmd_callid"] = String(call)
        if message["lrmd_op"] == "register" { reply["lrmd_clientid"] = "client\(call)" }
        if message["lrmd_op"] == "lrmd_rsc_exec" { reply["lrmd_rc"] = String(call) }
        schedule(.milliseconds(1), connection.member, .remoteConnectionChanged(.received(connection.id, reply)))
        guard message["lrmd_op"] == "lrmd_rsc_exec", let wanted = message.child("lrmd_calldata")?.child("lrmd_rsc"),
            let resource = wanted["lrmd_rsc_id"], let operation = wanted["lrmd_rsc_action"]
        else { return }
        let (code, duration) = execute(resource, operation, host, connection.id.node)
        let notice = XMLElement(
            "lrmd_notify",
            [
                "lrmd_op": "lrmd_rsc_exec", "lrmd_exec_rc": String(code), "lrmd_exec_op_status": "0",
                "lrmd_rsc_userdata_str": wanted["lrmd_rsc_userdata_str"],
            ])
        schedule(duration, connection.member, .remoteConnectionChanged(.received(connection.id, notice)))
    }

    private func execute(
        _ resource: String, _ operation: String, _ host: String, _ name: String
    ) -> (code: Int32, duration: Duration) {
        if operation == "meta-data" { return (1, .milliseconds(1)) }
        operations.append("\(name) \(resource) \(operation)")
        let isActive = remotes[host]?.active.contains(resource) ?? false
        let ordinary: (Int32, Duration) = (operation == "monitor" && !isActive ? 7 : 0, .milliseconds(10))
        let (code, duration) = behavior(name, resource, operation) ?? ordinary
        if code == 0, operation == "start" { remotes[host]?.active.insert(resource) }
        if code == 0, operation == "stop" { remotes[host]?.active.remove(resource) }
        return (code, duration)
    }
}

extension TestCluster {
    /// Programs on remote nodes, answered for by a member.
    func hearPrograms(_ event: PacemakerDaemons.Event, _ member: Int) {
        var effects: [PacemakerDaemons.Effect] = []
        let name = "n\(member)"
        let fresh = PacemakerDaemons(executor: ExecutorSettings(nodeName: name), fencer: FencerSettings(nodeName: name))
        daemons[member, default: fresh].receive(
            event, at: .origin, wallTime: WallTime(seconds: 0), into: &effects)
        for effect in effects {
            switch effect {
            case .ask(let id, let request, let identity):
                schedule(.zero, member, .clientRequested(id, request, by: identity))
            case .sendToRemote(let message, let name): schedule(.zero, member, .remoteClientReply(message, of: name))
            case .respond, .tell, .disconnect, .work, .resumeReading: break  // There are no others.
            }
        }
    }

    /// A member dies, and with it its connection.
    func crashRemoteConnections(of member: Int, _ host: String) {
        remotes[host]?.connections.removeAll { $0.member == member }
    }
}
