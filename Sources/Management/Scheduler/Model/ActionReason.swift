/// Why an action is scheduled or blocked. The description is the "due to" phrase of Pacemaker's transition summary.
package enum ActionReason: Sendable, Equatable, CustomStringConvertible {
    case definitionChanged, noNodeAvailable, multiplyActive, restartBackoff, noQuorum, quorumFreeze
    case housekeeping(RequiredActionReason)
    /// Another action, such as `db start`, is required, cannot run, or cannot be part of a live migration.
    case required(action: String), unrunnable(action: String), unmigratable(action: String)
    case colocation(with: String)
    /// Why a node is fenced or unfenced.
    case fencing(String)

    package var description: String {
        switch self {
        case .definitionChanged: "resource definition change"
        case .noNodeAvailable: "node availability"
        case .multiplyActive: "being multiply active"
        case .restartBackoff: "restart backoff"
        case .noQuorum: "no quorum"
        case .quorumFreeze: "quorum freeze"
        case .housekeeping(let reason): reason.rawValue
        case .required(let action): "required " + action
        case .unrunnable(let action): "unrunnable " + action
        case .unmigratable(let action): "unmigrateable " + action
        case .colocation(let resource): "colocation with " + resource
        case .fencing(let text): text
        }
    }
}
