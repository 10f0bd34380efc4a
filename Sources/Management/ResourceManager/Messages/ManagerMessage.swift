internal import APIMessages
import Agents
import CIB
import ClusterTypes
import Executor
import Fencing
import XMLTree

/// What resource managers tell each other beside CIB changes; all members receive all of them in the agreed order.
enum ManagerMessage: Sendable, Equatable {
    case hello(Hello)
    /// The designated controller orders an operation.
    case execute(ExecutionOrder)
    /// A node tells what came of an operation; the designated controller may do so in place of a silent node.
    case reported(ActionReport)
    /// Who runs the operations of a node must drop what it remembers of a resource's recurring ones.
    case forget(resource: String, node: NodeStateID)
    /// The designated controller lets a node go.
    case shutDown(NodeID)
    case activity(ActivityAnnouncement)
    /// A member changed something that asks for a new schedule.
    case reconsider(reason: String)
    /// How busy the sender's machine is from now on.
    case load(LoadLevel)
    /// What the sender's clock shows.
    case clock(WallTime)
    case attribute(AttributeOrder)
    /// All members remember this of an attribute; `number` is that of the request at the member that sends it, 0 for none.
    case attributeNoted(AttributeNotes.Note, number: UInt64)
    /// An operator wants a node fenced; `isConfirmation`: vouches that it is down.
    case fencingWanted(FencingRequest, isConfirmation: Bool)
    case fencingStepRequested(FencingStep, executor: String)
    case fencingStepFinished(FencingStep.ID, FencingStep.Result)
    case fencingFinished(FencingOutcome)
    /// An operator wants the history of a node's fencing forgotten, or that of all.
    case fencingForgotten(target: String?)
    /// All members know a fence device or a level from now on, or forget it; `number` is that of the request at the member that sends it.
    case fencingRegistered(XMLElement, number: UInt64)
    /// Somebody wants to know whether a device answers a member, and what came of it: what is wrong, or `nil`.
    case deviceCheckWanted(DeviceCheck)
    case deviceChecked(DeviceCheck, complaint: String?)
    /// Every member keeps this secret; `number` is that of the request at the member that sends it, 0 for a copy of what that
    /// member has.
    case secret(Secret, number: UInt64)
    /// Every member changes its files, or first tries whether it could.
    case changeFiles(ClusterFileOrder)
    /// What came of it at the sender: `nil`, or why not.
    case changedFiles(ClusterFileOrder, refusal: String?)
}

/// What a member says about itself after every change of the group; the members know each other once all have.
struct Hello: Equatable {
    /// Differs at every start of the daemon.
    var incarnation: UInt64
    /// The ring in which this incarnation joined the group: the smallest is the longest standing member.
    var joined: RingID
    /// Whether the member was designated controller when the group changed.
    var isController: Bool
    /// What the member's node is called: a node without a name in corosync.conf is the only one that knows.
    var name = ""
    /// The number of CPUs of its node, which determines how many actions it runs at a time.
    var processors: UInt16 = 1
    /// What `standby` of its node must be, until a designated controller has taken the node in; `nil`: as it is.
    var startsInStandby: Bool?
    /// What its node has of the attributes that the document does not tell of.
    var attributes: [HeldAttributes.Entry] = []
    /// What it remembers of further ones.
    var notes: [AttributeNotes.Note] = []
    /// What its node has done, when it meets members that it has not met (see `OwnHistory`).
    var history: [XMLElement] = []
    /// Fence devices and levels that are registered beside the configuration.
    var registered: [XMLElement] = []
    /// What it knows of the fencing that is under way.
    var fencing = UnsettledFencing.Account()
}

/// A change of an attribute that the document does not, or not yet, tell of.
struct AttributeOrder: Equatable {
    var node: NodeID
    var change: NodeAttributeChange
    /// Of the request, at the member that sends it.
    var number: UInt64
}

/// An operation to run on a node.
struct ExecutionOrder: Equatable {
    var node: NodeID
    /// The remote node on which it runs, through that member's connection.
    var remote: String?
    var transition: Int64
    var action: Int64
    var request: OperationRequest
    /// The operation to end, when this is a cancellation of a recurring operation.
    var cancels: OperationKey?

    var place: OperationPlace { OperationPlace(member: node, remote: remote) }

    /// As the history calls it: `web_start_0`.
    var operationKey: String { (cancels ?? request.key).description }
}

/// What came of an operation.
struct ActionReport: Equatable {
    var node: NodeID
    /// The remote node on which it ran, through that member's connection.
    var remote: String?
    var transitionKey: String
    var key: OperationKey
    var status: ExecutionStatus
    var code: ResultCode
    var expectedCode: ResultCode
    var exitReason: String
    /// `on-fail=ignore`: the failure is remembered but not counted.
    var ignoresFailure: Bool
    /// The report is a cancellation's, not the operation's own.
    var isCancellation: Bool

    var place: OperationPlace { OperationPlace(member: node, remote: remote) }

    var judgement: OperationJudgement {
        OperationJudgement(
            status: status, code: code, expected: expectedCode,
            isProbe: key.operation == "monitor" && key.interval == .zero)
    }

    /// `ok`, or what went wrong, for people.
    var outcome: String {
        let words: String =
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
        return exitReason.isEmpty ? words : "\(words) (\(exitReason))"
    }
}

/// What the designated controller is doing.
struct ActivityAnnouncement: Equatable {
    var activity: ControllerActivity
    /// Of the document that an `.idle` was computed for.
    var version: CIBVersion
    /// How many `reconsider` of the present group configuration it takes account of.
    var considered: UInt64

    /// The controller tells only of beginnings and ends: in between, the others count what is reported.
    mutating func countEnd(of entry: InFlightActions.Entry) {
        guard case .transition(let id, let completed, let actions) = activity, entry.transition == Int64(id),
            completed < actions
        else { return }
        activity = .transition(id: id, completed: completed + 1, actions: actions)
    }
}
