internal import APIMessages
import Basics
import CIBReading
import ResourceManager
import XMLTree

/// Implements the protocol of Pacemaker's attribute manager (attrd).
enum AttributeCalls {
    static func serve(_ call: ClientCall) -> Step {
        switch call["task"] {
        case "query": return .ask(.attributes) { .answer(values($0, for: call)) }
        case "clear-failure": return forgetFailures(call)
        case "update", "update-both", "update-delay":
            let updates = call.content.children("op")
            return update((updates.isEmpty ? [call.content] : updates)[...], call)
        case "refresh": return refresh(call)
        // `peer-remove` needs no action, because all members drop nodes that are removed from the CIB.
        default: return answer
        }
    }

    /// The maximum number of steps that matching attribute names against the regular expressions of one message may
    /// take.
    private static let matchingLimit = 20_000_000

    private static let answer = answer(status: 112)
    /// The replies with the exit statuses for an invalid parameter and for insufficient privileges.
    private static let invalid = answer(status: 2)
    private static let forbidden = answer(status: 4)

    private static func answer(status: Int) -> Step {
        var element = acknowledgement(status)
        element["ipc-protocol-version"] = "4"
        return .answer(element)
    }

    /// Sends the attribute changes to the resource manager one after another, and then replies to the client. It stops
    /// at the first change that is forbidden or invalid.
    private static func make(_ requests: ArraySlice<ClientRequest>) -> Step {
        guard let first = requests.first else { return answer }
        return .ask(first) { response in
            guard case .refused(let failure) = response else { return make(requests.dropFirst()) }
            return failure.code == .forbidden
                ? forbidden : failure.code == .invalid ? invalid : make(requests.dropFirst())
        }
    }

    /// Writes dampened values to the CIB immediately.
    private static func refresh(_ call: ClientCall) -> Step {
        .ask(.attributes) { response in
            let requests = Set(pairs(response).values.flatMap(\.keys)).sorted().map { name in
                var change = NodeAttributeChange(node: call.node, name: name, value: nil, lifetime: .reboot)
                change.part = .refresh
                return ClientRequest.setAttribute(change)
            }
            return make(requests[...])
        }
    }

    /// Clears the failures of a resource. If an operation is given, only its fail count attributes are cleared.
    private static func forgetFailures(_ call: ClientCall) -> Step {
        let (resource, node) = (call["attr_resource"], call["attr_host"])
        guard let operation = call["attr_clear_operation"] else {
            return .ask(.cleanup(resource: resource, node: node)) { _ in answer }
        }
        let interval = call["attr_clear_interval"].flatMap { Duration(intervalText: $0) } ?? .zero
        let attributes = FailureAttribute.allCases.map {
            $0.name(resource: resource ?? "", operation: operation, milliseconds: interval.milliseconds)
        }
        return .ask(.attributes) { response in
            var requests: [ClientRequest] = []
            for (name, values) in pairs(response).sorted(by: { $0.key < $1.key })
            where node == nil || NodeName(name).matches(node) {
                for attribute in attributes where values[attribute] != nil {
                    requests.append(
                        .setAttribute(.init(node: name, name: attribute, value: nil, lifetime: .reboot)))
                }
            }
            return make(requests[...])
        }
    }

    /// Updates attributes, and replies once every member has the new values.
    private static func update(_ asked: ArraySlice<XMLElement>, _ call: ClientCall) -> Step {
        // `attrd_updater -B` without `-d` prints a warning but still sends the request. Pacemaker then ignores the
        // value too.
        let updates = asked.filter { update in
            let task = update["task"] ?? call["task"] ?? "update"
            return task == "update" || update["attr_dampening"] != nil
        }
        let changes = updates.map { change($0, call) }
        guard updates.contains(where: { $0["attr_regex"] != nil }) else {
            let requests = changes.filter { !$0.name.isEmpty }.map { ClientRequest.setAttribute($0) }
            return make(requests[...])
        }
        return .ask(.attributes) { response in
            guard case .elements = response else { return forbidden }
            let present = Set(pairs(response).values.flatMap(\.keys)).sorted()
            let bytes = present.reduce(64) { $0 + $1.utf8.count + 1 }
            var steps = 0
            var requests: [ClientRequest] = []
            for (update, change) in zip(updates, changes) {
                var names = [change.name]
                if let text = update["attr_regex"] {
                    guard let pattern = try? BoundedPattern(text) else { return invalid }
                    steps += pattern.size * bytes
                    guard steps <= matchingLimit else { return invalid }
                    names = present.filter(pattern.matches)
                }
                for name in names where !name.isEmpty {
                    var single = change
                    single.name = name
                    requests.append(.setAttribute(single))
                }
            }
            return make(requests[...])
        }
    }

    private static func change(_ update: XMLElement, _ call: ClientCall) -> NodeAttributeChange {
        var change = NodeAttributeChange(
            node: update["attr_host"] ?? call["attr_host"] ?? call.node, name: update["attr_name"] ?? "",
            value: update["attr_value"], lifetime: .reboot)
        change.delay = update["attr_dampening"].flatMap { Duration(intervalText: $0) }
        change.isPrivate = update["attr_is_private"] == "1"
        change.set = update["attr_set"]
        change.allowsUnknownNode = true
        change.isUtilization = update["attr_set_type"] == "utilization"
        switch update["task"] ?? call["task"] {
        case "update-both": change.part = .both
        case "update-delay": change.part = .delay
        default: break
        }
        return change
    }

    // MARK: Values

    /// Returns the attribute values by node and name.
    private static func pairs(_ response: ClientResponse) -> [String: [String: String]] {
        guard case .elements(let states) = response else { return [:] }
        var result: [String: [String: String]] = [:]
        for state in states.compactMap(RecordedNode.init) {
            guard let node = state.name ?? state.id else { continue }
            for attribute in state.listedAttributes {
                result[node, default: [:]][attribute.name] = attribute.value ?? ""
            }
        }
        return result
    }

    private static func values(_ response: ClientResponse, for call: ClientCall) -> XMLElement {
        var reply = XMLElement("build_query_reply", ["t": "attrd", "subt": "query", "attr_version": "4"])
        guard let name = call["attr_name"] else { return reply }
        let known = pairs(response).compactMapValues { $0[name] }
        guard !known.isEmpty else { return reply }
        reply["attr_name"] = name
        // Since Pacemaker 3.0, a client that was given no node asks for `localhost`.
        let wanted = call["attr_host"].map { $0.lowercased() == "localhost" ? call.node : $0 }
        // A node without the attribute is listed without a value. Clients print the list in reverse order.
        for node in wanted.map({ [$0] }) ?? known.keys.sorted(by: >) {
            let value = known[NodeName(node).spelling(among: Array(known.keys)), default: ""]
            reply.children.append(XMLElement("node", ["attr_host": node, "attr_value": value.isEmpty ? nil : value]))
        }
        return reply
    }
}
