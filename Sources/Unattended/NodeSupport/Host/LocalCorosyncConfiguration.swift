package import CorosyncConf

/// The current contents of this node's corosync.conf.
package struct LocalCorosyncConfiguration {
    package let directory: NodeDirectory
    package let text: String
    package var settings: ClusterSettings

    package init(root: String?) throws(CommandFailure) {
        directory = NodeDirectory(root: root)
        let file = directory.configuration
        text = try readCorosyncFile(file)
        do { settings = try ClusterSettings.parse(text, file: file).settings } catch {
            throw CommandFailure(.configuration, error.description)
        }
    }
}

/// Reads a corosync.conf as the daemon does. Its parser reports the invalid bytes that matter.
package func readCorosyncFile(_ path: String) throws(CommandFailure) -> String {
    try readTextFile(path, limit: ClusterSettings.fileSizeLimit, replacesInvalid: true)
}

package var isUnderSystemd: Bool { fileExists("/run/systemd/system") }

/// Returns the file to which the daemon logs, if it logs to a file.
package func daemonLogFile(root: String?) -> String {
    (try? LocalCorosyncConfiguration(root: root))?.settings.logging.logFile ?? NodeDirectory(root: root).logFile
}
