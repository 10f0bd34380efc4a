import APIMessages
import Agents
import CIB
import Fencing
import ResourceManager
import Testing
import XMLTree

@testable import PacemakerServices

/// Clients that ask the daemons to run agents and the scheduler on their behalf.
@Suite struct ExecutorAndSchedulerIPCTests {
    private var talk: IPCHarness
    private static let agent = "lrmd_class='ocf' lrmd_provider='p' lrmd_type='T'"
    private static let monitor = "lrmd_rsc_action='monitor' lrmd_rsc_interval='1000'"

    init() throws {
        talk = try IPCHarness(
            """
            <configuration><crm_config/><nodes/><resources><clone id="c"><primitive id="web" class="lsb" type="apache"/></clone>
            </resources><constraints/></configuration><status/>
            """)
        for (id, user) in [(UInt64(1), "root"), (2, "root"), (3, "guest")] {
            talk.connect(id, to: .executor, as: user)
            try talk.say("<c lrmd_op='register'/>", by: id)
        }
    }

    /// The reply's code.
    @discardableResult private mutating func ask(
        _ command: String, _ attributes: String = "", of name: String = "own", options: Int = 0, by id: UInt64 = 1
    ) throws -> String? {
        try talk.say(
            "<c lrmd_op='lrmd_rsc_\(command)' lrmd_callopt='\(options)'><lrmd_calldata><lrmd_rsc lrmd_rsc_id='\(name)' \(attributes)/>"
                + "</lrmd_calldata></c>", by: id)
        return talk.told[id]?.last { $0.name == "lrmd_reply" }?["lrmd_rc"]
    }

    /// What a program has heard of operations: action, code and status.
    private func results(_ id: UInt64 = 1) -> [String] {
        (talk.told[id] ?? []).filter { $0["lrmd_op"] == "lrmd_rsc_exec" }.map { notice in
            ["lrmd_rsc_action", "lrmd_exec_rc", "lrmd_exec_op_status"].compactMap { notice[$0] }.joined(separator: " ")
        }
    }

    @Test(arguments: [(0, 3), (4, 2)]) mutating func executorClientChoosesWhetherUnchangedMonitorResultsAreReported(
        options: Int, count: Int
    )
        throws
    {
        try ask("register", Self.agent)
        try ask("exec", Self.monitor, options: options)
        for code: Int32 in [0, 0, 7] {
            #expect(talk.finishAgents(.exited(code)).map(\.arguments) == [["monitor"]])
            talk.wait()
        }
        #expect(results().count == count && results().last == "monitor 7 0")
        #expect(try ask("cancel", Self.monitor) == "0")
        #expect(try ask("cancel", Self.monitor) == "-95")
        #expect(results().last == "monitor 7 1")
    }

    @Test mutating func executorClientChoosesWhetherOtherPrivilegedClientsReceiveItsResults() throws {
        try ask("register", Self.agent)
        try ask("exec", "lrmd_rsc_action='start'")
        try ask("exec", "lrmd_rsc_action='reload'", options: 2)
        #expect(talk.finishAgents().map(\.arguments) == [["start"]])
        #expect(talk.finishAgents().map(\.arguments) == [["reload"]])
        #expect([1, 2, 3].map(results) == [["start 0 0", "reload 0 0"], ["start 0 0"], []])
    }

    @Test mutating func unprivilegedUserIsDeniedAllExecutorCommands() throws {
        try ask("register", Self.agent)
        for command in ["register", "exec", "cancel", "info", "unregister"] {
            #expect(try ask(command, "\(Self.agent) \(Self.monitor)", by: 3) == "-13")
        }
        #expect(talk.work.isEmpty)
    }

    @Test func remoteNodeClientsCannotConnectToTheExecutorOrScheduler() {
        var remotes = RemoteClients()
        for service in ["lrmd", "pengine"] {
            let hello = XMLElement("m", ["lrmd_ipc_session": "s", "lrmd_ipc_op": "new", "lrmd_ipc_server": service])
            if case .events = remotes.handle(hello, of: "r1") { Issue.record("\(service) is served") }
        }
    }

    @Test mutating func clusterResourcesCanBeQueriedButNotControlledThroughTheExecutor() throws {
        #expect(try ask("info", of: "web") == "0" && talk.told[1]?.last?["lrmd_type"] == "apache")
        for name in ["web", "web:1"] {
            #expect(try ask("register", Self.agent, of: name) == "-16")
            #expect(try ask("exec", "lrmd_rsc_action='stop'", of: name) == "-16")
            #expect(try ask("unregister", of: name) == "-16")
        }
        #expect(talk.work.isEmpty)
    }

    @Test mutating func executorClientCannotControlItsResourceOnceTheCIBDefinesThatID() throws {
        try ask("register", Self.agent)
        try talk.change(
            .create(XMLElement("primitive", ["id": "own", "class": "lsb", "type": "x"]), in: .section(.resources)))
        #expect(try ask("exec", "lrmd_rsc_action='stop'") == "-16")
        #expect(try ask("unregister") == "0")
    }

    @Test mutating func executorQueuesUpTo1000OperationsAndCompletesThemAll() throws {
        try ask("register", "lrmd_class='stonith' lrmd_type='fence_x'")
        try ask("exec", "lrmd_rsc_action='start'")
        for _ in 1..<1000 { try ask("exec", "lrmd_rsc_action='monitor'") }
        #expect(try ask("exec", "lrmd_rsc_action='monitor'") == "-28")
        while !talk.finishAgents().isEmpty {}
        #expect(results().count == 1000)
    }

    @Test mutating func unregisteringResourceCancelsItsRecurringOperationEvenIfRequestedTwice() throws {
        try ask("register", Self.agent)
        for _ in 0..<2 {
            try ask("exec", "lrmd_rsc_action='stop' lrmd_rsc_interval='200'")
            talk.finishAgents()
        }
        try ask("unregister")
        talk.wait()
        #expect(talk.finishAgents().isEmpty && results().last == "stop 0 1")
    }

    @Test mutating func unregisteringResourceCancelsItsQueuedOperationsButNotTheRunningOne() throws {
        try ask("register", Self.agent)
        for action in ["start", "promote", "demote"] { try ask("exec", "lrmd_rsc_action='\(action)'") }
        #expect(try ask("unregister") == "-115")
        #expect(talk.finishAgents().count == 1 && talk.finishAgents().isEmpty)
        #expect(results() == ["demote 0 1", "promote 0 1", "start 0 0"])
        #expect(talk.told[1]?.last?["lrmd_rsc_deleted"] == "1")
    }

    @Test(arguments: [0, 3]) mutating func recurringMonitorSurvivesClientDisconnectUnlessTheClientOptedOut(options: Int)
        throws
    {
        try ask("register", Self.agent, options: options)
        try ask("exec", Self.monitor)
        talk.finishAgents()
        talk.receive(.disconnected(1))
        talk.wait()
        #expect(talk.finishAgents().count == (options == 0 ? 1 : 0))
    }

    @Test mutating func fenceDeviceIsRegisteredOnStartAndUnregisteredOnStop() throws {
        try ask("register", "lrmd_class='stonith' lrmd_type='fence_x'")
        for action in ["start", "stop"] {
            try ask("exec", "lrmd_rsc_action='\(action)'")
            while !talk.finishAgents().isEmpty {}
        }
        #expect(results() == ["start 0 0", "stop 0 0"])
        #expect(talk.requests == ["fence_x", nil].map { .registerFencing(.fenceDevice("own", agent: $0)) })
    }

    @Test mutating func schedulerRequestQueueIsLimitedToEight() throws {
        for id: UInt64 in 10..<20 {
            talk.connect(id, to: .scheduler)
            try talk.say("<m crm_task='pe_calc' reference='r'><crm_xml><cib/></crm_xml></m>", by: id)
        }
        for _ in 0..<10 { talk.receive(.jobFinished(.scheduleComputed(.failed("it is no CIB")))) }
        #expect(talk.work.count == 8)
    }

    @Test mutating func schedulerSkipsQueuedRequestsOfDisconnectedClients() throws {
        for id: UInt64 in [4, 5, 6] {
            talk.connect(id, to: .scheduler)
            try talk.say("<m crm_task='pe_calc' reference='r\(id)'><crm_xml><cib/></crm_xml></m>", by: id)
        }
        talk.receive(.disconnected(5))
        for count in 1...2 {
            #expect(talk.work.count == count)
            talk.receive(.jobFinished(.scheduleComputed(.failed("it is no CIB"))))
        }
        #expect(talk.work.count == 2)
        #expect([4, 5, 6].map { talk.told[$0]?.last?["reference"] } == ["r4", nil, "r6"])
        #expect(talk.told[6]?.last?["config-errors"] == "1")
    }
}
