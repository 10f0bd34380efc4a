package import ClusterConfiguration
package import CommandLineSupport
internal import ToolReports

/// The configuration of the cluster that this machine is a node of, as it is right now.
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

extension Session {
    /// Where the daemon of this node writes its log.
    package var logFile: String {
        (try? LocalCorosyncConfiguration(self))?.settings.logging.logFile ?? NodeDirectory(root: root).logFile
    }
}

package var isUnderSystemd: Bool { fileExists("/run/systemd/system") }

/// Whether systemd runs the daemon: it knows nothing of a node in a directory of its own.
package func hasServiceManager(_ session: Session) -> Bool { session.root == nil && isUnderSystemd }
