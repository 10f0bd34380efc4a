package import APIClient
package import APIMessages
internal import Basics
package import CIB
internal import Fencing
internal import JSONText
package import NetworkConditions
package import ToolSupport
package import XMLTree

/// A connection to a running cluster through one node's local API.
package final class LiveConnection: ClusterConnection {
    private var client: NodeClient
    private let downAdvice: DaemonDownAdvice
    private let warn: (String) -> Void
    /// The CIB that was last read. It is used again only if the daemon confirms its version.
    private var lastDocument: CIBDocument?

    /// Creates a connection that sends its requests through `client`.
    ///
    /// - Parameters:
    ///   - downAdvice: The advice to show if the daemon does not respond.
    ///   - warn: Shows the user a warning about a reply.
    package init(client: NodeClient, downAdvice: DaemonDownAdvice, warn: @escaping (String) -> Void) {
        self.client = client
        self.downAdvice = downAdvice
        self.warn = warn
    }

    package var isLive: Bool { true }

    package func document() throws(CommandFailure) -> CIBDocument {
        if let known = lastDocument.take(), let status = try? client.status(), status.phase == .member,
            status.cibVersion == known.version
        {
            lastDocument = known
            return known
        }
        let root = try root()
        let document: CIBDocument
        do { document = try CIBDocument(root) } catch { throw CommandFailure(error) }
        lastDocument = document
        return document
    }

    package func root() throws(CommandFailure) -> XMLElement {
        let text = try asking { () throws(RequestFailure) in try client.xml() }
        do { return try XMLElement(parsingOwn: text) } catch { throw CommandFailure(CIBFailure(error)) }
    }

    package func query(xpath: String) throws(CommandFailure) -> [XMLElement] {
        try elements(in: asking { () throws(RequestFailure) in try client.xml(.queryCIB(xpath: xpath)) })
    }

    private func elements(in text: [UInt8]) throws(CommandFailure) -> [XMLElement] {
        do { return try XMLElement(parsingOwn: text).children } catch {
            throw CommandFailure(.protocolError, "cannot parse the daemon's reply to a query: \(error)")
        }
    }

    package func change(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) -> CIBVersion {
        do { try CIBLimits.checkCharacters(in: operations) } catch { throw CommandFailure(error) }
        let response = try send(.changeCIB(operations, expectedVersion: version))
        guard case .changed(let version, _, _) = response else {
            throw CommandFailure(.protocolError, "the daemon did not report the version of the changed CIB")
        }
        return version
    }

    package func activity() throws(CommandFailure) -> NodeStatus? {
        try asking { () throws(RequestFailure) in try client.status() }
    }

    package func network() throws(CommandFailure) -> NetworkMap {
        if case .network(let map) = try send(.network) { map } else { NetworkMap() }
    }

    package func acknowledgeRepeatedChange() throws(CommandFailure) {
        guard let status = try? client.status(),
            let risk = ChangeRisk(isDurable: status.acceptsDurableChanges ?? true, diskFailures: status.diskFailures)
        else { return }
        if client.requiresDurability { throw CommandFailure(.unavailable, risk.warning) }
        warn(risk.warning)
    }

    package func fencing() throws(CommandFailure) -> [FencingEvent] {
        guard case .fencingHistory(let past) = try send(.fencingHistory) else { return [] }
        let report = try asking { () throws(RequestFailure) in try client.status() }
        let controller = report.controller ?? report.node
        return past.map { FencingEvent($0) }
            + report.fencing.map { fencing in
                FencingEvent(
                    target: fencing.target, action: fencing.action.rawValue, state: .pending,
                    executor: fencing.executor,
                    client: "controller", origin: controller)
            }
    }

    package func perform(_ request: ClientRequest) throws(CommandFailure) { _ = try send(request) }

    package func ask(_ node: String, _ task: NodeTask) throws(CommandFailure) -> String {
        if case .text(let text) = try send(.runTask(task, node: node)) { text } else { "" }
    }

    package func fenceDevices() throws(CommandFailure) -> [XMLElement] {
        let found = try elements(in: asking { () throws(RequestFailure) in try client.xml(.fenceDevices) })
        var devices: [XMLElement] = []
        for element in found {
            element.forEachDescendant { if $0.name == "primitive", $0["class"] == "stonith" { devices.append($0) } }
        }
        return devices
    }

    package func transientAttributes() throws(CommandFailure) -> [XMLElement] {
        try elements(in: asking { () throws(RequestFailure) in try client.xml(.attributes) })
    }

    package func followEvents(_ receive: (String) -> Bool) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in
            var stream = try client.events()
            while let event = try stream.next() {
                if !receive(event.fields.text) { return }
            }
        }
    }

    private func send(_ request: ClientRequest) throws(CommandFailure) -> ClientResponse {
        let response = try asking { () throws(RequestFailure) in try client.send(request) }
        if let risk = response.risk { warn(risk.warning) }
        return response
    }

    private func asking<Answer>(_ request: () throws(RequestFailure) -> Answer) throws(CommandFailure) -> Answer {
        do { return try request() } catch {
            // The command fails in any case. It must still be able to undo its first steps, such as the stop of a restart.
            if error.code == .notDurable { client.requiresDurability = false }
            throw error.code == .notRunning
                ? CommandFailure(.disconnected, error.message, advice: downAdvice.advice) : CommandFailure(error)
        }
    }
}

extension FencingEvent {
    fileprivate init(_ outcome: FencingOutcome) {
        self.init(
            target: outcome.target, action: outcome.action.rawValue,
            state: outcome.result == .succeeded ? .succeeded : .failed(reason: outcome.result.description),
            executor: outcome.executor, client: outcome.client, origin: outcome.origin,
            completed: outcome.completed.seconds)
        wasGone = outcome.wasTargetGone
        devices = outcome.devices
    }
}

extension CommandFailure {
    fileprivate init(_ failure: RequestFailure) {
        switch failure.code {
        case .notRunning: self.init(.disconnected, failure.message)
        case .forbidden: self.init(.insufficientPrivileges, failure.message)
        case .invalid: self.init(.dataError, failure.message)
        case .exists: self.init(.exists, failure.message)
        case .versionConflict: self.init(.outdated, failure.message)
        case .notFound: self.init(.noSuchObject, failure.message)
        case .unavailable, .notDurable: self.init(.unavailable, failure.message)
        case .failed: self.init(.failure, failure.message)
        case .timedOut: self.init(.timeout, failure.message)
        case .badAnswer: self.init(.protocolError, failure.message)
        }
    }
}
