internal import APIMessages
internal import CIB
internal import ClusterClient
internal import ClusterSession
internal import CommandLineSupport
internal import ToolReports
internal import XMLTree

/// A running cluster that nobody touches: what a user would change there, changes a copy, by the same access rules.
final class RehearsalConnection: ClusterConnection {
    private let live: any ClusterConnection
    private let subject: AccessSubject?
    /// With what the user may not see: the rules are there.
    private var whole: CIBDocument

    /// - Parameters:
    ///   - live: the cluster as the user sees it.
    ///   - subject: whose rights hold; `nil` for somebody who may do everything.
    init(_ whole: CIBDocument, live: any ClusterConnection, subject: AccessSubject?) {
        (self.whole, self.live, self.subject) = (whole, live, subject)
    }

    var isLive: Bool { true }

    func document() throws(CommandFailure) -> CIBDocument {
        do throws(CIBFailure) {
            guard let subject, let rules = AccessRules(in: whole, for: subject) else { return whole }
            return try CIBDocument(rules.visiblePart(of: whole.root))
        } catch { throw CommandFailure(error) }
    }

    func query(xpath: String) throws(CommandFailure) -> [XMLElement] {
        do { return try document().root.query(xpath: xpath) } catch { throw CommandFailure(.dataError, "\(error)") }
    }

    func change(_ operations: [CIBOperation], expecting version: CIBVersion?) throws(CommandFailure) -> CIBVersion {
        let origin = CIBOrigin(node: "", client: "", user: "", seconds: 0)
        do { try whole.apply(CIBChange(operations, isFromClient: true, subject: subject, origin: origin)) } catch {
            throw CommandFailure(error)
        }
        return whole.version
    }

    func activity() throws(CommandFailure) -> NodeStatus? { try live.activity() }

    func perform(_ request: ClientRequest) throws(CommandFailure) {
        switch request {
        case .cleanup(let resource, _), .refresh(let resource, _): try checkCleanup(of: resource)
        case .setAttribute(let attribute):
            guard let id = whole.status.children("node_state").first(where: { $0["uname"] == attribute.node })?.id
            else { return }
            _ = try change([.transientAttribute(attribute.name, attribute.value, ofNode: id)], expecting: nil)
        default: throw Self.onlyForReal
        }
    }

    private func checkCleanup(of resource: String?) throws(CommandFailure) {
        let places = resource.map { "[@id='\($0)' or starts-with(@id, '\($0):')]" } ?? ""
        let before = whole
        _ = try change(
            [.deleteMatching(xpath: "/cib/status/node_state/lrm//lrm_resource\(places)", all: true)], expecting: nil)
        // The cluster looks again at once; what it then finds is what is there now.
        whole = before
    }

    func transientAttributes() throws(CommandFailure) -> [XMLElement] { try live.transientAttributes() }

    func followEvents(_ receive: (String) -> Bool) throws(CommandFailure) { throw Self.onlyForReal }

    private static let onlyForReal = CommandFailure(.unavailable, "this cannot be tried on a copy")
}
