internal import APIMessages
import Agents
import Basics
import CIB
import Executor
import Fencing
import Replication
import XMLTree

/// The messages between resource managers, apart from CIB changes. All members receive all of them in the agreed order.
enum ManagerMessage: Sendable, Equatable {
    case hello(Hello)
    /// The DC requests an operation.
    case execute(ActionRequest)
    /// A node reports the result of an operation. The DC may report it on behalf of a node that does not respond.
    case reported(ActionReport)
    /// A resource's operation history on a node was deleted, for example by a cleanup. The executor on that node must
    /// drop the resource's recurring operations.
    case forget(resource: String, node: NodeStateID)
    /// The DC permits a node to shut down.
    case shutDown(NodeID)
    /// The sender is about to leave in a clean shutdown.
    case departing(DepartureNotice)
    case activity(ActivityAnnouncement)
    /// The DC says when it will retry the resources that have failed on every node.
    case retriesPlanned([PlannedRetry])
    /// What the sender remembers of deleted resources (`DeletedResources.element`), after a membership change.
    case deletedResources(XMLElement)
    /// The DC's `ControllerFacts.element`. Since protocol version 5.
    case facts(XMLElement)
    /// Asks a member to reload a service. It answers with `serviceReloaded`.
    case reloadService(ServiceReload)
    case serviceReloaded(key: String, failure: String?)
    /// Asks the DC for a new transition, because the sender has made a change that affects scheduling.
    case reconsider(reason: String)
    /// The sender's current load.
    case load(LoadLevel)
    /// The sender's wall clock time.
    case clock(WallTime)
    /// The longest recent pause of a node, as the sender measured it.
    case paused(NodePause)
    /// Why the sender cannot rely on the witness, or `nil` if it can again.
    case witnessProblem(String?)
    /// Whether the sender's daemon is enabled at boot, which is assumed in each new view.
    case enabledAtBoot(Bool)
    /// The sender's crashes and invariant violations. Each new view assumes none.
    case defects(NodeDefects)
    /// Replaces the sender's findings from one `NodeFindings.Source`. Each new view assumes none.
    case findings(source: UInt8, [NodeFinding])
    /// Asks a member to run a task. It answers with `taskFinished`.
    case runTask(NodeTask, node: NodeID, number: UInt64)
    /// `origin` and `number` identify the request, and `text` is the task's output or the reason for its failure.
    case taskFinished(origin: NodeID, number: UInt64, isSuccess: Bool, text: String)
    case notification(NotificationStep)
    case attribute(AttributeUpdate)
    /// Tells all members to remember a transient attribute that has no place in the CIB: one that was deleted, or one
    /// that belongs to a node that has never joined. `number` identifies the client request on the sending node, or is
    /// 0 if no client is waiting.
    case attributeNoted(AttributeNotes.Note, number: UInt64)
    /// Requests fencing of a node. With `isConfirmation`, an administrator confirms that the node is already down.
    case fencingWanted(FencingRequest, isConfirmation: Bool)
    case fencingStepRequested(FencingStep, executor: String)
    case fencingStepFinished(FencingStep.ID, FencingStep.Result)
    case fencingFinished(FencingOutcome)
    case fencingEvidence(FencingEvidence)
    /// Clears the fencing history of `target`, or of all nodes if it is `nil`.
    case fencingForgotten(target: String?)
    /// Registers or unregisters a fence device or level. `number` identifies the request on the sender.
    case fencingRegistered(XMLElement, number: UInt64)
    /// Asks a member to check a fence device. The member replies with `deviceChecked`, whose `complaint` describes the
    /// problem or is `nil` if the device works.
    case deviceCheckRequested(DeviceCheck)
    case deviceChecked(DeviceCheck, complaint: String?)
    /// Tells every member to store a secret resource parameter. `number` identifies the client request on the sending
    /// node. It is 0 if the sender is only sharing a copy of an existing secret.
    case secret(Secret, number: UInt64)
    /// Every member changes corosync.conf or the authentication key, or does a dry run of the change.
    case changeFiles(ClusterFileRequest)
    /// A member's response to `changeFiles`. `refusal` is `nil` on success; otherwise it says why the member cannot
    /// make the change.
    case changedFiles(ClusterFileRequest, refusal: String?)
}

/// The state report that each member sends to all others after every membership change. The new membership takes effect
/// once every member's report has arrived.
struct Hello: Equatable {
    /// A number that identifies this run of the sender's daemon. It differs at every start.
    var incarnation: UInt64
    /// The Totem ring in which the sender's daemon joined the cluster. The DC election uses it to find the
    /// longest-standing member, which has the lowest ring ID.
    var joined: RingID
    /// Whether the member was the DC when the group changed.
    var isController: Bool
    /// The node's name. If corosync.conf does not specify it, only the node itself knows it.
    var name = ""
    /// The number of CPUs on the sender's node, which determines how many actions the node runs at a time.
    var processors: UInt16 = 1
    /// The `standby` value to set when the DC records the node as a member, or `nil` to leave it unchanged.
    var startsInStandby: Bool?
    /// The node's private and dampened attributes.
    var attributes: [AttributeStore.Entry] = []
    /// The transient attributes that the sender remembers outside the CIB: the names of deleted attributes, and
    /// attributes set for nodes that have never joined.
    var notes: [AttributeNotes.Note] = []
    /// The actions that the node has received and not reported yet.
    var actions: [InFlightActions.Entry] = []
    /// The fence devices and levels that are registered outside the configuration.
    var registered: [XMLElement] = []
    /// The fencing operations that the member knows are in progress.
    var fencing = DeferredFencing.Report()
    /// The evidence on which this member has just excluded other nodes.
    var proofs: [FailureDetection.Proof] = []
    /// The private and dampened attributes of all remote nodes.
    var remoteAttributes: [AttributeStore.RemoteEntry] = []
    /// As in `ManagerMessage.witnessProblem`.
    var witnessProblem: String?
    var details: FencingMember.Details?
    /// As in `CrashRecovery.report`.
    var crashReport: String?
    /// The IDs of the nodes that the journal lists as down, separated by spaces. It is sent only with `crashReport`.
    var downNodes = ""
}

/// What a node says at the end of its shutdown. See `ShutdownSequence`.
struct DepartureNotice: Equatable {
    enum Stage {
        /// The node stays only so that others keep quorum until they are ready too.
        case ready
        /// The node has stopped everything except `leftRunning`, and will run no more actions.
        case final
    }

    var stage: Stage
    var leftRunning: [String] = []
    /// The resources that may be running too, although the operation history does not show them.
    var unrecorded: [String] = []
}

/// A change of a private or dampened attribute.
struct AttributeUpdate: Equatable {
    /// The cluster node, or `nil` for the remote node that `change` names.
    var node: NodeID?
    var change: NodeAttributeChange
    /// The number of the client request on the sending node that is waiting for this update.
    var number: UInt64
}

/// A request to run an operation on a node.
struct ActionRequest: Equatable {
    var node: NodeID
    /// The remote node to run the operation on, through the connection that `node` hosts; `nil` to run it on `node`
    /// itself.
    var remote: String?
    var transition: Int64
    var action: Int64
    var request: OperationRequest
    /// The recurring operation to cancel, if this is a cancellation.
    var cancels: OperationKey?

    var place: OperationTarget { OperationTarget(member: node, remote: remote) }

    /// The key in the operation history, such as `web_start_0`.
    var operationKey: String { (cancels ?? request.key).description }
}

/// The result of an operation.
struct ActionReport: Equatable {
    var node: NodeID
    /// The remote node that the operation ran on, through the connection that `node` hosts; `nil` if it ran on `node`
    /// itself.
    var remote: String?
    var transitionKey: String
    var key: OperationKey
    var status: ExecutionStatus
    var code: ResultCode
    var expectedCode: ResultCode
    var exitReason: String
    /// Whether the operation has `on-fail=ignore`, so that a failure is recorded but does not increase the fail count.
    var ignoresFailure: Bool
    /// Whether this is the result of a cancellation rather than of the operation itself.
    var isCancellation: Bool
    /// Whether the reporting node has already updated the fail count; otherwise the DC does.
    var isCounted = false

    var place: OperationTarget { OperationTarget(member: node, remote: remote) }

    var judgement: OperationEvaluation {
        OperationEvaluation(
            status: status, code: code, expected: expectedCode,
            isProbe: key.operation == "monitor" && key.interval == .zero)
    }

    /// The result as text: `ok`, or a description of the failure.
    var outcome: String { exitReason.isEmpty ? result : "\(result) (\(exitReason))" }

    /// The outcome without the exit reason, which not every user may see.
    var result: String {
        switch status {
        case .done, .error, .hardError, .fatalError: code.description
        case .pending: "pending"
        case .cancelled: "cancelled"
        case .timedOut: "timed out"
        case .notSupported: "not supported"
        case .notInstalled: "not installed"
        case .notConnected: "not connected"
        case .invalid: "invalid"
        case .noFenceDevice: "no fence device"
        case .noSecrets: "no secrets"
        }
    }
}

/// The message in which the DC tells all members what it is doing: it is idle, running the scheduler, or executing a
/// transition.
struct ActivityAnnouncement: Equatable {
    var activity: ControllerActivity
    /// The DC's CIB version when it sent this message. If the DC reported being idle and the configuration has changed
    /// since, the members know that the report is out of date.
    var version: CIBVersion
    /// The number of requests for a new transition (`reconsider` messages) that the DC had received since the last
    /// membership change. A member that has counted more knows that an idle report is out of date.
    var requestCount: UInt64

    /// Adds one to the number of completed actions if `entry` belongs to the current transition. The DC reports only
    /// the start and end of a transition, so the other members count its progress themselves.
    mutating func countEnd(of entry: InFlightActions.Entry) {
        guard case .transition(let id, let completed, let actions) = activity, entry.transition == Int64(id),
            completed < actions
        else { return }
        activity = .transition(id: id, completed: completed + 1, actions: actions)
    }
}
