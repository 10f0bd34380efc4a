package import CorosyncConf
package import ToolSupport

/// The current contents of this node's corosync.conf.
package struct LocalCorosyncConfiguration {
    package let directory: NodeDirectory
    package let text: String
    package let settings: ClusterSettings

    package init(_ session: Session) throws(CommandFailure) {
        directory = NodeDirectory(root: session.root)
        let file = directory.configuration
        text = String(decoding: try readFile(file), as: UTF8.self)
        do { settings = try ClusterSettings.parse(text, file: file).settings } catch {
            throw CommandFailure(.configuration, error.description)
        }
    }

}

package var isUnderSystemd: Bool { fileExists("/run/systemd/system") }

/// Returns whether systemd manages the daemon. It never does for a node with its own root directory.
package func hasServiceManager(_ session: Session) -> Bool { session.root == nil && isUnderSystemd }
