internal import APIClient
internal import APIMessages
internal import CIB
package import CIBReading
package import CommandSession
internal import CorosyncConf
internal import PostgreSQLRules
internal import ToolSupport
internal import XMLTree

/// What a node publishes about its server.
struct ServerCondition: Equatable {
    var report: NodeReport
    /// `nil` if the node must not be promoted.
    var score: Int?
    /// How good a place the node is for the readers' address, or `nil` if it must not be there.
    var readersScore: Int?
    var details = NodeDetails()

    init(_ state: NodeReport.State, because text: String? = nil) {
        (report, details) = (NodeReport(state), NodeDetails(text: text))
    }
}

/// Reads and writes what the cluster knows about one database, through the local daemon.
package final class ClusterLink {
    let resource: String
    let client: NodeClient
    private var configuration: (version: CIBVersion, reader: ConfigurationReader)?

    package init(resource: String, _ session: Session) {
        self.resource = resource
        client = NodeClient(
            socketPath: NodeDirectory(root: session.root).socket, clientName: ReplicationRecord.writer,
            timeout: .seconds(20))
    }

    private var primitive: ConfiguredPrimitive? {
        configuration?.reader.primitives { [resource] in $0.id == resource }.first
    }

    /// Whether the resource was in the configuration when that was last read.
    var isConfigured: Bool { configuration == nil || primitive != nil }

    /// The nodes from which constraints keep the resource, such as one that only provides a vote.
    var bannedNodes: [String] { primitive.flatMap { configuration?.reader.bannedNodes(of: $0).sorted() } ?? [] }

    package func read() throws -> DatabaseState {
        let status = try client.status()
        // Two partitions can give the same version to different configurations, but each tick of a keeper would
        // otherwise parse all of it. `forgetConfiguration` covers that.
        var reader = configuration.flatMap { $0.version.sameConfiguration(as: status.cibVersion) ? $0.reader : nil }
        if reader == nil {
            let found = try XMLElement(parsing: try client.xml(.queryCIB(xpath: "/cib/configuration"))).children
            reader = found.first.map { ConfigurationReader($0) }
        }
        guard let reader else { throw databaseFailure("the cluster's configuration is not readable") }
        configuration = (status.cibVersion, reader)
        let states = try XMLElement(parsing: try client.xml(.attributes)).children
        return DatabaseState(of: resource, reader, states: states, status)
    }

    func forgetConfiguration() { configuration = nil }

    /// Replaces the record, provided that it is still `old`.
    ///
    /// - Returns: Whether no later partition can act on `old`. If not, the new record may or may not last.
    @discardableResult
    package func replace(_ old: ReplicationRecord?, with new: ReplicationRecord) throws -> Bool {
        let (set, before) = (new.set(for: resource), try client.status())
        let path = "/cib/configuration/crm_config/*[@id='\(set.id ?? "")'][nvpair/@value='\(old?.description ?? "")']"
        let operation: CIBOperation =
            old == nil
            ? .replace(set, in: .section(.clusterOptions), allowsCreation: true) : .replace(set, in: .xpath(path))
        forgetConfiguration()
        guard
            case .changed(_, let isDurable, let failures) = try client.send(
                .changeCIB([operation], expectedVersion: nil))
        else { return false }
        if isDurable { return true }
        // With a quorum device or a full disk, the CIB alone cannot promise that. But the members have the record in memory,
        // and a node that restarts does not trust its copy until the other holders or a majority have vouched for it.
        let (state, after) = (try read(), try client.status())
        guard state.facts.record == new, state.facts.mayRecord, after.members == before.members else { return false }
        if state.nodes.count > 2 { return (after.members.count - failures.count) * 2 > state.nodes.count }
        return after.members.count == state.nodes.count || configuration?.reader.isFencingEnabled == true
    }

    /// Sets this node's attributes, as far as they differ from those in `state`.
    func publish(_ condition: ServerCondition, over state: DatabaseState, includesDetails: Bool = true) throws {
        let score = (DatabaseState.scoreAttribute(of: resource), condition.score?.description ?? "-INFINITY")
        let others: [(String, String?)] = [
            (NodeReport.attribute(of: resource), condition.report.description),
            (ReplicationRecord.readersAttribute(of: resource), condition.readersScore?.description),
        ]
        let details: [(String, String?)] =
            includesDetails
            ? [
                (NodeDetails.attribute(of: resource), condition.details.value),
                (ReplicationRecord.archivingPrefix + resource, condition.details.archivingFailure),
            ] : []
        // The scheduler should never see a score without the report that justifies it.
        let all = (condition.score == nil ? [score] + others : others + [score]) + details
        for (name, value) in all where value != state.value(of: name, on: state.facts.node) {
            var change = NodeAttributeChange(node: state.facts.node, name: name, value: value, lifetime: .reboot)
            change.isPrivate = details.contains { $0.0 == name }
            try client.send(.setAttribute(change))
        }
    }
}
