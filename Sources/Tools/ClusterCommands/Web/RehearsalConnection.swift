internal import CIB
internal import ClusterClient
internal import ToolReports
internal import XMLTree

/// A connection for dry runs. It applies a user's changes to a copy of the CIB, under the same ACLs as the live
/// cluster.
final class RehearsalConnection: ClusterConnection {
    private let live: any ClusterConnection
    private let subject: AccessSubject?
    /// The complete CIB, including the parts that are hidden from the user, because those contain the ACLs.
    private var whole: CIBDocument

    /// - Parameters:
    ///   - live: the user's connection to the live cluster.
    ///   - subject: the user whose ACLs apply, or `nil` for unrestricted access.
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

    func activity() throws(CommandFailure) -> ClusterActivity? { try live.activity() }

    func forget(_ history: HistoryKind, resource: String?, node: String?) throws(CommandFailure) {
        let places = resource.map { "[@id='\($0)' or starts-with(@id, '\($0):')]" } ?? ""
        let before = whole
        _ = try change(
            [.deleteMatching(xpath: "/cib/status/node_state/lrm//lrm_resource\(places)", all: true)], expecting: nil)
        // After a cleanup, the cluster probes the resource at once and finds it in its current state.
        whole = before
    }

    func setAttribute(
        node: String, name: String, value: String?, lifetime: AttributeLifetime, manner: AttributeManner
    ) throws(CommandFailure) {
        let state = whole.status.children("node_state").first { $0["uname"] == node }
        guard let id = state?.id else { return }
        _ = try change([.transientAttribute(name, value, ofNode: id)], expecting: nil)
    }

    func transientAttributes() throws(CommandFailure) -> [XMLElement] { try live.transientAttributes() }

    // No button in the web UI uses these operations.
    func fence(node: String, action: String, isTrial: Bool, timeout: Duration?, delay: Duration?) throws(CommandFailure)
    { throw Self.onlyForReal }
    func forgetFencing(node: String?) throws(CommandFailure) { throw Self.onlyForReal }
    func confirmFenced(node: String) throws(CommandFailure) { throw Self.onlyForReal }
    func shutDown() throws(CommandFailure) { throw Self.onlyForReal }
    func followEvents(_ receive: (String) -> Bool) throws(CommandFailure) { throw Self.onlyForReal }

    private static let onlyForReal = CommandFailure(.unavailable, "this operation is not supported in a dry run")
}
