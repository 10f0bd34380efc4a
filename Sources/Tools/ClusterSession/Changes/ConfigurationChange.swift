package import CIB
internal import ClusterClient
internal import ClusterConfiguration
internal import ClusterStore
package import CommandLineSupport
internal import ToolReports
internal import XMLTree

/// A change of the configuration that this node still knows, from the copies of the CIB on its disk.
package struct ConfigurationChange {
    /// The number of the copy that it led to.
    package var number: Int
    package var old: CIBDocument
    package var new: CIBDocument
    /// When the two copies were written, in seconds since 1970.
    package var times: (old: Double, new: Double)

    /// All that is known, the oldest first.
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
