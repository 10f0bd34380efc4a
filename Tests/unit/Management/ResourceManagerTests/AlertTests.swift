import APIMessages
import Agents
import Basics
import CIB
import Fencing
import ResourceManager
import Testing

/// Alert agents. The expected input was recorded from Pacemaker 2.1.5.
@Suite struct AlertTests {
    private func pair(_ alerts: String...) throws -> TestCluster {
        let cluster = TestCluster(2)
        cluster.start(1)
        cluster.start(2)
        cluster.run(.seconds(2))
        for alert in alerts { try cluster.configure(1, alert, in: .alerts) }
        cluster.run(.seconds(1))
        return cluster
    }

    private let plain = "<alert id='a' path='/mail'><recipient id='a-1' value='me'/></alert>"

    /// A line for each call: the node that called, then these of the program's variables.
    private func calls(_ cluster: TestCluster, _ names: String...) -> [String] {
        cluster.alerts.map { call in
            ([cluster.name(call.node)] + names.map { value($0, call.invocation) }).joined(separator: " ")
        }
    }

    private func value(_ name: String, _ invocation: AgentInvocation) -> String {
        invocation.environment.first { $0.name == "CRM_alert_" + name || $0.name == name }?.value ?? "-"
    }

    @Test func resourceAlertAgentReceivesPacemakerCompatibleEnvironmentVariables() throws {
        let cluster = try pair(plain)
        cluster.behavior = { _, _, operation in operation == "promote" ? (1, .milliseconds(10)) : nil }
        try cluster.addWeb()
        cluster.run(.seconds(3))
        // Probes found what was expected.
        #expect(
            calls(cluster, "kind", "rsc", "task", "interval", "rc", "target_rc", "status", "desc") == [
                "n1 resource web start 0 0 0 0 ok", "n1 resource web monitor 10000 0 0 0 ok",
            ])
        let call = try #require(cluster.alerts.first).invocation
        #expect(call.executables == ["/mail"] && call.arguments.isEmpty)
        #expect(call.timeout == .seconds(30))
        #expect(value("node", call) == "n1" && value("recipient", call) == "me" && value("version", call) == "2.1.5")
        #expect(value("timestamp", call).wholeMatch(of: /\d\d:\d\d:\d\d\.\d{6}/) != nil)
        #expect(value("CRM_notify_rsc", call) == "web")
        #expect(calls(cluster, "node_sequence") == ["n1 1", "n1 2"])
    }

    @Test func undeliveredNotificationOutlivesTheDCAndIsDeliveredOnce() throws {
        let cluster = try pair("<alert id='a' path='lockstep:notify'><recipient id='a-1' value='http://h'/></alert>")
        cluster.alertBehavior = { _ in (.exited(1), .milliseconds(10)) }
        try cluster.addWeb()
        cluster.run(.seconds(3))
        #expect(cluster.alerts.isEmpty)
        cluster.lose("web", on: 1)
        cluster.run(.seconds(15))
        #expect(Set(cluster.alerts.map(\.node)) == [1, 2])
        #expect(cluster.nodes[0].manager?.status.findings(.alertFailed).map(\.node) == ["n1", "n2"])
        cluster.crash(1)
        cluster.alertBehavior = { _ in (.exited(0), .milliseconds(10)) }
        cluster.alerts = []
        cluster.run(.seconds(120))
        // One message for the resource, and one for the node.
        #expect(cluster.alerts.map(\.node) == [2, 2])
        #expect(cluster.nodes[1].manager?.status.findings(.alertFailed).isEmpty == true)
    }

    @Test func alertIsSentForEveryStepOfRecoveryFromMonitorFailure() throws {
        let cluster = try pair(plain)
        try cluster.addWeb()
        cluster.run(.seconds(3))
        let before = cluster.alerts.count
        cluster.lose("web", on: 1)
        cluster.run(.seconds(15))
        #expect(
            calls(cluster, "task", "interval", "rc", "status", "desc").dropFirst(before) == [
                "n1 monitor 10000 7 0 not running", "n1 monitor 10000 7 1 Cancelled", "n1 stop 0 0 0 ok",
                "n1 start 0 0 0 ok", "n1 monitor 10000 0 0 ok",
            ])
    }

    @Test func remainingNodeSendsAlertsWhenItsPeerIsLostAndRejoins() throws {
        let cluster = try pair(plain)
        cluster.crash(2)
        cluster.run(.seconds(1))
        cluster.start(2)
        cluster.run(.seconds(2))
        #expect(calls(cluster, "kind", "node", "nodeid", "desc") == ["n1 node n2 2 lost", "n1 node n2 2 member"])
    }

    @Test func everyNodeSendsFencingAlerts() throws {
        let cluster = try pair(plain)
        cluster.fenceBehavior = { _ in (1, .milliseconds(10)) }
        let request = cluster.request(1, .fence(node: "n2", action: .reboot))
        cluster.run(.seconds(2))
        #expect(cluster.response(1, request) != nil)
        #expect(
            calls(cluster, "kind", "node", "task", "rc").sorted() == [
                "n1 fencing n2 st_notify_fence -19", "n2 fencing n2 st_notify_fence -19",
            ])
        #expect(
            value("desc", cluster.alerts[0].invocation).hasPrefix(
                "Operation reboot of n2 by the cluster for root@n1: No fence device (ref="))
    }

    @Test func attributeAlertsAreSentBySingleNode() throws {
        let cluster = try pair(
            """
            <alert id='a' path='/x'><select><select_attributes><attribute id='s' name='colour'/></select_attributes></select>\
            </alert>
            """)
        func set(_ name: String, _ value: String?, on node: Int) {
            cluster.request(
                2, .setAttribute(NodeAttributeChange(node: "n\(node)", name: name, value: value, lifetime: .reboot)))
            cluster.run(.milliseconds(100))
        }
        set("colour", "blue", on: 1)
        set("size", "3", on: 1)
        set("colour", "blue", on: 1)
        set("colour", "red", on: 2)
        set("colour", nil, on: 2)
        #expect(
            calls(cluster, "kind", "node", "nodeid", "attribute_name", "attribute_value") == [
                "n1 attribute n1 1 colour blue",
                "n1 attribute n2 2 colour red", "n1 attribute n1 1 colour blue",
                "n1 attribute n2 2 colour ", "n1 attribute n1 1 colour blue",
            ])
    }

    @Test func alertAgentRunsOnceForEachEnabledRecipient() throws {
        let cluster = try pair(
            """
            <alert id='a' path='/a'><instance_attributes id='i'><nvpair id='i1' name='word' value='all'/></instance_attributes>\
            <meta_attributes id='m'><nvpair id='m1' name='timeout' value='5s'/></meta_attributes>\
            <recipient id='r1' value='one'/><recipient id='r2' value='two'>\
            <instance_attributes id='j'><nvpair id='j1' name='word' value='own'/></instance_attributes>\
            <meta_attributes id='n'><nvpair id='n1' name='timestamp-format' value=''/></meta_attributes></recipient>\
            <recipient id='r3' value='three'><meta_attributes id='o'><nvpair id='o1' name='enabled' value='false'/>\
            </meta_attributes></recipient></alert>
            """,
            """
            <alert id='b' path='/b'><meta_attributes id='p'><nvpair id='p1' name='enabled' value='no'/></meta_attributes></alert>
            """, "<alert id='c' path='/c'><select><select_fencing/></select></alert>", "<alert id='d' path='/d'/>")
        cluster.crash(2)
        cluster.run(.seconds(1))
        #expect(cluster.alerts.map { $0.invocation.executables[0] } == ["/d", "/a", "/a"])
        #expect(
            calls(cluster, "recipient", "word", "timestamp") == [
                "n1  - \(value("timestamp", cluster.alerts[0].invocation))", "n1 two own -",
                "n1 one all \(value("timestamp", cluster.alerts[0].invocation))",
            ])
        #expect(cluster.alerts.map(\.invocation.timeout) == [.seconds(30), .seconds(5), .seconds(5)])
    }

    @Test func hungAlertAgentDoesNotDelayOtherAlerts() throws {
        let cluster = try pair(plain, "<alert id='h' path='/hangs'/>")
        cluster.alertBehavior = { $0 == "/hangs" ? (.timedOut, .seconds(30)) : (.exited(0), .zero) }
        try cluster.addWeb()
        cluster.run(.seconds(3))
        #expect(cluster.alerts.count == 4)
        cluster.run(.seconds(30))
        #expect(cluster.nodes[0].reports.contains("alert h: /hangs was killed after its timeout of 30s"))
    }

    @Test func atMost100InstancesOfAnAlertAgentRunAndTheRestAreQueued() throws {
        let cluster = try pair("<alert id='h' path='/hangs'><select><select_attributes/></select></alert>")
        cluster.alertBehavior = { _ in (.timedOut, .seconds(30)) }
        for number in 1...130 {
            let change = NodeAttributeChange(node: "n1", name: "a", value: String(number), lifetime: .reboot)
            cluster.request(1, .setAttribute(change))
            cluster.run(.milliseconds(1))
        }
        #expect(cluster.alerts.count == 100)
        cluster.run(.seconds(31))
        #expect(cluster.alerts.map { value("attribute_value", $0.invocation) } == (1...130).map(String.init))
    }
}
