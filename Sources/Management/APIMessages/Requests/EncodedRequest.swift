internal import Basics
internal import Fencing
internal import JSONText
internal import XMLTree

/// A client request in the form in which it is sent over HTTP. `Route` decodes it on the server.
///
/// - Source: docs/local-api.yaml.
package struct EncodedRequest: Sendable, Equatable {
    /// The path and query, percent-encoded.
    package let target: String
    /// The JSON body of a `POST` request, or `nil` for a `GET` request.
    package let body: [UInt8]?

    package var method: String { body == nil ? "GET" : "POST" }

    /// Encodes a request. Returns `nil` for requests that are used only inside the daemon and have no HTTP form.
    package init?(_ request: ClientRequest) {
        switch request {
        case .checkSize, .awaitCIB: return nil
        case .status: self.init(["status"])
        case .network: self.init(["network"])
        case .followEvents: self.init(["events"])
        case .fencingHistory: self.init(["fencing"])
        case .fencingConfiguration: self.init(["fencing", "configuration"])
        case .fenceDevices: self.init(["fencing", "configuration"], ["only": "devices"])
        case .attributes: self.init(["attributes"])
        case .queryCIB(let xpath): self.init(["cib"], ["xpath": xpath])
        case .changeCIB(let operations, let version):
            self.init(["cib", "changes"], post: CIBChangeBody.json(operations, expectedVersion: version))
        case .registerFencing(let element):
            self.init(["fencing", "register"], post: .object(["xml": .string(element.compact())]))
        case .forgetFencing(let node): self.init(["fencing", "forget"], ["node": node], post: Self.empty)
        case .cleanup(let id, let node): self.init(["resources", id, "cleanup"], ["node": node], post: Self.empty)
        case .refresh(let id, let node): self.init(["resources", id, "refresh"], ["node": node], post: Self.empty)
        case .reloadService(let id, let node): self.init(["resources", id, "reload"], ["node": node], post: Self.empty)
        case .reportFailure(let id, let node): self.init(["resources", id, "fail"], ["node": node], post: Self.empty)
        case .runTask(let task, let node): self.init(["nodes", node, "tasks"], post: task.json)
        case .setAttribute(let change):
            self.init(["nodes", change.node, "attributes"], post: AttributeBody.json(change))
        case .setSecret(let resource, let parameter, let value):
            let value = value.map(JSON.string) ?? .null
            let body = JSON.object(["resource": .string(resource), "parameter": .string(parameter), "value": value])
            self.init(["secrets"], post: body)
        case .shareSecrets: self.init(["secrets", "share"], post: Self.empty)
        case .changeFiles(let change):
            let (verb, body) = ClusterFileBody.request(for: change)
            self.init(change.node.map { ["nodes", $0.name, verb] } ?? ["cluster", verb], post: body)
        case .fence(let node, let action, let isFencingTest, let timeout, let delay):
            let query: KeyValuePairs<String, String?> = [
                "action": action.rawValue, "trial": isFencingTest ? "true" : nil,
                "timeout": timeout.map { String($0.components.seconds) },
                "delay": delay == .zero ? nil : String(delay?.components.seconds ?? -1),
            ]
            self.init(["nodes", node, "fence"], query, post: Self.empty)
        case .checkDevice(let device, let node, let member):
            self.init(["nodes", node, "check-device"], ["device": device, "from": member], post: Self.empty)
        case .confirmFenced(let node): self.init(["nodes", node, "confirm-fenced"], post: Self.empty)
        case .shutDown: self.init(["shutdown"], post: Self.empty)
        case .shutDownLast: self.init(["shutdown"], ["last": "true"], post: Self.empty)
        }
    }

    private static let empty = JSON.object([:])

    /// Creates a request for a path below `/v1/`. Path segments and query parameters that are `nil` are left out.
    private init(_ path: [String?], _ query: KeyValuePairs<String, String?> = [:], post json: JSON? = nil) {
        let parameters = query.compactMap { name, value in value.map { name + "=" + Self.escape($0) } }
        target =
            "/v1/" + path.compactMap { $0.map(Self.escape) }.joined(separator: "/")
            + (parameters.isEmpty ? "" : "?" + parameters.joined(separator: "&"))
        body = json.map { Array($0.text.utf8) }
    }

    private static func escape(_ text: String) -> String { PercentEncoding.encode(text.utf8) }
}
