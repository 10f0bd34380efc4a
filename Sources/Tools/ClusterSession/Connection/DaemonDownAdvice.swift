internal import ClusterConfiguration
internal import CommandLineSupport

/// What to type when no daemon answers, by what this machine is.
package struct DaemonDownAdvice {
    private let programName: String
    /// The directory of the node; `nil` for the system's places.
    private let root: String?
    /// Whether the machine is a node of some cluster.
    private let isConfigured: Bool

    package init(programName: String, root: String?) {
        self.init(
            programName: programName, root: root, isConfigured: fileExists(NodeDirectory(root: root).configuration))
    }

    package init(programName: String, root: String?, isConfigured: Bool) {
        // The tools of other names have no such commands.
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
