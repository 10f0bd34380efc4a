package import CIB
package import ClusterClient
package import ClusterTypes
internal import JSONText
package import ToolReports
package import XMLTree

/// A connection to a running cluster through one node's local API.
package final class LiveConnection: ClusterConnection {
    private let client: NodeClient
    private let silence: SilentDaemon
    private let warn: (String) -> Void

    /// - Parameters:
    ///   - silence: The advice to show if the daemon does not respond.
    ///   - warn: Shows a warning about a reply to the user.
    init(client: NodeClient, silence: SilentDaemon, warn: @escaping (String) -> Void) {
        self.client = client
        self.silence = silence
        self.warn = warn
    }

    package var isLive: Bool { true }

    package func document() throws(CommandFailure) -> CIBDocument {
        let root = try root()
        do { return try CIBDocument(root) } catch { throw CommandFailure(error) }
    }

    package func root() throws(CommandFailure) -> XMLElement {
        let text = try asking { () throws(RequestFailure) in try client.cib() }
        do { return try XMLElement(parsing: text) } catch { throw CommandFailure(CIBFailure(error)) }
    }

    package func query(xpath: String) throws(CommandFailure) -> [XMLElement] {
        try elements(in: asking { () throws(RequestFailure) in try client.cib(xpath: xpath) })
    }

    private func elements(in text: [UInt8]) throws(CommandFailure) -> [XMLElement] {
        do { return try XMLElement(parsing: text).children } catch {
            throw CommandFailure(.protocolError, "cannot parse the daemon's reply to a query: \(error)")
        }
    }

    package func change(
        _ operations: [CIBOperation], expecting version: CIBVersion?
    ) throws(CommandFailure) -> CIBVersion {
        let edits = operations.map(CIBEdit.init)
        let answer = try asking { () throws(RequestFailure) in
            try client.change(edits, expectedVersion: version?.description)
        }
        guard let version = CIBVersion(answer.version) else {
            throw CommandFailure(
                .protocolError, "the daemon's reply contains an invalid CIB version \"\(answer.version)\"")
        }
        for disk in answer.failingDisks { warn(disk.warning) }
        if !answer.isLasting, answer.failingDisks.isEmpty {
            warn(
                "the change is in effect but may be lost: some nodes are unreachable and not confirmed down, "
                    + "and the cluster could later continue from their CIB"
            )
        }
        return version
    }

    package func activity() throws(CommandFailure) -> ClusterActivity? {
        let report = try asking { () throws(RequestFailure) in try client.status() }
        let work: ClusterActivity.Work =
            switch report.activity {
            case _ where report.phase == "joining": .joining
            case _ where report.phase == "leaving": .leaving
            case .idle: report.phase == "member" ? .idle : .computing
            case .computing: .computing
            case .transition(let id, let completed, let actions):
                .transition(id: id, completed: completed, actions: actions)
            }
        var activity = ClusterActivity(
            node: report.node.name, members: report.members.map(\.name), isQuorate: report.isQuorate,
            isWaitingForAll: report.isWaitingForAll, unreadableNodes: report.unreadableNodes,
            controller: report.controller, work: work, pendingActions: report.pendingActions,
            fencing: report.fencing.map(\.text), version: report.version)
        activity.lacksDeviceVotes = report.lacksDeviceVotes
        activity.pacemakerNodes = report.pacemakerNodes
        activity.excludedNodes = report.excludedNodes
        activity.failingDisks = report.failingDisks
        activity.clockDifferences = report.clockDifferences
        return activity
    }

    package func warnOfFailingDisks() {
        for disk in (try? client.status())?.failingDisks ?? [] { warn(disk.warning) }
    }

    package func fencing() throws(CommandFailure) -> [FencingEvent] {
        let past = try asking { () throws(RequestFailure) in try client.fencingHistory() }
        let report = try asking { () throws(RequestFailure) in try client.status() }
        let controller = report.controller ?? report.node.name
        return past.map { FencingEvent($0) }
            + report.fencing.map { fencing in
                FencingEvent(
                    target: fencing.target, action: fencing.action, state: .pending, executor: fencing.executor,
                    client: "controller", origin: controller)
            }
    }

    package func forget(_ history: HistoryKind, resource: String?, node: String?) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in
            switch history {
            case .cleanup: try client.cleanUp(resource: resource, node: node)
            case .refresh: try client.refresh(resource: resource, node: node)
            }
        }
    }

    package func reportFailure(resource: String, node: String) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.reportFailure(resource: resource, node: node) }
    }

    package func fence(node: String, action: String, isTrial: Bool, timeout: Duration?, delay: Duration?)
        throws(CommandFailure)
    {
        var patient = client
        // Fence devices can be slow, and the daemon enforces the real timeout.
        patient.timeout = .seconds(600) + (timeout ?? .zero) + (delay ?? .zero)
        let client = patient
        try asking { () throws(RequestFailure) in
            try client.fence(node: node, action: action, isTrial: isTrial, timeout: timeout, delay: delay)
        }
    }

    package func checkDevice(_ device: String, of node: String, from member: String) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.checkDevice(device, of: node, from: member) }
    }

    package func forgetFencing(node: String?) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.forgetFencing(node: node) }
    }

    package func fenceDevices() throws(CommandFailure) -> [XMLElement] {
        let found = try elements(in: asking { () throws(RequestFailure) in try client.fencingConfiguration() })
        var devices: [XMLElement] = []
        for element in found {
            element.forEachDescendant { if $0.name == "primitive", $0["class"] == "stonith" { devices.append($0) } }
        }
        return devices
    }

    package func registerFencing(_ element: XMLElement) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.registerFencing(xml: element.compact()) }
    }

    package func confirmFenced(node: String) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.confirmFenced(node: node) }
    }

    package func setAttribute(
        node: String, name: String, value: String?, lifetime: AttributeLifetime, manner: AttributeManner
    ) throws(CommandFailure) {
        let failingDisks = try asking { () throws(RequestFailure) in
            try client.setAttribute(
                node: node, name: name, value: value, untilReboot: lifetime == .reboot, manner: manner)
        }
        for disk in failingDisks { warn(disk.warning) }
    }

    package func transientAttributes() throws(CommandFailure) -> [XMLElement] {
        try elements(in: asking { () throws(RequestFailure) in try client.attributes() })
    }

    package func setSecret(resource: String, parameter: String, value: String?) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in
            try client.setSecret(resource: resource, parameter: parameter, value: value)
        }
    }

    package func shareSecrets() throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.shareSecrets() }
    }

    package func changeFiles(_ change: ClusterFileChange) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.changeFiles(change) }
    }

    package func shutDown() throws(CommandFailure) {
        try asking { () throws(RequestFailure) in try client.shutDown() }
    }

    package func followEvents(_ receive: (String) -> Bool) throws(CommandFailure) {
        try asking { () throws(RequestFailure) in
            var stream = try client.events()
            while let event = try stream.next() {
                if !receive(event.fields.text) { return }
            }
        }
    }

    private func asking<Answer>(_ request: () throws(RequestFailure) -> Answer) throws(CommandFailure) -> Answer {
        do { return try request() } catch {
            throw error.code == .notRunning
                ? CommandFailure(.disconnected, error.message, advice: silence.advice) : CommandFailure(error)
        }
    }
}

extension FencingEvent {
    fileprivate init(_ record: FencingRecord) {
        self.init(
            target: record.target, action: record.action,
            state: record.hasSucceeded ? .succeeded : .failed(reason: record.reason ?? ""),
            executor: record.executor, client: record.client, origin: record.origin, completed: record.completed)
        wasGone = record.wasGone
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
        case .unavailable: self.init(.unavailable, failure.message)
        case .failed: self.init(.failure, failure.message)
        case .timedOut: self.init(.timeout, failure.message)
        case .badAnswer: self.init(.protocolError, failure.message)
        }
    }
}

extension CIBEdit {
    fileprivate init(_ operation: CIBOperation) {
        switch operation {
        case .create(let element, let scope): self = .create(element.compact(), in: Place(scope))
        case .modify(let element, let scope, let creates):
            self = .modify(element.compact(), in: Place(scope), allowsCreation: creates)
        case .replace(let element, let scope, let creates):
            self = .replace(element.compact(), in: Place(scope), allowsCreation: creates)
        case .delete(let element, let scope): self = .delete(element.compact(), in: Place(scope))
        case .deleteMatching(let xpath, let all): self = .deleteMatching(xpath: xpath, all: all)
        case .erase: self = .erase
        case .bump: self = .bump
        case .upgrade(let schema): self = .upgrade(to: schema)
        case .patch(let patch): self = .patch(patch.xml.compact())
        }
    }
}

extension CIBEdit.Place {
    fileprivate init(_ scope: CIBScope) {
        switch scope {
        case .document: self = .document
        case .section(let section): self = .section(section.rawValue)
        case .xpath(let expression): self = .xpath(expression)
        }
    }
}
