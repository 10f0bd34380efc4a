internal import ClusterTypes
internal import XMLTree

/// What the access rules of a document say about one user.
///
/// - Source: Pacemaker Explained, "Access Control Lists"; details by experiment with Pacemaker 2.1.5.
package struct AccessRules: Sendable {
    /// One `acl_permission`: for the elements that an expression selects, and all below them that no other permission is for.
    struct Permission: Sendable {
        /// `.none` for `deny`.
        var level: AccessLevel
        var xpath: String
        var id: String?
    }

    let subject: AccessSubject
    let permissions: [Permission]

    /// - Returns: `nil` when the document restricts nobody.
    package init?(in document: CIBDocument, for subject: AccessSubject) {
        guard document.restrictsAccess else { return nil }
        self.init(evaluating: document, for: subject)
    }

    /// The rules, whether they are in force or not.
    package init(evaluating document: CIBDocument, for subject: AccessSubject) {
        self.subject = subject
        let entries = AccessRuleUpgrade.rewritten(document.section(.accessRules)?.children ?? [])
        let roles = entries.filter { entry in
            let name = entry["name"] ?? entry.id
            return switch entry.name {
            case "acl_target": name == subject.user
            case "acl_group": name.map(subject.groups.contains) ?? false
            default: false
            }
        }.flatMap { $0.children("role") }.map(\.id)
        // A role that does not exist permits nothing.
        permissions = entries.filter { $0.name == "acl_role" && roles.contains($0.id) }.flatMap(\.children)
            .compactMap(Permission.init)
    }

    /// The most that any rule permits the user. It says without looking at the CIB what is certainly refused.
    package var highestLevel: AccessLevel { permissions.map(\.level).max() ?? .none }

    /// - Throws: `.forbidden` when no rule at all gives the user that level.
    package func require(_ level: AccessLevel) throws(CIBFailure) {
        if highestLevel < level { throw nothingPermitted(to: level == .write ? "change" : "read any of") }
    }

    func nothingPermitted(to verb: String) -> CIBFailure {
        CIBFailure(.forbidden, "no access rule permits user \"\(subject.user)\" to \(verb) the CIB")
    }
}

extension AccessRules.Permission {
    /// - Returns: `nil` when the element does not say what it permits, or for what.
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
        let conditions = [
            reference.map { $0.contains("'") ? "@id=\"\($0)\"" : "@id='\($0)'" },
            element["attribute"].map { "@\($0)" },
        ].compactMap(\.self)
        xpath = "//\(type ?? "*")" + conditions.map { "[\($0)]" }.joined()
    }
}

extension CIBDocument {
    /// Whether access rules are in force: `enable-acl` of the cluster options.
    ///
    /// Where several sets contradict each other, or a rule has a say, access is restricted when one of them says so.
    package var restrictsAccess: Bool {
        section(.clusterOptions)?.children.contains { set in
            set.children.contains { $0["name"] == "enable-acl" && Bool(flagText: $0["value"] ?? "") == true }
        } ?? false
    }
}
