import Agents
import ClusterTypes
import Executor
import XMLTree

/// What a program wants of the executor, concerning a resource of its own.
enum ExecutorCommand: Sendable {
    /// `dropsRecurring`: recurring operations end with the connection that ordered them.
    case register(String, AgentReference, dropsRecurring: Bool)
    /// `isOfCluster`: the cluster has a resource of that name.
    case unregister(String, isOfCluster: Bool = false)
    case describe(String)
    case execute(Order)
    case cancel(Order)
    /// Of one resource, or of all.
    case listRecurring(String?)
    /// Has all programs hear that the executor lives.
    case poke

    /// An operation, in the program's words.
    struct Order: Sendable {
        var resource: String
        var action: String
        /// In milliseconds, as are the next two; 0 for an operation that runs once.
        var interval: UInt32
        var timeout: UInt32
        var startDelay: UInt32
        /// The element with the parameters, which comes back with each result.
        var given: XMLElement?
        /// Comes back with each result.
        var label: String?
        /// Whether other programs do not hear of its results.
        var isPrivate: Bool
        /// Whether a result that is as the last one is not told.
        var tellsOnlyChanges: Bool

        /// `nil` without a resource or an action.
        ///
        /// - Parameter options: the bits of `lrmd_callopt`.
        init?(_ element: XMLElement?, options: Int) {
            guard let element, let resource = element["lrmd_rsc_id"], let action = element["lrmd_rsc_action"] else {
                return nil
            }
            func time(_ name: String) -> UInt32 { element[name].flatMap { UInt32($0) } ?? 0 }
            (self.resource, self.action, label) = (resource, action, element["lrmd_rsc_userdata_str"])
            (interval, timeout) = (time("lrmd_rsc_interval"), time("lrmd_timeout"))
            startDelay = time("lrmd_rsc_start_delay")
            given = element.child("attributes")
            (isPrivate, tellsOnlyChanges) = (options & 2 != 0, options & 4 != 0)
        }

        var parameters: [XMLElement.Attribute] {
            // A name that XML does not allow for an attribute has an element of its own.
            let others = given?.children("param").compactMap { pair in
                pair["name"].map { XMLElement.Attribute($0, pair["value"] ?? "") }
            }
            return (given?.attributes ?? []) + (others ?? [])
        }

        /// The same for this node's executor, which finds its times among the parameters.
        ///
        /// - Parameter call: names the order in all that comes of it.
        func request(of agent: AgentReference, call: Int32) -> OperationRequest {
            let times = [("interval", interval), ("timeout", timeout), ("start_delay", startDelay)].map {
                XMLElement.Attribute("CRM_meta_\($0)", String($1))
            }
            return OperationRequest(
                resource: resource, agent: agent,
                operation: action == "status" && agent.standard != .ocf ? "monitor" : action,
                attributes: parameters.filter { parameter in !times.contains { $0.name == parameter.name } } + times,
                transitionKey: String(call))
        }
    }
}
