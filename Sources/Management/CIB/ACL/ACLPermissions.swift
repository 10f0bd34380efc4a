internal import Basics
internal import XMLTree

/// The ACL permissions that a CIB grants to one user.
///
/// - Source: Pacemaker Explained, "Access Control Lists"; details determined by testing Pacemaker 2.1.5.
package struct ACLPermissions: Sendable {
    /// One `acl_permission`. It applies to the elements that its XPath selects, and to their descendants unless another
    /// permission overrides it.
    struct Permission: Sendable {
        /// The level granted. `deny` is represented as `.none`.
        var level: AccessLevel
        var xpath: String
        var id: String?
        /// Whether it names an existing element by its ID.
        var isReference = false
    }

    let subject: ACLSubject
    let permissions: [Permission]

    /// Reads the permissions that a CIB grants to a user. Returns `nil` if ACLs are not enabled.
    package init?(in document: CIBDocument, for subject: ACLSubject) {
        guard document.restrictsAccess else { return nil }
        self.init(evaluating: document, for: subject)
    }

    /// Reads the user's permissions regardless of whether ACLs are enabled.
    package init(evaluating document: CIBDocument, for subject: ACLSubject) {
        self.subject = subject
        let entries = Self.entries(in: document.root)
        let roles = entries.filter { entry in
            let name = entry["name"] ?? entry.id
            return switch entry.name {
            case "acl_target": name == subject.user
            case "acl_group": name.map(subject.groups.contains) ?? false
            default: false
            }
        }.flatMap { $0.children("role") }.map(\.id)
        // A role that does not exist grants nothing.
        permissions = entries.filter { $0.name == "acl_role" && roles.contains($0.id) }.flatMap(\.children)
            .compactMap(Permission.init)
    }

    /// Reads the permissions of one `acl_role`.
    init(role: XMLElement) {
        (subject, permissions) = (ACLSubject(user: role.id ?? ""), role.children.compactMap(Permission.init))
    }

    /// Returns the roles, users and groups of a `cib` element, in the current syntax.
    static func entries(in root: XMLElement) -> [XMLElement] {
        ACLUpgrade.rewritten(root.child("configuration")?.child("acls")?.children ?? [])
    }

    /// The highest access level that any of the user's permissions grants. A request that needs more can be denied
    /// without examining the CIB.
    package var highestLevel: AccessLevel { permissions.map(\.level).max() ?? .none }

    /// Checks that the user has the given access level on at least some part of the CIB.
    ///
    /// - Throws: `.forbidden` if no permission grants that level.
    package func require(_ level: AccessLevel) throws(CIBFailure) {
        if highestLevel < level { throw permissionDenied(to: level == .write ? "change" : "read any part of") }
    }

    func permissionDenied(to verb: String) -> CIBFailure {
        CIBFailure(.forbidden, "no ACL permits user \"\(subject.user)\" to \(verb) the CIB")
    }
}

extension ACLPermissions.Permission {
    /// Reads an `acl_permission` element. Returns `nil` if it has no valid `kind`, or none of `xpath`, `object-type`
    /// and `reference`.
    fileprivate init?(_ element: XMLElement) {
        guard let level = element["kind"].flatMap(AccessLevel.init(kind:)) else { return nil }
        self.level = level
        id = element.id
        if let xpath = element["xpath"] {
            self.xpath = xpath
            return
        }
        let (type, reference) = (element["object-type"], element["reference"])
        guard type != nil || reference != nil else { return nil }
        isReference = reference != nil
        let conditions = [
            reference.map { $0.contains("'") ? "@id=\"\($0)\"" : "@id='\($0)'" },
            element["attribute"].map { "@\($0)" },
        ].compactMap(\.self)
        xpath = "//\(type ?? "*")" + conditions.map { "[\($0)]" }.joined()
    }
}

extension CIBDocument {
    /// Whether ACLs are enabled (the `enable-acl` cluster option).
    ///
    /// If the option appears in several sets, one true value is enough, even in a set that has a rule.
    package var restrictsAccess: Bool {
        section(.clusterOptions)?.children.contains { set in
            set.children.contains { $0["name"] == "enable-acl" && Bool(flagText: $0["value"] ?? "") == true }
        } ?? false
    }
}
