internal import APIMessages
internal import AccessControl
import Basics
import CIB
import ResourceManager
import XMLTree

/// Implements the protocol of Pacemaker's CIB manager.
enum CIBManagerCalls {
    /// The bits of `cib_callopt`.
    struct Options: OptionSet {
        let rawValue: Int
        static let expression = Options(rawValue: 0x2)
        static let multiple = Options(rawValue: 0x4)
        static let mayCreate = Options(rawValue: 0x8)
        static let withoutChildren = Options(rawValue: 0x20)
        static let addresses = Options(rawValue: 0x40)
        static let rehearsal = Options(rawValue: 0x200)
    }

    /// The notification topic for every CIB change, including replacement of the whole CIB.
    static let changeTopic = "cib_diff_notify"
    static let topics: Set<String> = [changeTopic]

    static func serve(_ call: ClientCall) -> Step {
        let operation = call["cib_op"] ?? ""
        switch operation {
        case "register":
            return .introduce(
                name: call["cib_clientname"] ?? call.ipcClient.identity.client,
                then: .answer(
                    XMLElement(
                        "cib_common_callback_worker", ["cib_op": operation, "cib_clientid": call.ipcClient.uuid])))
        case "cib_notify":
            let isWanted = call["cib_notify_activate"] == "1"
            return .follow(
                topic: call["cib_notify_type"] ?? "", isWanted, then: .acknowledge(acknowledgement(0)))
        case "cib_query": return query(call)
        case "cib_upgrade": return upgrade(call)
        case "cib_ismaster":
            return .ask(.status) { response in
                guard case .status(let status) = response, status.controller == status.node else {
                    return reply(call, ReplyCode.notPermitted)
                }
                return reply(call, ReplyCode.ok)
            }
        case "noop", "cib_sync", "cib_sync_one", "cib_ping": return reply(call, ReplyCode.ok)
        default: return change(call, operation)
        }
    }

    /// Returns the identity to use for a request. A client running as root or the cluster user may act on behalf of
    /// another user.
    static func identity(of call: ClientCall, _ identity: ClientIdentity) -> ClientIdentity {
        call.ipcClient.service.returnsWholeCIB ? identity.acting(as: call["cib_user"]) : identity
    }

    private static func options(_ call: ClientCall) -> Options {
        Options(rawValue: call["cib_callopt"].flatMap { Int($0) } ?? 0)
    }

    // MARK: Queries

    private static func query(_ call: ClientCall) -> Step {
        .ask(.queryCIB(xpath: nil)) { response in
            guard case .elements(let found) = response, let root = found.first else {
                return reply(call, ReplyCode(response))
            }
            let options = options(call)
            let place = call["cib_section"] ?? "all"
            if options.contains(.expression) {
                return .select(place, in: root) { show($0, of: root, options, call) }
            }
            let isWhole = ["all", "cib"].contains(place)
            if isWhole, !options.contains(.withoutChildren) {
                return .answer(
                    .document(
                        root, inside: [envelope(call, ReplyCode.ok), XMLElement("cib_calldata")]))
            }
            guard let element = isWhole ? root : section(place, of: root) else {
                return reply(call, ReplyCode.notFound)
            }
            return reply(call, ReplyCode.ok, [options.contains(.withoutChildren) ? bare(element) : element])
        }
    }

    private static func section(_ name: String, of root: XMLElement) -> XMLElement? {
        var element: XMLElement? = root
        for name in CIBSection(rawValue: name)?.path ?? [name] { element = element?.child(name) }
        return element
    }

    private static func bare(_ element: XMLElement) -> XMLElement {
        var element = element
        element.nodes = []
        return element
    }

    private static func show(
        _ paths: [XMLIndexPath]?, of root: XMLElement, _ options: Options, _ call: ClientCall
    ) -> Step {
        guard let paths else { return reply(call, ReplyCode.invalid) }
        if paths.isEmpty { return reply(call, ReplyCode.notFound) }
        if options.contains(.addresses) {
            let addresses = paths.map { XMLElement("xpath-query-path", ["id": address(of: $0, in: root)]) }
            return reply(call, ReplyCode.ok, [XMLElement("xpath-query", children: addresses)])
        }
        let found = paths.map { path in
            let element = root.element(at: path)
            return options.contains(.withoutChildren) ? bare(element) : element
        }
        return reply(call, ReplyCode.ok, found.count == 1 ? found : [XMLElement("xpath-query", children: found)])
    }

    /// Returns the XPath of an element, with one step and ID for each ancestor.
    private static func address(of path: XMLIndexPath, in root: XMLElement) -> String {
        var element = root
        var text = "/" + root.name
        for index in path {
            element = element.children[index]
            text += "/" + element.name + (element.id.map { "[@id='\($0)']" } ?? "")
        }
        return text
    }

    // MARK: Changes

    private static func change(_ call: ClientCall, _ operation: String) -> Step {
        guard call.ipcClient.service == .configuration else { return reply(call, ReplyCode.notPermitted) }
        guard !options(call).contains(.rehearsal) else { return reply(call, ReplyCode.notSupported) }
        let edits: [CIBOperation]
        do { edits = try self.edits(call, operation) } catch { return reply(call, error) }
        guard !edits.isEmpty else { return reply(call, ReplyCode.ok) }
        return .ask(.changeCIB(edits, expectedVersion: nil)) { response in
            let code = ReplyCode(response)
            return reply(call, code, failedUpdate(call, operation, code))
        }
    }

    private static func edits(_ call: ClientCall, _ operation: String) throws(ReplyCode) -> [CIBOperation] {
        let options = options(call)
        let place = call["cib_section"] ?? "all"
        let input = call.content.child("cib_calldata")?.children.first
        switch operation {
        case "cib_erase": return [.erase]
        case "cib_bump": return [.bump]
        case "cib_delete" where options.contains(.expression):
            return [.deleteMatching(xpath: place, all: options.contains(.multiple))]
        case "cib_apply_diff":
            guard let input else { throw .invalid }
            do { return [.patch(try CIBPatch(input))] } catch { throw .mismatch }
        default: break
        }
        guard let input else { throw .invalid }
        var (scope, elements, isInside) = (CIBScope.document, [input], false)
        if options.contains(.expression) {
            scope = .xpath(place)
        } else if let section = CIBSection(rawValue: place) {
            scope = .section(section)
            // Clients wrap their content in the section's element.
            if input.name == place, operation != "cib_replace" { (elements, isInside) = (input.children, true) }
        } else if place == "tickets", operation == "cib_delete" {
            // `crm_attribute --type tickets --delete` names this part of the status as a section.
            scope = .section(.status)
        } else if !["all", "cib"].contains(place) {
            throw .invalid
        }
        let allowsCreation = isInside || options.contains(.mayCreate)
        switch operation {
        case "cib_create": return elements.map { .create($0, in: scope) }
        case "cib_modify": return elements.map { .modify($0, in: scope, allowsCreation: allowsCreation) }
        case "cib_delete": return elements.map { .delete($0, in: scope) }
        case "cib_replace": return elements.map { .replace($0, in: scope, allowsCreation: allowsCreation) }
        default: throw .notSupported
        }
    }

    /// Returns the `failed` element that tells a client which element could not be created because it already exists.
    /// For any other error, the result is empty.
    private static func failedUpdate(_ call: ClientCall, _ operation: String, _ code: ReplyCode) -> [XMLElement] {
        guard code == .exists, let input = call.content.child("cib_calldata")?.children.first else { return [] }
        let update = XMLElement(
            "failed_update",
            ["id": input.id, "object_type": input.name, "operation": operation, "reason": "File exists"],
            children: [input])
        return [XMLElement("failed", children: [update])]
    }

    private static func upgrade(_ call: ClientCall) -> Step {
        guard call.ipcClient.service == .configuration else { return reply(call, ReplyCode.notPermitted) }
        return .ask(.queryCIB(xpath: nil)) { before in
            .ask(.changeCIB([.upgrade(to: call["cib_schema_max"])], expectedVersion: nil)) { response in
                guard case .changed = response else { return reply(call, ReplyCode(response)) }
                return .ask(.queryCIB(xpath: nil)) { after in
                    reply(call, schema(before) == schema(after) ? ReplyCode.schemaUnchanged : .ok)
                }
            }
        }
    }

    private static func schema(_ response: ClientResponse) -> String? {
        guard case .elements(let found) = response else { return nil }
        return found.first?["validate-with"]
    }

    // MARK: Replies

    private static func reply(_ call: ClientCall, _ code: ReplyCode, _ content: [XMLElement] = []) -> Step {
        var reply = envelope(call, code)
        if !content.isEmpty { reply.children = [XMLElement("cib_calldata", children: content)] }
        return .answer(reply)
    }

    private static func envelope(_ call: ClientCall, _ code: ReplyCode) -> XMLElement {
        XMLElement(
            "cib-reply",
            [
                "t": "cib", "cib_op": call["cib_op"], "cib_callid": call["cib_callid"],
                "cib_clientid": call.ipcClient.uuid, "cib_callopt": call["cib_callopt"],
                "cib_rc": String(code.rawValue),
            ])
    }
}
