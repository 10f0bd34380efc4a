internal import Agents
internal import CIB
package import CRMSyntax
internal import CorosyncConf
internal import Glibc
internal import Incidents
internal import StateStorage
internal import ToolSupport
internal import XMLTree

/// A secret to which a changed configuration newly refers, but which this node has not stored. That happens when a
/// resource is renamed in a file. It then cannot start, and a fence device cannot log in.
package struct MissingSecret: Hashable {
    private var owner: String
    private var name: String
    /// False if the user may not read the secrets, so that this one may exist after all.
    private var isCertain = true

    /// Follows the word "this".
    var phrase: String {
        "needs the secret \(name) of \(owner), "
            + (isCertain ? "which this node does not have" : "and only root can check that this node has it")
    }
    var advice: String { "To store it, run as root: cibsecret -C set \(owner) \(name)" }

    static func all(in new: XMLElement, insteadOf old: XMLElement, _ session: Session) -> [MissingSecret] {
        let path = NodeDirectory(root: session.root).secrets
        let stored = SecretDirectory(path: path)
        let isReadable = access(path, X_OK) == 0 || errno != EACCES
        let known = Set(references(in: old))
        return references(in: new).uniqued.filter {
            !known.contains($0) && stored.value(of: $0.name, ofResource: $0.owner) == nil
        }.map { MissingSecret(owner: $0.owner, name: $0.name, isCertain: isReadable) }
    }

    /// Warns about each one in a draft. A CIB file has no secrets, so it gets no warning.
    package static func warn(in draft: ConfigurationDraft, _ session: Session) {
        guard (try? session.connection().isLive) == true else { return }
        for secret in all(in: draft.configuration, insteadOf: draft.base.configuration, session) {
            session.console.warnOnce("this \(secret.phrase). \(secret.advice)")
        }
    }

    private static func references(in configuration: XMLElement) -> [MissingSecret] {
        var references: [MissingSecret] = []
        configuration.forEachDescendant { owner in
            guard owner.name == "primitive" || owner["path"] == NoticeRecipient.path else { return }
            owner.forEachDescendant { part in
                guard part["value"] == Secret.placeholder else { return }
                // A recipient has no name, and its value is a URL.
                references.append(MissingSecret(owner: owner.id ?? "", name: part["name"] ?? "url"))
            }
        }
        return references
    }
}
