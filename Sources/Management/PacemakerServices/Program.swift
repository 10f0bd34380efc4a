package import APIMessages
internal import ClusterTypes
internal import ResourceManager
package import XMLTree

/// A connected program.
package struct Program: Sendable, Equatable {
    /// Of its connection; never used again for another.
    package var id: UInt64
    package var service: PacemakerService
    package var processID: Int32
    /// Who it is. What it calls itself replaces the name of the process.
    package var identity: ClientIdentity
    /// The remote node where it runs; `nil` on this machine.
    var remote: String?
    var openQuestions = 0
    /// What it wants to be told, by the incumbent's names.
    var topics: Set<String> = []
    /// The CIB as the program knows it: what it was told last.
    var known: XMLElement?

    package init(id: UInt64, service: PacemakerService, processID: Int32, identity: ClientIdentity) {
        self.id = id
        self.service = service
        self.processID = processID
        self.identity = identity
    }

    /// By which programs name a connection: in the form of a UUID.
    var uuid: String {
        func digits(_ number: UInt64, _ count: Int) -> String {
            let text = String(number, radix: 16)
            return String(repeating: "0", count: max(0, count - text.count)) + text
        }
        return "\(digits(UInt64(UInt32(bitPattern: processID)), 8))-0000-4000-8000-\(digits(id & 0xFFFF_FFFF_FFFF, 12))"
    }

    /// As the fencing history names it: `stonith_admin.317`.
    var title: String { "\(identity.client).\(processID)" }
}

/// A message of a program, and what is to be known for the answer.
struct ProgramCall: Sendable {
    var program: Program
    var content: XMLElement
    /// The name of the node where the program runs.
    var node: String
    var time: WallTime

    subscript(_ attribute: String) -> String? { content[attribute] }
}

/// What a program is told.
package enum Saying: Sendable, Equatable {
    case element(XMLElement)
    /// A whole CIB inside elements without other content, the outermost first: large, and the same for many programs.
    case document(XMLElement, inside: [XMLElement])
}

extension Saying {
    /// All of it as one element.
    package var element: XMLElement {
        switch self {
        case .element(let element): return element
        case .document(let root, let enclosing):
            return enclosing.reversed().reduce(root) { content, element in
                var element = element
                element.children = [content]
                return element
            }
        }
    }
}

/// What a service does about a message: it asks the node, one question after the other, and tells the program.
enum Step: Sendable {
    case ask(ClientRequest, then: @Sendable (ClientResponse) -> Step)
    /// Finds what an XPath expression selects in a document; nothing when it is invalid, `nil` when it exceeds the work limit.
    case select(String, in: XMLElement, then: @Sendable ([XMLIndexPath]?) -> Step)
    /// Answers with what the executor of programs says to it.
    case execute(ExecutorCommand)
    /// Has the scheduler compute what a document asks for.
    case schedule(XMLElement, then: @Sendable (ScheduleOutcome) -> Step)
    /// The answer: where the program waits for one, else an event.
    indirect case answer(Saying, then: Step = .end)
    /// That the message has come, where the program waits to hear it; what it wants to know comes as an event.
    indirect case acknowledge(XMLElement, then: Step = .end)
    indirect case tell(XMLElement, then: Step = .end)
    /// From now on the program hears of this, or no longer.
    indirect case follow(topic: String, Bool, then: Step = .end)
    /// What the program calls itself.
    indirect case introduce(name: String, then: Step = .end)
    /// The user may send a message as large as the one that was announced.
    case readOn
    case disconnect(reason: String)
    case end

    static func answer(_ element: XMLElement) -> Step { .answer(.element(element)) }
}

/// That a message has come.
func acknowledgement(_ status: Int = 112) -> XMLElement {
    XMLElement("ack", ["function": "lockstep", "line": "0", "status": String(status)])
}
