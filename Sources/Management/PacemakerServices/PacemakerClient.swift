package import APIMessages
internal import Basics
internal import ResourceManager
package import XMLTree

/// A connected Pacemaker client.
package struct PacemakerClient: Sendable, Equatable {
    /// The connection ID, which is never reused.
    package var id: UInt64
    package var service: PacemakerService
    package var processID: Int32
    /// The client's user and program name. The program name is the process name until the client registers a name of
    /// its own.
    package var identity: ClientIdentity
    /// The remote node that the client runs on, or `nil` for a local client.
    var remote: String?
    var pendingRequestCount = 0
    /// The notifications that the client has subscribed to, by their Pacemaker names.
    var topics: Set<String> = []
    /// The CIB as it was last sent to the client, from which its next change notification is computed; `nil` if none
    /// was sent.
    var known: XMLElement?

    package init(id: UInt64, service: PacemakerService, processID: Int32, identity: ClientIdentity) {
        self.id = id
        self.service = service
        self.processID = processID
        self.identity = identity
    }

    /// The connection ID in the UUID format that clients expect.
    var uuid: String {
        func digits(_ number: UInt64, _ count: Int) -> String {
            String(number, radix: 16).leftPadded(to: count, with: "0")
        }
        return "\(digits(UInt64(UInt32(bitPattern: processID)), 8))-0000-4000-8000-\(digits(id & 0xFFFF_FFFF_FFFF, 12))"
    }

    /// The client's name in the fencing history, such as `stonith_admin.317`.
    var title: String { "\(identity.client).\(processID)" }
}

/// A client's message with the context needed to answer it.
struct ClientCall: Sendable {
    var ipcClient: PacemakerClient
    var content: XMLElement
    /// The node that the client runs on.
    var node: String
    var time: WallTime

    subscript(_ attribute: String) -> String? { content[attribute] }
}

/// The content of a message to a client.
package enum ClientMessageBody: Sendable, Equatable {
    case element(XMLElement)
    /// A whole CIB, wrapped in the otherwise empty elements listed in `inside`, outermost first. The CIB is kept apart
    /// from its wrapper because it is large and many clients share it.
    case document(XMLElement, inside: [XMLElement])
}

extension ClientMessageBody {
    /// The content as a single element.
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

/// The next step in handling a client's message. A handler typically makes one or more requests to the resource manager
/// and then replies; `then` gives the step that follows.
enum Step: Sendable {
    case ask(ClientRequest, then: @Sendable (ClientResponse) -> Step)
    /// Evaluates an XPath expression and passes the paths of the matches to `then`. An invalid expression gives an
    /// empty list. An expression that is too expensive to evaluate gives `nil`.
    case select(String, in: XMLElement, then: @Sendable ([XMLIndexPath]?) -> Step)
    /// Passes a command to the `ClientExecutor` and sends its reply.
    case execute(ExecutorCommand)
    /// Runs the scheduler on a CIB.
    case schedule(XMLElement, then: @Sendable (ScheduleOutcome) -> Step)
    /// Sends the answer as a response if the client is waiting for one, and otherwise as an event.
    indirect case answer(ClientMessageBody, then: Step = .end)
    /// Acknowledges the message if the client is waiting for that. The actual answer follows as an event.
    indirect case acknowledge(XMLElement, then: Step = .end)
    indirect case tell(XMLElement, then: Step = .end)
    /// Subscribes the client to a type of notification (`topic`) if the flag is true, and unsubscribes it otherwise.
    indirect case follow(topic: String, Bool, then: Step = .end)
    /// Records the name that the client registered.
    indirect case introduce(name: String, then: Step = .end)
    /// Lets the server parse the client's large message, because the user's ACLs allow a message of that size.
    case resumeReading
    case disconnect(reason: String)
    case end

    static func answer(_ element: XMLElement) -> Step { .answer(.element(element)) }
}

/// Returns the `ack` element that acknowledges a message. `status` is a Pacemaker exit code; 112 means that the result
/// is not known yet.
func acknowledgement(_ status: Int = 112) -> XMLElement {
    XMLElement("ack", ["function": "lockstep", "line": "0", "status": String(status)])
}
