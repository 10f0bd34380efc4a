package import CIB
internal import ClusterConfiguration
internal import ClusterStore
package import CommandLineSupport
internal import ToolReports

/// A past configuration change, reconstructed from the CIB versions saved on this node's disk.
package struct ConfigurationChange {
    /// The sequence number of the CIB version that was saved to disk after the change.
    package var number: Int
    package var old: CIBDocument
    package var new: CIBDocument
    /// When the old and new CIBs were written, in seconds since the epoch.
    package var times: (old: Double, new: Double)

    /// Returns all recorded changes, oldest first.
    package static func all(root: String?) throws(CommandFailure) -> [ConfigurationChange] {
        let directory = NodeDirectory(root: root).cib
        let store = CIBFileStore(directory: directory)
        var changes: [ConfigurationChange] = []
        var last: (document: CIBDocument, time: Double)?
        for number in store.copies {
            guard let document = store.copy(number), let time = store.timeOfCopy(number) else { continue }
            if let last, last.document.configuration != document.configuration {
                changes.append(
                    ConfigurationChange(number: number, old: last.document, new: document, times: (last.time, time)))
            }
            last = (document, time)
        }
        guard last != nil else {
            throw CommandFailure(
                .noInput, "cannot read any saved CIB version in \(directory)",
                advice: "Only root can read them.")
        }
        return changes
    }
}
