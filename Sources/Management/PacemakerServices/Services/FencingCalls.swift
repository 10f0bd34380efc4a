internal import APIMessages
import Basics
import CIB
import CIBReading
import Fencing
import ResourceManager
import XMLTree

/// Implements the protocol of Pacemaker's fencer: device queries, fencing history and fencing requests.
enum FencingCalls {
    /// The bits of `st_callopt`.
    struct Options: OptionSet {
        let rawValue: Int
        static let confirmation = Options(rawValue: 0x8)
        /// The target is given as a node ID.
        static let nodeID = Options(rawValue: 0x200)
        static let cleanup = Options(rawValue: 0x80000)
    }

    /// The notification topics.
    enum Topic {
        static let outcome = "st_notify_fence"
        static let history = "st_notify_history"
    }

    static func serve(_ call: ClientCall) -> Step {
        switch call["st_op"] {
        case "register":
            return .introduce(
                name: call["st_clientname"] ?? call.ipcClient.identity.client,
                then: .answer(XMLElement("reply", ["st_op": "register", "st_clientid": call.ipcClient.uuid])))
        case "st_notify":
            let topic = call["st_notify_activate"] ?? call["st_notify_deactivate"] ?? ""
            return .follow(topic: topic, call["st_notify_activate"] != nil, then: .acknowledge(acknowledgement(0)))
        case "st_query": return devices(call)
        case "st_fence_history":
            guard options(call).contains(.cleanup) else { return history(call) }
            return withTarget(call) { target in
                .ask(.forgetFencing(node: target)) { reply(call, FencingResult($0)) }
            }
        case "st_fence": return fence(call)
        case "st_execute": return execute(call)
        case "st_device_register", "st_device_remove", "st_level_add", "st_level_remove":
            guard let element = subject(call).map(registration) else { return reply(call, .unsupported) }
            return .ask(.registerFencing(element)) { reply(call, FencingResult($0)) }
        case nil: return .acknowledge(acknowledgement())  // `rm_node_cache` needs no action; the CIB decides.
        default: return reply(call, .unsupported)
        }
    }

    private static func options(_ call: ClientCall) -> Options {
        Options(rawValue: call["st_callopt"].flatMap { Int($0) } ?? 0)
    }

    /// Returns the payload of a request.
    private static func subject(_ call: ClientCall) -> XMLElement? {
        call.content.child("st_calldata")?.children.first
    }

    /// Resolves the target, which may be a node ID, to a node name. `body` receives `nil` if the request is for all
    /// nodes.
    private static func withTarget(_ call: ClientCall, _ body: @escaping @Sendable (String?) -> Step) -> Step {
        guard let target = subject(call)?["st_target"] else { return body(nil) }
        guard options(call).contains(.nodeID) else { return body(target) }
        return .ask(.queryCIB(xpath: nil)) { response in
            let nodes = configuration(response)?.child("nodes")?.children
            return body(nodes?.first { $0.id == target }?["uname"] ?? target)
        }
    }

    private static func configuration(_ response: ClientResponse) -> XMLElement? {
        guard case .elements(let found) = response else { return nil }
        return found.first?.child("configuration")
    }

    // MARK: Devices

    /// Converts a client's device or level registration into a CIB element.
    private static func registration(_ element: XMLElement) -> XMLElement {
        guard element.name == "st_device_id" else { return element }
        let parameters = element.child("attributes")?.attributes ?? []
        return .fenceDevice(
            element.id ?? "", agent: element["agent"], parameters: parameters.map { (name: $0.name, value: $0.value) })
    }

    private static func devices(_ call: ClientCall) -> Step {
        let target = subject(call)?["st_target"]
        return .ask(.fencingConfiguration) { response in
            guard let configuration = configuration(response) else { return reply(call, FencingResult(response)) }
            let devices = FencingConfiguration(ConfigurationReader(configuration)).devices.filter { device in
                target.map { device.namedHosts?.contains(NodeName($0)) ?? true } ?? true
            }
            let elements = devices.map { device in
                var parameters = XMLElement("attributes")
                for parameter in device.parameters where parameter.name.isXMLName {
                    parameters[parameter.name] = parameter.value
                }
                return XMLElement(
                    "st_device_id",
                    ["id": device.id, "namespace": "stonith-ng", "agent": device.agent, "st_monitor_verified": "1"],
                    children: target == nil ? [parameters] : [])
            }
            return reply(
                call, .succeeded,
                [
                    XMLElement(
                        "stonith_query_capable_device_cb",
                        ["st_target": target, "st-available-devices": String(elements.count)], children: elements)
                ])
        }
    }

    /// Handles a request to run a fence device action, without running the agent. `list` returns the device's
    /// configured hosts, and `monitor` reports its state from the operation history. Other actions are not supported.
    private static func execute(_ call: ClientCall) -> Step {
        guard let id = subject(call)?["st_device_id"], let action = subject(call)?["st_device_action"],
            ["list", "monitor"].contains(action)
        else { return reply(call, .unsupported) }
        return .ask(.fencingConfiguration) { response in
            guard let configuration = configuration(response), case .elements(let found) = response else {
                return reply(call, FencingResult(response))
            }
            guard
                let device = FencingConfiguration(ConfigurationReader(configuration)).devices.first(where: {
                    $0.id == id
                })
            else { return reply(call, .noDevice) }
            if action == "list" {
                let hosts = (device.namedHosts ?? []).map { "\($0)\n" }.joined()
                return reply(call, .succeeded, [], ["st_output": hosts])
            }
            let works = found.prefix(1).flatMap(RecordedNode.all(inCIB:)).contains { node in
                node.resources.first { $0.id == id }?.operations.isStarted == true
            }
            return reply(call, works ? .succeeded : .failed("the device is not started or its monitor is failing"))
        }
    }

    // MARK: Fencing requests

    private static func fence(_ call: ClientCall) -> Step {
        withTarget(call) { target in
            guard let target else { return reply(call, .unsupported) }
            let order = subject(call)
            let action = FencingAction(rawValue: order?["st_device_action"] ?? "") ?? .off
            if options(call).contains(.confirmation) {
                return .ask(.confirmFenced(node: target)) {
                    reply(call, FencingResult($0), [], ["st_delegate": "a human"])
                }
            }
            let tolerance = order?["st_tolerance"].flatMap { Int64($0) } ?? 0
            return .ask(.fencingHistory) { response in
                if tolerance > 0, case .fencingHistory(let outcomes) = response,
                    outcomes.contains(where: {
                        NodeName($0.target).matches(target) && $0.action == action && $0.result == .succeeded
                            && $0.completed.seconds >= call.time.seconds &- min(tolerance, 1 << 32)
                    })
                {
                    return reply(call, .succeeded)
                }
                let timeout = FencingRequest.time(seconds: order?["st_timeout"])
                let delay = FencingRequest.delay(seconds: order?["st_delay"])
                return .ask(.fence(node: target, action: action, timeout: timeout, delay: delay)) { response in
                    .ask(.fencingHistory) { history in
                        var (result, executor) = (FencingResult(response), String?.none)
                        if case .fencingHistory(let outcomes) = history,
                            let outcome = outcomes.last(where: { NodeName($0.target).matches(target) })
                        {
                            executor = outcome.executor
                            if case .failed = result { result = FencingResult(outcome) }
                            // Scripts distinguish a failure from a timeout.
                            let spent = Duration.seconds(outcome.completed.seconds &- call.time.seconds)
                            if case .failed = result, let timeout, spent >= timeout + (delay ?? .zero) {
                                result = .timedOut
                            }
                        }
                        return reply(call, result, [], ["st_delegate": executor])
                    }
                }
            }
        }
    }

    // MARK: History

    private static func history(_ call: ClientCall) -> Step {
        withTarget(call) { target in
            .ask(.status) { status in
                .ask(.fencingHistory) { response in
                    guard case .fencingHistory(let outcomes) = response else {
                        return reply(call, FencingResult(response))
                    }
                    var entries = outcomes.map { FencingResult($0).entry(of: $0) }
                    if case .status(let status) = status {
                        entries += status.fencing.compactMap { FencingResult.entry(of: $0, since: call.time) }
                    }
                    if let target { entries.removeAll { $0["st_target"] != target } }
                    return reply(
                        call, .succeeded, entries.isEmpty ? [] : [XMLElement("st_history", children: entries)])
                }
            }
        }
    }

    /// Returns the notifications that a subscribed client receives for an event.
    static func notices(of event: ClusterEvent, for call: ClientCall) -> Step {
        let news = XMLElement(
            "notify",
            [
                "t": "st_notify", "subt": Topic.history, "st_op": Topic.history, "op-status": "0", "rc-code": "0",
                "st_rc": "0",
            ])
        let last: Step = call.ipcClient.topics.contains(Topic.history) ? .tell(news) : .end
        let target: String
        switch event.kind {
        case .fencingSucceeded(let node, _, _, _), .fencingFailed(let node, _, _): target = node
        default: return last
        }
        guard call.ipcClient.topics.contains(Topic.outcome) else { return last }
        return .ask(.fencingHistory) { response in
            guard case .fencingHistory(let outcomes) = response,
                let outcome = outcomes.last(where: { NodeName($0.target).matches(target) })
            else { return last }
            let result = FencingResult(outcome)
            var notice = XMLElement(
                "notify",
                ["t": "st_notify", "subt": Topic.outcome, "st_op": Topic.outcome],
                children: [
                    XMLElement(
                        "st_calldata",
                        children: [
                            XMLElement(
                                Topic.outcome,
                                [
                                    "state": result.state, "st_target": outcome.target,
                                    "st_device_action": outcome.action.rawValue, "st_delegate": outcome.executor,
                                    "st_remote_op": outcome.requests.first?.description, "st_origin": outcome.origin,
                                    "st_clientname": outcome.client,
                                ])
                        ])
                ])
            result.describe(&notice)
            return .tell(notice, then: last)
        }
    }

    private static func reply(
        _ call: ClientCall, _ result: FencingResult, _ content: [XMLElement] = [],
        _ attributes: KeyValuePairs<String, String?> = [:]
    ) -> Step {
        var reply = XMLElement("st-reply", ["st_origin": "lockstep", "t": "stonith-ng"])
        result.describe(&reply)
        for name in ["st_op", "st_callid"] { reply[name] = call[name] }
        reply["st_clientid"] = call.ipcClient.uuid
        reply["st_clientname"] = call.ipcClient.title
        reply["st_callopt"] = call["st_callopt"]
        for (name, value) in attributes { reply[name] = value }
        if !content.isEmpty { reply.children = [XMLElement("st_calldata", children: content)] }
        return .answer(reply)
    }
}
