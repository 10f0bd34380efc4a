internal import APIMessages
import CIB
import ClusterTypes
import Executor
import Fencing
import RemoteExecution

/// A request from a component to `ResourceManagerNode`, which passes it to the driver or to another component.
///
/// Effects are performed in order and depth first: all consequences of one effect come before the next effect.
enum ComponentEffect {
    /// An effect that is passed on unchanged to the driver, which performs the node's I/O.
    case emit(ResourceManagerNode.Effect)
    case publish(ClusterEvent.Kind)
    case exit(ExitReason)
    /// Sends a message to all members, including this node.
    case send(ManagerMessage)
    /// Changes the CIB on behalf of this daemon. An empty list of operations does nothing.
    case change([CIBOperation], for: PendingCIBChanges.Requester = .unattended)
    case controller(Controller.Event)
    case fencer(Fencer.Event)
    case fencingConcluded(FencingOutcome)
    /// An event for the executor of a remote node, or for this node's executor if `remote` is `nil`.
    case executor(OperationExecutor.Event, remote: String? = nil)
    case connection(RemoteConnection.Event, remote: String)
    case alert(AlertEvent)
    /// Evaluates the configuration's rules again, if it has any.
    case reevaluateRules

    // The remaining cases complete a client request.

    case changeForClient(CIBChange, RequestID, ClientRequest)
    /// Responds with the node's status, filtered by the client's ACLs if it has any.
    case respondWithStatus(RequestID, NodeStateAccess?)
    case changeFiles(ClusterFileChange, RequestID)
    case beginShutdown

    static func log(_ level: LogLevel, _ text: String) -> Self { .emit(.report(level, text)) }

    static func respond(_ id: RequestID, _ response: ClientResponse) -> Self { .emit(.respond(id, response)) }

    /// Interrupts the current transition and has the controller compute a new one.
    static func abortTransition(_ reason: String) -> Self { .controller(.reconsider(reason: reason, isUrgent: true)) }
}
