import APIClient
import APIMessages
import Agents
import Basics
import CIB
import Fencing
import XMLTree

@testable import CRMShell
@testable import CRMSyntax
@testable import CommandSession
@testable import NodeSupport
@testable import ToolSupport

/// An in-memory cluster that applies changes as a real node does, and otherwise behaves as the test specifies.
final class TestCluster: ClusterConnection {
    var stored: CIBDocument
    var isLive = true
    /// Changes that are refused as outdated before one is accepted; another user's edit comes with each.
    var conflicts: [CIBOperation] = []
    /// Answers to `activity`, the last one repeats.
    var activities: [NodeStatus] = [NodeStatus(node: "n1", members: ["n1", "n2"])]
    var statusRequestCount = 0
    var calls: [String] = []
    /// Fence devices that do not answer.
    var deafDevices: Set<String> = []
    /// Whether a node is away when its device has answered.
    var wasGone = true
    var changes: [[CIBOperation]] = []

    init(_ configuration: [String] = []) throws {
        stored = try CIBDocument(
            parsing: Array(
                """
                <cib crm_feature_set="3.16.2" validate-with="pacemaker-3.9" epoch="1" num_updates="0" admin_epoch="0" \
                have-quorum="1" dc-uuid="1"><configuration><crm_config/><nodes><node id="1" uname="n1"/>\
                <node id="2" uname="n2"/></nodes><resources/><constraints/></configuration><status/></cib>
                """.utf8))
        var draft = ConfigurationDraft(stored)
        for line in configuration {
            for (_, words, _) in try splitLines(line) { try draft.add(try parseStatement(words)) }
        }
        stored = try CIBDocument(draft.edited)
    }

    func document() -> CIBDocument { stored }

    func query(xpath: String) throws(CommandFailure) -> [XMLElement] {
        do { return try stored.query(xpath: xpath) } catch { throw CommandFailure(error) }
    }

    func change(_ operations: [CIBOperation], expecting version: CIBVersion?) throws(CommandFailure) -> CIBVersion {
        let origin = CIBOrigin(node: "n1", client: "test", user: "root", seconds: 0)
        if !conflicts.isEmpty {
            do { try stored.apply(CIBChange([conflicts.removeFirst()], origin: origin)) } catch {
                throw CommandFailure(error)
            }
            throw CommandFailure(.outdated, "the CIB is at another version")
        }
        do {
            try stored.apply(CIBChange(operations, expectedVersion: version, origin: origin))
        } catch {
            throw CommandFailure(error)
        }
        changes.append(operations)
        return stored.version
    }

    func activity() -> NodeStatus? {
        guard isLive else { return nil }
        statusRequestCount += 1
        return activities.count > 1 ? activities.removeFirst() : activities.first
    }

    func facts() -> ControllerFacts { activities.first?.facts ?? ControllerFacts() }

    func perform(_ request: ClientRequest) throws(CommandFailure) {
        switch request {
        case .cleanup(let resource, let node): calls.append("cleanup \(resource ?? "all") on \(node ?? "all")")
        case .refresh(let resource, let node): calls.append("refresh \(resource ?? "all") on \(node ?? "all")")
        case .reportFailure(let resource, let node): calls.append("fail \(resource) on \(node)")
        case .fence(let node, let action, let isFencingTest, _, _):
            calls.append("fence \(node) \(action)\(isFencingTest ? " on trial" : "")")
        case .checkDevice(let device, _, _):
            if deafDevices.contains(device) { throw CommandFailure(.failure, "no answer") }
        case .registerFencing(let element): calls.append("register \(element.compact())")
        case .forgetFencing(let node): calls.append("forget fencing of \(node ?? "all")")
        case .confirmFenced(let node): calls.append("confirm \(node)")
        case .setAttribute(let change): record(change)
        case .setSecret(let resource, let parameter, let value):
            calls.append("secret \(parameter) of \(resource): \(value ?? "none")")
        case .shutDown: calls.append("shutdown")
        case .shutDownLast: calls.append("shutdown last")
        default: throw CommandFailure(.unavailable, "the test cluster does not support \(request)")
        }
    }

    func fencing() -> [FencingEvent] {
        var success = FencingEvent(
            target: "n2", action: "reboot", state: .succeeded, executor: "n1", client: "controller", origin: "n1",
            completed: 60)
        success.wasGone = wasGone
        return [
            success,
            FencingEvent(
                target: "n2", action: "off", state: .failed(reason: "no device"), client: "root", origin: "n1",
                completed: 120),
        ]
    }

    private func record(_ change: NodeAttributeChange) {
        var words = ["\(change.node) \(change.name)=\(change.value ?? "nothing") \(change.lifetime.rawValue)"]
        if change.part != .value { words.append(change.part.rawValue) }
        if let delay = change.delay { words.append("after \(delay)") }
        if change.allowsUnknownNode { words.append("for a stranger") }
        if change.isPrivate { words.append("private") }
        if let set = change.set { words.append("in \(set)") }
        calls.append(words.joined(separator: " "))
    }

    func followEvents(_ receive: (String) -> Bool) {
        _ = receive(#"{"time":0.25,"event":"node-lost","node":"n2"}"#)
    }
}

extension NodeStatus {
    /// The status of a quorate, idle member, unless the arguments say otherwise.
    init(
        node: String, members: [String] = [], isQuorate: Bool = true, isWaitingForAll: Bool = false,
        nodesWithOtherKey: [String] = [], controller: String? = nil, phase: Phase = .member,
        work: ControllerActivity = .idle,
        pendingActions: [PendingAction] = [], fencing: [FencingProgress] = []
    ) {
        func named(_ name: String) -> NamedNode { NamedNode(id: NodeID(UInt32(name.dropFirst()) ?? 1), name: name) }
        self.init(
            node: named(node), phase: phase, members: members.map(named), isQuorate: isQuorate,
            isWaitingForAll: isWaitingForAll, nodesWithOtherKey: nodesWithOtherKey, controller: controller,
            activity: work,
            pendingActions: pendingActions, fencing: fencing)
    }
}

/// The agents available in tests: `ocf:heartbeat:IPaddr2`, which requires `ip`, `Dummy` from two providers, and a BMC
/// fence agent.
final class TestAgents: AgentSource {
    let catalog = AgentCatalog(
        providers: [
            .init(directory: "/r/heartbeat", names: ["IPaddr2", "Dummy", "apache"]),
            .init(directory: "/r/lockstep", names: ["VirtualIP"]),
            .init(directory: "/r/pacemaker", names: ["Dummy", "Stateful"]),
        ], fenceDirectories: [.init(directory: "/sbin", names: ["fence_test"])])

    func metadata(of agent: AgentReference) -> AgentMetadata? {
        metadataText(of: agent).flatMap { try? AgentMetadata(parsing: $0) }
    }

    func source(of agent: AgentReference) -> String? {
        catalog.agents.contains(agent) ? (agent.type == "Stateful" ? "" : "ocf-shellfuncs") : nil
    }

    /// `state=bad` is the only value that the agents refuse; with `state=absent` they miss their program.
    func run(_ call: AgentCall) -> ProgramOutput? {
        if call.agent.standard == .stonith, call["ip"] == "nowhere" {
            let words =
                "2026-01-01 00:00:00,000 ERROR: Connection refused\n\n2026-01-01 00:00:00,001 ERROR: Please use '-h' for usage\n"
            return ProgramOutput(status: 1, text: Array(words.utf8))
        }
        if call.agent.standard == .stonith, call["username"] == "guest" {
            return ProgramOutput(
                status: 0, text: Array("2026-01-01 00:00:00,000 WARNING: few   rights\nStatus: ON\n".utf8))
        }
        guard catalog.agents.contains(call.agent) else { return nil }
        if call["state"] == "absent" {
            return ProgramOutput(status: 5, text: Array("ocf-exit-reason:no such program\n".utf8))
        }
        let isBad = call["state"] == "bad"
        if call.variables.contains(.init("OCF_TRACE_RA", "1")) {
            return ProgramOutput(status: 0, text: Array("+ exit 0\n".utf8))
        }
        return ProgramOutput(status: isBad ? 6 : 0, text: isBad ? Array("state is bad\n".utf8) : [])
    }

    func metadataText(of agent: AgentReference) -> String? {
        guard catalog.agents.contains(agent) else { return nil }
        if agent.standard == .stonith {
            return """
                <resource-agent name="fence_test"><parameters>
                <parameter name="ip" required="0"><shortdesc>IP address</shortdesc></parameter><parameter name="username"/>
                <parameter name="password"/><parameter name="plug"/><parameter name="port_as_ip"/>
                </parameters><actions><action name="status"/></actions></resource-agent>
                """
        }
        let isAddress = ["IPaddr2", "VirtualIP"].contains(agent.type)
        let parameters =
            isAddress
            ? """
            <parameter name="ip" required="1"><content type="string" default=""/></parameter>
            <parameter name="cidr_netmask"><content type="string"/></parameter>
            """ : "<parameter name=\"state\"><content type=\"string\"/></parameter>"
        return """
            <resource-agent name="\(agent.type)"><shortdesc>An agent</shortdesc><parameters>\(parameters)</parameters>
            <actions><action name="start"/><action name="stop"/><action name="monitor" interval="10s"/></actions></resource-agent>
            """
    }
}

/// The output and exit status of a command line.
struct Outcome {
    var status: Int32
    var output: String
    var errors: String
}

/// Runs a command line against an in-memory cluster.
func run(
    _ line: String, on cluster: TestCluster, input: [String] = [], isTerminal: Bool = false,
    environment: [String: String] = [:], width: Int? = nil, interruptions: Interruptions = Interruptions(),
    secretReader: ((String) -> String?)? = nil, asCrmsh: Bool = false, agents: any AgentSource = TestAgents()
) throws -> Outcome {
    var outcome = Outcome(status: 0, output: "", errors: "")
    var rest = input
    let console = Console(
        isTerminal: isTerminal, messageWidth: width, source: { rest.isEmpty ? nil : rest.removeFirst() },
        secretReader: secretReader,
        sink: { stream, text in if stream == .output { outcome.output += text } else { outcome.errors += text } })
    let session = Session(
        programName: "crm", console: console, environment: environment,
        facilities: SessionServices(
            connect: { options in
                guard case .file(let path)? = options.place else { return cluster }
                let origin = CIBOrigin(node: "n1", client: "test", user: "root", seconds: 0)
                return FileConnection(path: path, origin: origin)
            }, agents: { _ in agents }, now: { WallTime(seconds: 1_000_000_000) }, pause: { _ in },
            hostName: "n1", cancelWait: { _ in cluster.calls.append("end waiting") }, interruptions: interruptions),
        dispatcher: CommandTable())
    let words = try splitLines(line).first?.words ?? []
    outcome.status = runCommandLine(words, session, asCrmsh: asCrmsh)
    return outcome
}
