internal import APIMessages
internal import Agents
internal import ClusterConfiguration
internal import ClusterSession
internal import ClusterStore
internal import CommandLineSupport
internal import ConfigurationLanguage

extension Session {
    /// Copies a renamed resource's secrets to its new ID on all nodes. The secrets under the old ID are kept, so that
    /// the rename can be reverted.
    ///
    /// - Parameter draft: The configuration after the rename.
    func copySecrets(of old: String, to new: String, in draft: ConfigurationDraft) throws(CommandFailure) {
        let directory = SecretDirectory(path: NodeDirectory(root: root).secrets)
        for pair in draft.resource(new)?.values(in: "instance_attributes") ?? [] where pair.value == Secret.placeholder
        {
            guard try connection().isLive, let value = directory.value(of: pair.name, ofResource: old) else {
                console.warning(
                    "could not copy the secret \"\(pair.name)\", which \(new) needs to start. As root, run: "
                        + "\(programName) resource secret \(new) set \(pair.name)"
                )
                continue
            }
            try connection().perform(.setSecret(resource: new, parameter: pair.name, value: value))
        }
    }
}
