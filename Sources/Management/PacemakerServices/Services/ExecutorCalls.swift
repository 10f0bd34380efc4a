internal import APIMessages
internal import AccessControl
import Agents
import Basics
import CIBReading
import ResourceManager
import XMLTree

/// Implements the protocol of Pacemaker's executor, which lets a client run agents for its own resources.
enum ExecutorCalls {
    /// The notification topic for commands and results.
    static let topic = "lrmd_notify"

    static func serve(_ call: ClientCall) -> Step {
        // Running an agent is equivalent to root access, and parameters may be secret.
        let isTrusted = call.ipcClient.identity.isPrivileged
        let subject = call.content.child("lrmd_calldata")?.child("lrmd_rsc")
        let options = call["lrmd_callopt"].flatMap { Int($0) } ?? 0
        switch call["lrmd_op"] {
        case "register":
            var reply = ExecutorMessage.reply(call["lrmd_is_ipc_provider"] == "true" ? .notSupported : .ok)
            reply["lrmd_op"] = "register"
            reply["lrmd_clientid"] = call.ipcClient.uuid
            reply["lrmd_protocol_version"] = "1.1"
            return .introduce(
                name: call["lrmd_clientname"] ?? call.ipcClient.identity.client,
                then: .follow(topic: topic, isTrusted, then: .answer(reply)))
        case "lrmd_rsc_poke": return .execute(.poke)
        case _ where !isTrusted: return refuse(.forbidden)
        case "lrmd_get_recurring": return .execute(.listRecurring(subject?["lrmd_rsc_id"]))
        case "lrmd_rsc_exec":
            guard let order = ExecutorCommand.Order(subject, options: options) else { return refuse(.invalid) }
            return unlessClusterResource(order.resource, .execute(order))
        case "lrmd_rsc_cancel":
            return ExecutorCommand.Order(subject, options: options).map { .execute(.cancel($0)) } ?? refuse(.invalid)
        case "lrmd_rsc_register":
            guard let name = subject?["lrmd_rsc_id"], let agent = subject.flatMap(agent) else {
                return refuse(.invalid)
            }
            return unlessClusterResource(name, .register(name, agent, dropsRecurring: options & 3 == 3))
        case "lrmd_rsc_unregister":
            guard let name = subject?["lrmd_rsc_id"] else { return refuse(.noDevice) }
            return unlessClusterResource(name, .unregister(name)) { _ in
                .execute(.unregister(name, isClusterResource: true))
            }
        case "lrmd_rsc_info":
            guard let name = subject?["lrmd_rsc_id"] else { return refuse(.noDevice) }
            return unlessClusterResource(name, .describe(name)) {
                .answer(
                    ExecutorMessage.description(
                        of: name, standard: $0["class"], provider: $0["provider"], type: $0["type"]))
            }
        default: return refuse(.notSupported)
        }
    }

    private static func refuse(_ code: ReplyCode) -> Step { .answer(ExecutorMessage.reply(code)) }

    private static func agent(_ element: XMLElement) -> AgentReference? {
        guard let standard = element["lrmd_class"].flatMap({ AgentStandard(rawValue: $0.lowercased()) }),
            let type = element["lrmd_type"]
        else { return nil }
        return AgentReference(standard, provider: standard == .ocf ? element["lrmd_provider"] : nil, type)
    }

    /// Runs a client's executor command, unless the cluster has a resource or clone instance called `name`. Clients
    /// must not act on cluster resources without the cluster's knowledge.
    ///
    /// - Parameter instead: Builds the reply for a cluster resource. It receives the CIB element that names the
    ///   resource's agent.
    private static func unlessClusterResource(
        _ name: String, _ command: ExecutorCommand,
        instead: @escaping @Sendable (XMLElement) -> Step = { _ in refuse(.busy) }
    ) -> Step {
        let id = baseName(name)
        guard id.isXMLName, let histories = StatusPath.history(of: id) else { return .execute(command) }
        // The implicit resources of a bundle appear only in the history.
        let places = "/cib/configuration/resources//primitive[@id='\(id)'] | \(histories)"
        return .ask(.queryCIB(xpath: places)) { response in
            if case .elements(let found) = response, let element = found.first { return instead(element) }
            let code = ReplyCode(response)
            return code == .ok || code == .notFound ? .execute(command) : refuse(code)
        }
    }
}
