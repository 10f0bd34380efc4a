internal import Basics
internal import Fencing
internal import JSONText

/// What an HTTP request to the local API asks for, as decoded from its method, URL and body.
package enum Route: Sendable, Equatable {
    /// A request for the resource manager.
    case request(ClientRequest)
    /// A subscription to the event stream.
    case events
}

/// An HTTP error response, such as the rejection of a malformed request.
package struct RouteFailure: Error, Sendable, Equatable {
    /// The HTTP status code.
    package var status: Int
    /// The machine-readable reason, sent as `error.code` in the response.
    package var code: String
    package var message: String

    package init(_ status: Int, _ code: String, _ message: String) {
        self.status = status
        self.code = code
        self.message = message
    }

    package static let malformedURL = RouteFailure(400, "invalid", "the request URL is malformed")

    package static func invalid(_ message: String) -> RouteFailure {
        RouteFailure(422, "invalid", Excerpt.ofMessage(message))
    }

    package static func unknownPath(_ path: String) -> RouteFailure {
        RouteFailure(404, "not-found", "\(Excerpt.of(path)) does not exist in the local API")
    }

    package static func wrongMethod(_ method: String, allowed: [String]) -> RouteFailure {
        RouteFailure(
            405, "invalid", "method \(method) is not allowed for this path; use \(allowed.joined(separator: ", "))")
    }
}

extension Route {
    /// Decodes an HTTP request.
    ///
    /// - Parameters:
    ///   - method: The HTTP method, in upper case.
    ///   - target: The percent-encoded path and query, as received.
    ///   - body: The request body, or empty if there is none.
    /// - Throws: `RouteFailure` 400 (malformed URL), 404 (unknown path), 405 (wrong method) or 422 (invalid parameters
    ///   or body).
    package init(method: String, target: String, body: [UInt8]) throws(RouteFailure) {
        let target = try RequestTarget(target)
        guard target.path.first == "v1" else { throw Self.unknownPath(target) }
        let place = target.path.dropFirst()
        let candidates: [String: () throws(RouteFailure) -> Route]
        switch (place.count, place.first) {
        case (1, "status"): candidates = ["GET": { () throws(RouteFailure) in .request(.status) }]
        case (1, "network"): candidates = ["GET": { () throws(RouteFailure) in .request(.network) }]
        case (1, "fencing"): candidates = ["GET": { () throws(RouteFailure) in .request(.fencingHistory) }]
        case (1, "attributes"): candidates = ["GET": { () throws(RouteFailure) in .request(.attributes) }]
        case (2, "fencing") where place.last == "forget":
            candidates = ["POST": { () throws(RouteFailure) in .request(.forgetFencing(node: target.query["node"])) }]
        case (2, "fencing") where place.last == "configuration":
            let request: ClientRequest = target.query["only"] == "devices" ? .fenceDevices : .fencingConfiguration
            candidates = ["GET": { () throws(RouteFailure) in .request(request) }]
        case (2, "fencing") where place.last == "register":
            candidates = ["POST": { () throws(RouteFailure) in .request(try CIBChangeBody.readRegistration(body)) }]
        case (1, "events"): candidates = ["GET": { () throws(RouteFailure) in .events }]
        case (1, "cib"):
            candidates = ["GET": { () throws(RouteFailure) in .request(.queryCIB(xpath: target.query["xpath"])) }]
        case (2, "cib") where place.last == "changes":
            candidates = ["POST": { () throws(RouteFailure) in .request(try CIBChangeBody.read(body)) }]
        case (1, "secrets"):
            candidates = ["POST": { () throws(RouteFailure) in .request(try AttributeBody.readSecret(body)) }]
        case (2, "secrets") where place.last == "share":
            candidates = ["POST": { () throws(RouteFailure) in .request(.shareSecrets) }]
        case (1, "shutdown"):
            let request: ClientRequest = target.query["last"] == "true" ? .shutDownLast : .shutDown
            candidates = ["POST": { () throws(RouteFailure) in .request(request) }]
        case (2, "resources"), (3, "resources"):
            candidates = [
                "POST": { () throws(RouteFailure) in
                    try Self.resourceAction(place.last ?? "", place.count == 3 ? place.dropFirst().first : nil, target)
                }
            ]
        case (2, "cluster"):
            candidates = [
                "POST": { () throws(RouteFailure) in
                    .request(.changeFiles(try ClusterFileBody.change(body, ofCluster: place.last ?? "")))
                }
            ]
        case (3, "nodes"):
            candidates = [
                "POST": { () throws(RouteFailure) in
                    try Self.node(place.dropFirst().first ?? "", place.last ?? "", target, body)
                }
            ]
        default: throw Self.unknownPath(target)
        }
        guard let route = candidates[method] else { throw .wrongMethod(method, allowed: candidates.keys.sorted()) }
        self = try route()
    }

    private static func unknownPath(_ target: RequestTarget) -> RouteFailure {
        .unknownPath("/" + target.path.joined(separator: "/"))
    }

    private static func resourceAction(
        _ verb: String, _ resource: String?, _ target: RequestTarget
    ) throws(RouteFailure) -> Route {
        switch verb {
        case "cleanup": return .request(.cleanup(resource: resource, node: target.query["node"]))
        case "refresh": return .request(.refresh(resource: resource, node: target.query["node"]))
        case "fail", "reload":
            guard let resource, let node = target.query["node"] else {
                throw .invalid("expected a resource and a node: /v1/resources/NAME/\(verb)?node=NODE")
            }
            return .request(
                verb == "fail"
                    ? .reportFailure(resource: resource, node: node) : .reloadService(resource: resource, node: node))
        default: throw unknownPath(target)
        }
    }

    private static func node(
        _ name: String, _ verb: String, _ target: RequestTarget, _ body: [UInt8]
    ) throws(RouteFailure) -> Route {
        switch verb {
        case "fence":
            let word = target.query["action"] ?? "reboot"
            guard let action = FencingAction(rawValue: word) else {
                throw .invalid("action \"\(word)\": expected reboot, off or on")
            }
            func seconds(_ name: String) throws(RouteFailure) -> String? {
                if let text = target.query[name], Int64(text) == nil {
                    throw .invalid("\(name) \"\(text)\": expected a number of seconds")
                }
                return target.query[name]
            }
            return .request(
                .fence(
                    node: name, action: action, isFencingTest: target.query["trial"] == "true",
                    timeout: FencingRequest.time(seconds: try seconds("timeout")),
                    delay: FencingRequest.delay(seconds: try seconds("delay"))))
        case "check-device":
            guard let device = target.query["device"], let member = target.query["from"] else {
                throw .invalid("missing query parameter: expected /v1/nodes/NAME/check-device?device=DEVICE&from=NODE")
            }
            return .request(.checkDevice(device, target: name, from: member))
        case "tasks": return .request(.runTask(try NodeTask(body: body), node: name))
        case "confirm-fenced": return .request(.confirmFenced(node: name))
        case "attributes": return .request(.setAttribute(try AttributeBody.read(body, node: name)))
        default:
            guard let kind = ClusterFileBody.NodeChange(rawValue: verb) else { throw unknownPath(target) }
            return .request(.changeFiles(try ClusterFileBody.change(body, kind, node: name)))
        }
    }
}

extension JSON {
    /// Parses a request body as JSON. The limit on the number of JSON values is high enough for a CIB change with the
    /// maximum number of operations.
    init(requestBody body: [UInt8]) throws(RouteFailure) {
        do { try self.init(parsingUntrusted: body, valueLimit: 8 * CIBChangeBody.operationLimit) } catch {
            throw .invalid("the request body is not valid JSON: \(error)")
        }
    }
}
