internal import APIMessages
internal import Agents
internal import CRMSyntax
internal import CommandSession
internal import CorosyncConf
internal import StateStorage
internal import ToolSupport

/// Copies a renamed resource's secrets to its new ID on all nodes. The secrets under the old ID are kept, so that
/// the rename can be reverted.
///
/// - Parameter draft: The configuration after the rename.
func copySecrets(of old: String, to new: String, in draft: ConfigurationDraft, _ session: Session)
    throws(CommandFailure)
{
    let directory = SecretDirectory(path: NodeDirectory(root: session.root).secrets)
    for pair in draft.resource(new)?.values(in: "instance_attributes") ?? [] where pair.value == Secret.placeholder {
        guard try session.connection().isLive, let value = directory.value(of: pair.name, ofResource: old) else {
            session.console.warning(
                "could not copy the secret \"\(pair.name)\", which \(new) needs to start. As root, run: "
                    + "\(session.programName) resource secret \(new) set \(pair.name)"
            )
            continue
        }
        try session.connection().perform(.setSecret(resource: new, parameter: pair.name, value: value))
    }
}
