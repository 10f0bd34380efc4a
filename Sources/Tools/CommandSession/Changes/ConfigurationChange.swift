package import CIB
internal import CorosyncConf
internal import StateStorage
package import ToolSupport

/// A past configuration change, reconstructed from the CIB versions saved on this node's disk.
package struct ConfigurationChange {
    /// The sequence number of the CIB version that was saved to disk after the change.
    package var number: Int
    package var old: CIBDocument
    package var new: CIBDocument
    /// When the old and new CIBs were written, in seconds since the epoch.
    package var times: (old: Double, new: Double)

    package init(number: Int, old: CIBDocument, new: CIBDocument, times: (old: Double, new: Double)) {
        (self.number, self.old, self.new, self.times) = (number, old, new, times)
    }

    /// Returns all recorded changes, oldest first.
    package static func all(root: String?) throws(CommandFailure) -> [ConfigurationChange] {
        var changes: [ConfigurationChange] = []
        try forEachFromNewest(root: root) {
            changes.append($0)
            return true
        }
        return changes.reversed()
    }

    /// Returns the version of the newest CIB on this node's disk, or `nil` if none can be read.
    package static func newestSavedVersion(root: String?) -> CIBVersion? {
        let store = CIBFileStore(directory: NodeDirectory(root: root).cib)
        return store.copies.last.flatMap(store.copy)?.version
    }

    /// Reads the recorded changes, newest first, until `receive` returns false.
    package static func forEachFromNewest(root: String?, _ receive: (ConfigurationChange) -> Bool)
        throws(CommandFailure)
    {
        let directory = NodeDirectory(root: root).cib
        let store = CIBFileStore(directory: directory)
        var next: (number: Int, document: CIBDocument, time: Double)?
        for number in store.copies.reversed() {
            guard let document = store.copy(number), let time = store.timeOfCopy(number) else { continue }
            if let next, next.document.configuration != document.configuration {
                let change = ConfigurationChange(
                    number: next.number, old: document, new: next.document, times: (time, next.time))
                guard receive(change) else { return }
            }
            next = (number, document, time)
        }
        guard next != nil else {
            throw CommandFailure(
                .noInput, "cannot read any saved CIB version in \(directory)",
                advice: "Only root can read them.")
        }
    }
}
