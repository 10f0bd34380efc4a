internal import CorosyncConf
internal import ToolSupport

/// The advice to show when the daemon does not respond, depending on whether this host is configured for a cluster.
package struct DaemonDownAdvice {
    private let programName: String
    /// The node's root directory, or `nil` for the system paths.
    private let root: String?
    /// Whether this host has a corosync.conf.
    private let isConfigured: Bool

    package init(programName: String, root: String?) {
        self.init(
            programName: programName, root: root, isConfigured: fileExists(NodeDirectory(root: root).configuration))
    }

    package init(programName: String, root: String?, isConfigured: Bool) {
        // Only `crm` and `lockstep` have the suggested commands.
        self.programName = programName == "crm" ? programName : "lockstep"
        (self.root, self.isConfigured) = (root, isConfigured)
    }

    package var advice: String {
        guard isConfigured else {
            return
                "This host is not part of a cluster yet. To create a cluster, run: \(programName) cluster init. "
                + "To join one, run \"\(programName) cluster invite\" on a cluster node, then run the command it prints here."
        }
        guard root == nil else { return "To start it, run: lockstepd --root \(root ?? "/")" }
        return
            "To start it, run: \(programName) cluster start. To see why it stopped, run: journalctl -n 20 -u lockstepd"
    }
}
