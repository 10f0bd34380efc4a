internal import APIMessages
internal import AccessControl
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import ToolSupport
internal import XMLTree

/// The cluster as one user may read and change it, at the time of one request.
struct UserCluster {
    typealias Output = ClusterWebBackend.CapturedOutput

    /// The complete CIB, including the parts that are hidden from the user.
    private let whole: CIBDocument
    private let live: any ClusterConnection
    private let subject: ACLSubject?
    let policy: AccessPolicy
    private var permissions: ACLPermissions? { policy.rules }
    private let makeSession: (any ClusterConnection, Output) -> Session
    /// Reads `count` past changes, beginning with the number `newest`.
    let history: (_ newest: Int, _ count: Int) throws -> HistoryPage

    /// Creates the view of the user `subject`, whose own connection to the daemon is `live`.
    ///
    /// - Throws: `.insufficientPrivileges` if the user may not read anything.
    init(
        _ whole: CIBDocument, live: any ClusterConnection, subject: ACLSubject?,
        makeSession: @escaping (any ClusterConnection, Output) -> Session,
        history: @escaping (Int, Int) throws -> HistoryPage
    ) throws(CommandFailure) {
        (self.whole, self.live, self.subject) = (whole, live, subject)
        (self.makeSession, self.history) = (makeSession, history)
        policy = AccessPolicy(for: subject, in: whole)
        try require(.cib(.read))
    }

    var version: CIBVersion { whole.version }

    // MARK: Permissions

    var isRestricted: Bool { permissions != nil }

    /// Throws `.insufficientPrivileges` unless the user has the permission.
    func require(_ permission: Permission) throws(CommandFailure) {
        do { try policy.require(permission) } catch { throw CommandFailure(.insufficientPrivileges, error.message) }
    }

    /// Returns the objects (by ID) and sections (as `/resources`) that the user may write, and those that the user may
    /// write at least a part of. This only selects the buttons to show; the daemon checks each change.
    func writableObjects() throws -> (whole: Set<String>, inPart: Set<String>) {
        var result: (whole: Set<String>, inPart: Set<String>) = ([], [])
        func visit(_ element: XMLElement, _ access: AccessTree?) -> Bool {
            guard !["status", "acls", "tags", "resource_ref"].contains(element.name) else { return false }
            let key = element.id ?? "/" + element.name
            var isWritable = (access?.level ?? .write) == .write
            if isWritable { result.whole.insert(key) }
            for (index, child) in element.children.enumerated() {
                if visit(child, access?.children[index]) { isWritable = true }
            }
            if isWritable { result.inPart.insert(key) }
            return isWritable
        }
        _ = visit(whole.root, try permissions?.access(to: whole.root))
        return result
    }

    /// Returns whether the user may read everything that a past change affected, both under the current ACLs and under
    /// those of that time. A `deny` rule is often deleted together with the object that it protected.
    func mayRead(_ change: ConfigurationChange) -> Bool {
        guard let subject, let permissions else { return true }
        let past = [change.old, change.new].compactMap { ACLPermissions(in: $0, for: subject) }
        return ([permissions] + past).allSatisfy { rules in
            guard let old = try? CIBDocument(rules.visiblePart(of: change.old.root)),
                let new = try? CIBDocument(rules.visiblePart(of: change.new.root)),
                new.root.attributes == change.new.root.attributes
            else { return false }
            if old.configuration == change.old.configuration, new.configuration == change.new.configuration {
                return true
            }
            return ObjectDifference(from: old, to: new) == ObjectDifference(from: change.old, to: change.new)
        }
    }

    // MARK: Changes

    /// Returns a session that works on a copy of the CIB.
    func dryRun(_ output: Output = Output()) -> (session: Session, connection: DryRunConnection) {
        let connection = DryRunConnection(whole, live: live, subject: subject)
        return (session(on: connection, output), connection)
    }

    func liveSession(_ output: Output = Output()) -> Session { session(on: live, output) }

    private func session(on connection: any ClusterConnection, _ output: Output) -> Session {
        let session = makeSession(connection, output)
        session.impactDestination = .nowhere
        return session
    }

    /// Applies operations atomically, provided that the configuration is still that of the version `previewed`.
    ///
    /// - Returns: The new version.
    func commit(_ operations: [CIBOperation], previewed: CIBVersion) throws(CommandFailure) -> CIBVersion {
        if version.sameConfiguration(as: previewed) {
            do { return try live.change(operations, ifConfigurationIs: version) } catch {
                guard error.code == .outdated else { throw error }
            }
        }
        throw CommandFailure(
            .outdated, "the cluster changed after the preview", advice: "Nothing was changed. Preview the change again."
        )
    }
}
