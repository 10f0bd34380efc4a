package import APIMessages
package import CIB
package import XMLTree

/// Decides what one user may do and see, by the ACLs of one CIB.
///
/// The local API, Pacemaker's IPC and remote nodes all turn their messages into `ClientRequest`s, which the resource
/// manager passes to `require`. The web UI also asks it about what it reads with its own account. The edits of a CIB
/// change are checked in the CIB module, because every member repeats that when it applies them.
package struct AccessPolicy {
    /// The user's ACLs, or `nil` if none apply.
    package let rules: ACLPermissions?
    private let subject: ACLSubject?
    private let document: CIBDocument

    /// - Parameter subject: The user, or `nil` for root and `hacluster`.
    package init(for subject: ACLSubject?, in document: CIBDocument) {
        (self.subject, self.document) = (subject, document)
        rules = subject.flatMap { ACLPermissions(in: document, for: $0) }
    }

    package func grants(_ permission: Permission) -> Bool { (try? require(permission)) != nil }

    /// Throws `.forbidden` unless the user has the permission. The message says what is missing.
    package func require(_ permission: Permission) throws(ClientFailure) {
        let user = "user \"\(subject?.user ?? "root")\""
        func refuse(_ message: @autoclosure () -> String, unless isPermitted: Bool) throws(ClientFailure) {
            if !isPermitted { throw ClientFailure(.forbidden, message()) }
        }
        func need(_ what: String, _ isGranted: (StatusAccess) -> Bool) throws(ClientFailure) {
            try refuse(
                "the ACLs do not permit \(user) to do this: it needs \(what)",
                unless: try statusAccess().map(isGranted) ?? true)
        }
        switch permission {
        case .cib(let level):
            do { try rules?.require(level) } catch { throw ClientFailure(error) }
        case .events: try need("read access to all nodes and resources in the status section") { $0.hidesNothing }
        case .output(let resources, let node):
            let names = resources.map { $0.prefix(5).joined(separator: ", ") } ?? "all resources"
            let advice =
                "A hidden password is no obstacle once root has stored it with: crm resource secret RESOURCE stash NAME"
            try need("read access to all parameters and the status of \(names). \(advice)") {
                guard let resources else { return $0.hidesNothing && $0.output.includesAll }
                return $0.level(of: node) > .none && resources.allSatisfy($0.showsOutput)
            }
        case .control(let node, let resource):
            try require(.cib(.write))
            try need("write access to the node's node_state") {
                $0.level(of: node) == .write && resource.map($0.showsHistory) ?? true
            }
        case .attribute(let name):
            try require(.cib(.write))
            let isProvided =
                subject == nil
                ? ProvidedAttributes.identity.contains(name) : ProvidedAttributes(document.configuration).contains(name)
            try refuse(ProvidedAttributes.refusal(of: name), unless: !isProvided)
        case .unrestricted(let action):
            try refuse("\(user) is restricted by ACLs, and may not \(action)", unless: rules == nil)
        case .privileged(let action):
            try refuse("only root and hacluster may \(action), not \(user)", unless: subject == nil)
        case .undefined(let request):
            throw ClientFailure(.forbidden, "this node does not know \(request). If it is new, upgrade the node")
        }
    }

    /// Returns the part of the CIB that the user may read.
    ///
    /// - Parameter nodeStates: What to treat as the content of the status section.
    /// - Throws: `.forbidden` if nothing is readable.
    package func visibleCIB(nodeStates: [XMLElement]? = nil) throws(ClientFailure) -> XMLElement {
        var root = document.root
        if let nodeStates { root.withChild("status") { $0.children = nodeStates } }
        do throws(CIBFailure) { return try rules?.visiblePart(of: root) ?? root } catch { throw ClientFailure(error) }
    }

    /// Returns `nil` if no ACLs apply.
    func statusAccess() throws(ClientFailure) -> StatusAccess? {
        do { return try rules?.accessToStates(in: document) } catch { throw ClientFailure(error) }
    }
}

extension StatusAccess {
    fileprivate func level(of node: String?) -> AccessLevel { node.map { self[$0] } ?? section }

    /// The one rule for logs, last lines and error messages.
    func showsOutput(of id: String) -> Bool { output.includes(id) && showsHistory(of: id) }
}

extension ClientFailure {
    package init(_ failure: CIBFailure) {
        let code: Code =
            switch failure.code {
            case .versionConflict, .olderVersion: .versionConflict
            case .notFound: .notFound
            case .forbidden: .forbidden
            case .superseded: .failed
            case .alreadyExists: .exists
            case .badRequest, .malformed, .schemaViolation, .patchMismatch, .unknownSchema: .invalid
            }
        self.init(code, failure.description, cause: failure.code)
    }
}
