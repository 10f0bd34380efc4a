import APIMessages
import Agents
import Basics
import CIB
import Executor
import Fencing
import ResourceManager
import XMLTree

@testable import PacemakerServices

/// A test harness with Pacemaker IPC clients, the emulated daemons, and a resource manager that answers from a CIB.
struct IPCHarness {
    var daemons = PacemakerDaemons(executor: ExecutorSettings(nodeName: "n1"), fencer: FencerSettings(nodeName: "n1"))
    var document: CIBDocument
    /// The requests made to the resource manager, other than those for the CIB.
    private(set) var requests: [ClientRequest] = []
    /// By program, what it was told: responses and events, in order.
    private(set) var told: [UInt64: [XMLElement]] = [:]
    private(set) var responses: [UInt64: Int] = [:]
    /// The programs whose announced messages may be parsed.
    private(set) var permitted: [UInt64] = []
    /// The jobs that clients have requested and that the test has not taken yet.
    var work: [ClientJob] = []
    private var waiting: [(id: RequestID, version: CIBVersion)] = []

    init(_ configuration: String = "") throws {
        let start = #"<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="2">"#
        document = try CIBDocument(parsing: Array("\(start)\(configuration)</cib>".utf8))
    }

    mutating func connect(_ id: UInt64, to service: PacemakerService, as user: String = "root") {
        let identity = ClientIdentity(
            user: user, client: "program", subject: ACLSubject(restricted: user, groups: []))
        receive(.connected(PacemakerClient(id: id, service: service, processID: 7, identity: identity)))
    }

    mutating func say(_ text: String, by id: UInt64, waits: Bool = true) throws {
        receive(.clientSent(try XMLElement(parsing: text), by: id, number: waits ? 1 : nil))
    }

    /// The answer to what the program says.
    mutating func answer(_ text: String, to id: UInt64) throws -> XMLElement? {
        try say(text, by: id)
        return told[id]?.last
    }

    /// Simulates a change that another client makes.
    mutating func change(_ operation: CIBOperation) throws {
        _ = try document.apply(CIBChange([operation], origin: CIBOrigin(node: "n2", client: "", user: "", seconds: 0)))
        let due = waiting.filter { $0.version != document.version }
        waiting.removeAll { $0.version != document.version }
        for watch in due { receive(.responded(watch.id, .document(document.root, document.version))) }
    }

    /// Ends the runs of agents that were ordered so far, and returns their calls.
    @discardableResult mutating func finishAgents(_ ending: AgentOutcome.Ending = .exited(0)) -> [AgentInvocation] {
        let due = work
        work = []
        return due.compactMap { order in
            guard case .run(let run, let invocation) = order else { return nil }
            receive(.jobFinished(.agentFinished(run, AgentOutcome(ending))))
            return invocation
        }
    }

    /// Lets the timers that were armed so far fire.
    mutating func wait() {
        let due = work
        work = []
        for case .arm(let timer, _) in due { receive(.jobFinished(.timerFired(timer))) }
    }

    mutating func receive(_ event: PacemakerDaemons.Event) {
        var effects: [PacemakerDaemons.Effect] = []
        daemons.receive(event, at: .origin, wallTime: WallTime(seconds: 1000), into: &effects)
        for effect in effects {
            switch effect {
            case .respond(let saying, let id, _):
                responses[id, default: 0] += 1
                told[id, default: []].append(saying.element)
            case .tell(let saying, let id): told[id, default: []].append(saying.element)
            case .ask(let id, let request, _): respond(to: request, id)
            case .disconnect(let id, _): receive(.disconnected(id))
            case .work(let order): work.append(order)
            case .resumeReading(let id): permitted.append(id)
            case .sendToRemote: break  // No program is on a remote node.
            }
        }
    }

    private mutating func respond(to request: ClientRequest, _ id: RequestID) {
        switch request {
        case .queryCIB(xpath: let expression?):
            receive(.responded(id, .elements((try? document.query(xpath: expression)) ?? [])))
        case .queryCIB, .fencingConfiguration: receive(.responded(id, .elements([document.root])))
        case .awaitCIB(let version):
            if version == document.version {
                waiting.append((id, version))
            } else {
                receive(.responded(id, .document(document.root, document.version)))
            }
        case .status:
            let own = NamedNode(id: NodeID(1), name: "n1")
            let status = NodeStatus(
                node: own, phase: .member, members: [own, NamedNode(id: NodeID(2), name: "n2")], isQuorate: true,
                controller: "n2", activity: .idle)
            receive(.responded(id, .status(status)))
        case .attributes: receive(.responded(id, .elements(document.status.children)))
        case .fencingHistory: receive(.responded(id, .fencingHistory([])))
        case .changeCIB(let operations, _):
            requests.append(request)
            do {
                let origin = CIBOrigin(node: "n1", client: "", user: "", seconds: 0)
                let summary = try document.apply(CIBChange(operations, origin: origin))
                receive(.responded(id, .changed(summary.version, isDurable: true)))
            } catch {
                let code: ClientFailure.Code = error.code == .alreadyExists ? .exists : .invalid
                receive(.responded(id, .refused(ClientFailure(code, "\(error)", cause: error.code))))
            }
        default:
            requests.append(request)
            receive(.responded(id, .done))
        }
    }
}
