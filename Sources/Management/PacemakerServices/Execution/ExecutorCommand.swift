import Agents
import Basics
import Executor
import XMLTree

/// A command that an external program sends to Pacemaker's executor API. It concerns a resource that such a program
/// registered, not a cluster resource.
enum ExecutorCommand: Sendable {
    /// Registers a resource with its name and agent. If `dropsRecurring` is true, its recurring operations are
    /// cancelled when the client that requested them disconnects.
    case register(String, AgentReference, dropsRecurring: Bool)
    /// Unregisters the resource with this name. `isClusterResource` is true if the cluster has a resource with the same name.
    case unregister(String, isClusterResource: Bool = false)
    case describe(String)
    case execute(Order)
    case cancel(Order)
    /// Lists the recurring operations of the named resource, or of all resources if the name is `nil`.
    case listRecurring(String?)
    /// Notifies all clients that the executor is alive.
    case poke

    /// An operation as requested by a client.
    struct Order: Sendable {
        var resource: String
        var action: String
        /// The interval in milliseconds, or 0 for a non-recurring operation. `timeout` and `startDelay` are also in
        /// milliseconds.
        var interval: UInt32
        var timeout: UInt32
        var startDelay: UInt32
        /// The element that holds the parameters. It is returned with each result.
        var given: XMLElement?
        /// Client data that is returned with each result.
        var label: String?
        /// Whether results are sent only to the requesting client.
        var isPrivate: Bool
        /// Whether a result is suppressed if it is the same as the previous one.
        var reportsOnlyChanges: Bool

        /// Parses the `lrmd_rsc` element of a request. Returns `nil` if the resource or action is missing.
        ///
        /// - Parameter options: The bits of `lrmd_callopt`.
        init?(_ element: XMLElement?, options: Int) {
            guard let element, let resource = element["lrmd_rsc_id"], let action = element["lrmd_rsc_action"] else {
                return nil
            }
            func time(_ name: String) -> UInt32 { element[name].flatMap { UInt32($0) } ?? 0 }
            (self.resource, self.action, label) = (resource, action, element["lrmd_rsc_userdata_str"])
            (interval, timeout) = (time("lrmd_rsc_interval"), time("lrmd_timeout"))
            startDelay = time("lrmd_rsc_start_delay")
            given = element.child("attributes")
            (isPrivate, reportsOnlyChanges) = (options & 2 != 0, options & 4 != 0)
        }

        var parameters: [XMLElement.Attribute] {
            // A parameter whose name is not a valid XML attribute name has its own element.
            let others = given?.children("param").compactMap { pair in
                pair["name"].map { XMLElement.Attribute($0, pair["value"] ?? "") }
            }
            return (given?.attributes ?? []) + (others ?? [])
        }

        /// Converts the operation into an executor request, with the times passed as meta-attributes.
        ///
        /// - Parameter call: The call ID that identifies the operation in all its results.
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
