import Agents
import Basics
import Executor
import Testing
import XMLTree

/// The life cycle of a remote connection, event by event.
@Suite struct RemoteConnectionTests {
    private let agent = AgentReference(.ocf, provider: "pacemaker", "remote")

    private func request(_ operation: String, interval: Int = 0, resource: String = "r1") -> OperationRequest {
        OperationRequest(
            resource: resource, agent: resource == "r1" ? agent : AgentReference(.ocf, provider: "p", "Service"),
            operation: operation,
            attributes: [
                .init("server", "10.0.0.9"), .init("CRM_meta_timeout", "20000"),
                .init("CRM_meta_interval", String(interval)),
            ], transitionKey: "1:1:0:x")
    }

    private func socket(_ number: UInt64) -> RemoteSocketID { RemoteSocketID(node: "r1", number: number) }

    private func sent(_ effects: [RemoteConnection.Effect]) -> [XMLElement] {
        effects.compactMap { if case .socket(.send(_, let element)) = $0 { element } else { nil } }
    }

    /// A connection that was started as run 1, with the name `c` from the daemon.
    private func connected() throws -> RemoteConnection {
        var connection = RemoteConnection(node: "r1")
        let dialed = connection.receive(.operationRequested(AgentRunID(1), request("start")))
        #expect(dialed.contains(.socket(.open(socket(1), RemoteAddress(host: "10.0.0.9")))))
        let greeting = try #require(sent(connection.receive(.socketChanged(.opened(socket(1))))).first)
        #expect(greeting["lrmd_op"] == "register" && greeting["lrmd_is_ipc_provider"] == "true")
        let reply = XMLElement(
            "lrmd_reply", ["lrmd_remote_msg_id": greeting["lrmd_remote_msg_id"], "lrmd_rc": "0", "lrmd_clientid": "c"])
        let effects = connection.receive(.socketChanged(.received(socket(1), reply)))
        #expect(
            effects == [
                .cancel(.attempt), .cancel(.operation(AgentRunID(1))), .joined(.restarted),
                .operated(AgentRunID(1), DelegatedOutcome(.done, .ok)), .settled(isConnected: true),
            ])
        return connection
    }

    private func result(_ label: String?, code: String = "0") -> XMLElement {
        XMLElement(
            "lrmd_notify",
            [
                "lrmd_op": "lrmd_rsc_exec", "lrmd_rsc_userdata_str": label, "lrmd_exec_rc": code,
                "lrmd_exec_op_status": "0",
            ])
    }

    @Test func refusedConnectionIsRetriedUntilTheStartTimesOut() {
        var connection = RemoteConnection(node: "r1")
        let effects = connection.receive(.operationRequested(AgentRunID(1), request("start")))
        #expect(effects.contains(.arm(.operation(AgentRunID(1)), after: .seconds(17))))
        #expect(
            connection.receive(.socketChanged(.closed(socket(1), reason: "refused"))) == [
                .arm(.attempt, after: .seconds(1))
            ])
        #expect(
            connection.receive(.timerFired(.attempt)).first
                == .socket(.open(socket(2), RemoteAddress(host: "10.0.0.9"))))
        // The former attempt has nothing to say any more.
        #expect(connection.receive(.socketChanged(.opened(socket(1)))) == [])
        _ = connection.receive(.socketChanged(.closed(socket(2), reason: "refused")))
        let end = connection.receive(.timerFired(.operation(AgentRunID(1))))
        guard case .operated(AgentRunID(1), let outcome)? = end.last else { return #expect(Bool(false)) }
        #expect(outcome.status == .timedOut && outcome.exitReason.contains("refused"))
        #expect(connection.receive(.timerFired(.attempt)) == [])
    }

    @Test func remoteOperationIgnoresResultsOfUnrelatedOperations() throws {
        var connection = try connected()
        let run = AgentRunID(7)
        let commands = sent(connection.receive(.executionRequested(run, request("start", resource: "web"))))
        #expect(commands.map { $0["lrmd_op"] } == ["lrmd_rsc_register", "lrmd_rsc_exec"])
        let label = commands.last?.child("lrmd_calldata")?.children.first?["lrmd_rsc_userdata_str"]
        for other in ["other.7", "c.8", "c.x", ""] {
            #expect(connection.receive(.socketChanged(.received(socket(1), result(other)))) == [])
        }
        #expect(
            connection.receive(.socketChanged(.received(socket(1), result(label, code: "5")))) == [
                .cancel(.execution(run)), .executed(run, DelegatedOutcome(.done, .notInstalled)),
            ])
        #expect(connection.receive(.socketChanged(.received(socket(1), result(label)))) == [])
    }

    @Test func runningRemoteOperationFailsWhenTheConnectionIsLost() throws {
        var connection = try connected()
        _ = connection.receive(.executionRequested(AgentRunID(7), request("start", resource: "web")))
        let effects = connection.receive(.socketChanged(.closed(socket(1), reason: "reset")))
        #expect(effects.first == .lost(reason: "reset"))
        guard case .executed(AgentRunID(7), let outcome)? = effects.last else { return #expect(Bool(false)) }
        #expect(outcome.status == .error)
        let monitor = connection.receive(.operationRequested(AgentRunID(2), request("monitor", interval: 5000)))
        guard case .operated(_, let failure)? = monitor.last else { return #expect(Bool(false)) }
        #expect(failure.status == .error)
        let stop = connection.receive(.operationRequested(AgentRunID(3), request("stop")))
        #expect(stop.first == .left(.lost) && stop.last == .settled(isConnected: false))
    }

    @Test func migratedRemoteConnectionIsNotReportedAsLost() throws {
        var connection = try connected()
        _ = connection.receive(.operationRequested(AgentRunID(2), request("migrate_to")))
        let news = XMLElement("lrmd_notify", ["lrmd_op": "lrmd_rsc_new_client"])
        _ = connection.receive(.socketChanged(.received(socket(1), news)))
        let effects = connection.receive(.operationRequested(AgentRunID(3), request("stop")))
        #expect(effects.first == .left(.handedOver))
        #expect(effects.last == .operated(AgentRunID(3), DelegatedOutcome(.done, .ok)))
    }

    @Test func randomMessagesFromTheRemoteDaemonDoNotCrashTheConnection() throws {
        var connection = try connected()
        let names = ["lrmd_reply", "lrmd_notify", "lrmd_ipc_proxy", "x"]
        let values = ["", "-1", "99999999999999999999", "c.18446744073709551616", "lrmd_rsc_exec", "register"]
        var generator = SeededGenerator(seed: 4)
        for _ in 0..<2000 {
            var message = XMLElement(names[Int(generator.next() % 4)])
            for name in [
                "lrmd_op", "lrmd_rc", "lrmd_remote_msg_id", "lrmd_rsc_userdata_str", "lrmd_exec_rc",
                "lrmd_exec_op_status", "lrmd_clientid",
            ] {
                message[name] = values[Int(generator.next() % 6)]
            }
            _ = connection.receive(.socketChanged(.received(socket(1), message)))
        }
    }
}
