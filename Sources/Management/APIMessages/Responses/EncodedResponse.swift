internal import Basics
internal import CIB
internal import Fencing
package import JSONText
internal import NetworkConditions
internal import XMLTree

/// An encoded response of the local API.
package struct EncodedResponse: Sendable, Equatable {
    /// The HTTP status code.
    package var status: Int
    package var contentType: String
    package var body: [UInt8]

    package init(_ body: [UInt8], contentType: String) {
        status = 200
        self.contentType = contentType
        self.body = body
    }

    package init(_ status: Int, json: JSON) {
        self.status = status
        contentType = "application/json"
        body = Array((json.text + "\n").utf8)
    }

    private init(xml: XMLElement) {
        status = 200
        contentType = "application/xml"
        body = []
        xml.write(to: &body, indentation: 0)
    }

    package init(_ failure: RouteFailure) {
        self.init(
            failure.status,
            json: .object(["error": .object(["code": .string(failure.code), "message": .string(failure.message)])]))
    }

    /// Encodes the response to `request`. A query for the whole CIB returns the CIB without an `elements` wrapper.
    package init(_ response: ClientResponse, to request: ClientRequest) {
        switch response {
        case .status(let status): self.init(200, json: status.json)
        case .network(let map): self.init(200, json: map.json())
        case .fencingHistory(let outcomes): self.init(200, json: .array(outcomes.map(\.json)))
        case .elements(let elements):
            if case .queryCIB(xpath: nil) = request, let document = elements.first {
                self.init(xml: document)
            } else {
                self.init(xml: XMLElement("elements", children: elements))
            }
        case .document(let root, _): self.init(xml: root)
        case .changed(let version, let isDurable, let failures):
            self.init(
                200,
                json: .object([
                    "version": .string(version.description), "quorate": .bool(isDurable),
                    "disk_failures": DiskFailure.json(failures), "warning": response.risk.map { .string($0.warning) },
                ]))
        case .text(let text): self.init(200, json: .object(["output": .string(text)]))
        case .done, .eventsWithoutOutput: self.init(200, json: .object([:]))
        case .groupsRequired: self.init(RouteFailure(500, "failed", "cannot determine the user's groups"))
        case .refused(let failure): self.init(RouteFailure(failure))
        }
    }
}

extension ClientResponse {
    /// Decodes the JSON body of a successful response to `request`; the inverse of `EncodedResponse.init(_:to:)`.
    ///
    /// Responses that carry XML are not decoded here, because some clients pass that text on without parsing it.
    ///
    /// - Returns: `nil` if the body lacks a required field.
    package init?(_ json: JSON, to request: ClientRequest) {
        switch request {
        case .status:
            guard let status = NodeStatus(json) else { return nil }
            self = .status(status)
        case .network: self = .network(NetworkMap(json))
        case .runTask: self = .text(json["output"]?.string ?? "")
        case .fencingHistory: self = .fencingHistory((json.array ?? []).compactMap(FencingOutcome.init))
        default:
            guard let version = json["version"]?.string.flatMap({ CIBVersion($0) }) else {
                if case .changeCIB = request { return nil }
                self = .done
                return
            }
            self = .changed(version, isDurable: json["quorate"]?.bool ?? true, diskFailures: DiskFailure.all(in: json))
        }
    }
}

extension RouteFailure {
    package init(_ failure: ClientFailure) {
        switch failure.code {
        case .versionConflict: self.init(409, "version-conflict", failure.message)
        case .invalid: self.init(422, "invalid", failure.message)
        case .exists: self.init(422, "exists", failure.message)
        case .notFound: self.init(404, "not-found", failure.message)
        case .forbidden: self.init(403, "forbidden", failure.message)
        case .unavailable: self.init(503, "unavailable", failure.message)
        case .notDurable: self.init(503, "not-durable", failure.message)
        case .failed: self.init(500, "failed", failure.message)
        }
    }
}
