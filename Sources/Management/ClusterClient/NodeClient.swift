package import ClusterTypes
package import JSONText

/// Talks to the daemon of one node through its local API.
///
/// Blocking: each call opens a connection, sends one request and waits for the answer. Starts nothing and keeps nothing
/// open, so a tool that agents call often costs little more than its own start.
package struct NodeClient: Sendable {
    /// The path of the daemon's socket, at most 107 bytes.
    package let socketPath: String
    /// The program that asks, as it shall appear in the CIB (`update-client`) and in the log.
    package let clientName: String
    /// How long to wait for the answer to a request. Default: one minute; a change waits for every member's disk.
    package var timeout: Duration
    /// The user in whose name to ask, with no more rights than that user has: for root and `hacluster`. `nil`: one's own.
    package let user: String?

    package init(socketPath: String, clientName: String, timeout: Duration = .seconds(60), user: String? = nil) {
        self.socketPath = socketPath
        self.clientName = clientName
        self.timeout = timeout
        self.user = user
    }
}

// MARK: - Status and events

extension NodeClient {
    /// What the node knows of the cluster's doings right now: `GET /v1/status`.
    package func status() throws(RequestFailure) -> StatusReport {
        try StatusReport(try json("GET", "/v1/status"))
    }

    /// Which nodes were fenced, or could not be, oldest first: `GET /v1/fencing`.
    package func fencingHistory() throws(RequestFailure) -> [FencingRecord] {
        (try json("GET", "/v1/fencing").array ?? []).compactMap(FencingRecord.init)
    }

    /// The timeline from now on: `GET /v1/events`.
    package func events() throws(RequestFailure) -> EventStream {
        var connection = try HTTPConnection(socketPath: socketPath)
        try connection.send("GET", "/v1/events", client: clientName, user: user, body: nil, timeout: timeout)
        let status = try connection.readStatus()
        guard status == 200 else { throw Self.failure(status, try connection.readBody()) }
        return EventStream(connection: connection)
    }
}

// MARK: - The CIB

extension NodeClient {
    /// The whole CIB as XML text: `GET /v1/cib`.
    package func cib() throws(RequestFailure) -> [UInt8] { try request("GET", "/v1/cib") }

    /// The elements that an XPath expression selects, as the children of an element `elements`, in XML text.
    package func cib(xpath: String) throws(RequestFailure) -> [UInt8] {
        try request("GET", "/v1/cib?xpath=" + HTTPConnection.escape(xpath))
    }

    /// Makes all edits or none, and returns when they are stable: `POST /v1/cib/changes`.
    ///
    /// - Parameter expectedVersion: `admin_epoch.epoch.num_updates`; when given, the CIB must be at it.
    /// - Throws: `.versionConflict`, `.invalid` (schema), `.exists`, `.notFound`, …
    @discardableResult
    package func change(_ edits: [CIBEdit], expectedVersion: String? = nil) throws(RequestFailure) -> ChangeAnswer {
        let body = JSON.object([
            "expected_version": expectedVersion.map(JSON.string), "operations": .array(edits.map(\.json)),
        ])
        let answer = try json("POST", "/v1/cib/changes", body)
        guard let version = answer["version"]?.string else {
            throw RequestFailure(.badAnswer, "the daemon's response to a CIB change contains no version")
        }
        return ChangeAnswer(
            version: version, isLasting: answer["quorate"]?.bool ?? true, failingDisks: FailingDisk.all(in: answer))
    }
}

/// What came of a change of the CIB.
package struct ChangeAnswer: Sendable, Equatable {
    /// The version afterwards: `admin_epoch.epoch.num_updates`.
    package var version: String
    /// When not, the change is lost if the cluster goes on from the CIB of nodes that are cut off now.
    package var isLasting: Bool
    /// The members that have the change in memory only.
    package var failingDisks: [FailingDisk] = []
}

// MARK: - Resources and nodes

extension NodeClient {
    /// Forgets failures of a resource (all when `nil`) on a node (all when `nil`).
    package func cleanUp(resource: String?, node: String? = nil) throws(RequestFailure) {
        try changeHistory("cleanup", resource, node)
    }

    /// Forgets all history of a resource (all when `nil`) on a node (all when `nil`), so that it is probed again.
    package func refresh(resource: String?, node: String? = nil) throws(RequestFailure) {
        try changeHistory("refresh", resource, node)
    }

    /// Has the cluster deal with a failure of a resource on a node, though it may be well.
    package func reportFailure(resource: String, node: String) throws(RequestFailure) {
        try changeHistory("fail", resource, node)
    }

    /// Posts what is to become of the history of a resource.
    private func changeHistory(_ verb: String, _ resource: String?, _ node: String?) throws(RequestFailure) {
        let what = resource.map { "/" + HTTPConnection.escape($0) } ?? ""
        let place = node.map { "?node=" + HTTPConnection.escape($0) } ?? ""
        _ = try request("POST", "/v1/resources\(what)/\(verb)\(place)", .object([:]))
    }

    /// Fences a node and waits for the outcome. `action`: `reboot`, `off` or `on`; `isTrial`: the cluster remembers that it worked.
    ///
    /// - Parameters:
    ///   - timeout: in the place of `stonith-timeout`, in whole seconds.
    ///   - delay: added to the device's own delay; `nil` switches that delay off too.
    package func fence(
        node: String, action: String = "reboot", isTrial: Bool = false, timeout: Duration? = nil,
        delay: Duration? = .zero
    ) throws(RequestFailure) {
        var query = "?action=" + HTTPConnection.escape(action) + (isTrial ? "&trial=true" : "")
        if let timeout { query += "&timeout=\(timeout.components.seconds)" }
        if delay != .zero { query += "&delay=\(delay?.components.seconds ?? -1)" }
        _ = try request("POST", "/v1/nodes/\(HTTPConnection.escape(node))/fence\(query)", .object([:]))
    }

    /// Has a member ask a fence device how a node stands: `POST /v1/nodes/NODE/check-device`.
    ///
    /// - Throws: `.failed` with what is wrong.
    package func checkDevice(_ device: String, of node: String, from member: String) throws(RequestFailure) {
        let query = "?device=\(HTTPConnection.escape(device))&from=\(HTTPConnection.escape(member))"
        _ = try request("POST", "/v1/nodes/\(HTTPConnection.escape(node))/check-device\(query)", .object([:]))
    }

    /// Has all nodes forget the fencings of a node, or of all: `POST /v1/fencing/forget`.
    package func forgetFencing(node: String?) throws(RequestFailure) {
        let place = node.map { "?node=" + HTTPConnection.escape($0) } ?? ""
        _ = try request("POST", "/v1/fencing/forget\(place)", .object([:]))
    }

    /// The CIB as XML text, in whose configuration also stands what was registered for fencing: `GET /v1/fencing/configuration`.
    package func fencingConfiguration() throws(RequestFailure) -> [UInt8] {
        try request("GET", "/v1/fencing/configuration")
    }

    /// Has all nodes know a fence device or a level that the CIB does not have, or forget it: `POST /v1/fencing/register`.
    ///
    /// - Parameter xml: a `primitive`, or a `fencing-level`.
    package func registerFencing(xml: String) throws(RequestFailure) {
        _ = try request("POST", "/v1/fencing/register", .object(["xml": .string(xml)]))
    }

    /// Vouches that a node is down.
    package func confirmFenced(node: String) throws(RequestFailure) {
        _ = try request("POST", "/v1/nodes/\(HTTPConnection.escape(node))/confirm-fenced", .object([:]))
    }

    /// Sets an attribute of a node, or removes it when `value` is `nil`.
    ///
    /// - Parameter untilReboot: kept in the status section until the node leaves, instead of in the configuration.
    /// - Returns: the members that could not write a permanent attribute to disk.
    @discardableResult
    package func setAttribute(
        node: String, name: String, value: String?, untilReboot: Bool, manner: AttributeManner = .plain
    ) throws(RequestFailure) -> [FailingDisk] {
        let members = [
            JSON.Member("name", .string(name)), JSON.Member("value", value.map(JSON.string) ?? .null),
            JSON.Member("lifetime", .string(untilReboot ? "reboot" : "forever")),
        ]
        let body = JSON.object(members + manner.members)
        return FailingDisk.all(in: try json("POST", "/v1/nodes/\(HTTPConnection.escape(node))/attributes", body))
    }

    /// The attributes that nodes have until they leave, also those that the CIB does not tell of: `GET /v1/attributes`. XML text, an
    /// element `elements` with a `node_state` for each node.
    package func attributes() throws(RequestFailure) -> [UInt8] { try request("GET", "/v1/attributes") }

    /// Has every member keep the value of a parameter beside the CIB, or with `nil` forget it: `POST /v1/secrets`.
    package func setSecret(resource: String, parameter: String, value: String?) throws(RequestFailure) {
        let body = JSON.object([
            "resource": .string(resource), "parameter": .string(parameter), "value": value.map(JSON.string) ?? .null,
        ])
        _ = try request("POST", "/v1/secrets", body)
    }

    /// Has the other members take over the node's secrets, where theirs are older.
    package func shareSecrets() throws(RequestFailure) { _ = try request("POST", "/v1/secrets/share", .object([:])) }

    /// Has every member change its files, or none: `POST /v1/nodes/NAME/add`, `…/remove`, `…/addresses`, `/v1/cluster/name`, `…/key`.
    package func changeFiles(_ change: ClusterFileChange) throws(RequestFailure) {
        let place: String
        let content: JSON.Member?
        switch change.step {
        case .add(_, let addresses):
            (place, content) = ("add", .init("addresses", .array(addresses.map(JSON.string))))
        case .remove: (place, content) = ("remove", nil)
        case .setAddresses(_, let addresses):
            (place, content) = ("addresses", .init("addresses", .array(addresses.map(JSON.string))))
        case .setName(let name): (place, content) = ("name", .init("name", .string(name)))
        case .setKey(let key): (place, content) = ("key", .init("key", .string(HexText.text(key))))
        }
        let id = change.node.map { JSON.Member("id", .integer(Int64($0.id.rawValue))) }
        let basis = JSON.Member("basis", .string(String(change.basis, radix: 16)))
        let owner = change.node.map { "nodes/\(HTTPConnection.escape($0.name))" } ?? "cluster"
        _ = try request("POST", "/v1/\(owner)/\(place)", .object([basis] + [id, content].compactMap { $0 }))
    }

    /// Stops the node cleanly. Returns when the shutdown has begun.
    package func shutDown() throws(RequestFailure) { _ = try request("POST", "/v1/shutdown", .object([:])) }
}

// MARK: - Requests

extension NodeClient {
    /// Sends any request of the local API and returns the body of a successful answer.
    package func request(_ method: String, _ target: String, _ body: JSON? = nil) throws(RequestFailure) -> [UInt8] {
        var connection = try HTTPConnection(socketPath: socketPath)
        try connection.send(
            method, target, client: clientName, user: user, body: body.map { Array($0.text.utf8) }, timeout: timeout)
        let status = try connection.readStatus()
        let answer = try connection.readBody()
        guard (200..<300).contains(status) else { throw Self.failure(status, answer) }
        return answer
    }

    private func json(_ method: String, _ target: String, _ body: JSON? = nil) throws(RequestFailure) -> JSON {
        let answer = try request(method, target, body)
        do { return try JSON(parsing: answer) } catch {
            throw RequestFailure(.badAnswer, "the daemon's response to \(method) \(target) is not valid JSON: \(error)")
        }
    }

    /// The failure that an answer states, or one made from its status alone.
    private static func failure(_ status: Int, _ body: [UInt8]) -> RequestFailure {
        let error = (try? JSON(parsing: body))?["error"]
        let code: RequestFailure.Code =
            error?["code"]?.string.flatMap(RequestFailure.Code.init(rawValue:))
            ?? {
                switch status {
                case 401, 403: .forbidden
                case 404: .notFound
                case 409: .versionConflict
                case 400, 405, 413, 422: .invalid
                case 503: .unavailable
                default: .failed
                }
            }()
        return RequestFailure(code, error?["message"]?.string ?? "the daemon responded with HTTP status \(status)")
    }
}
