/// Which mounts belong to which `Filesystem` resource, so that a stop that has left its mount counts as failed. Releases
/// 4.16 and 4.18 of that agent disown their mount once `device` leads to another path.
///
/// A mount belongs to a resource if its start has made it, or if its agent has called the resource running while that
/// mount was the visible one on its directory.
///
/// Invariant: only the absence of a mount from the kernel's table removes it from the ledger.
package struct MountLedger: Sendable, Equatable {
    /// An entry of the mount table. The kernel reuses IDs, so all three fields identify it.
    package struct Entry: Sendable, Hashable {
        package let id: String
        package let directory: String
        package let source: String

        package init(id: String, directory: String, source: String) {
            (self.id, self.directory, self.source) = (id, directory, source)
        }
    }

    private var mounts: [String: [Entry]] = [:]

    package init() {}

    /// Reads what `text` has written. Malformed entries are ignored.
    package init(text: String) {
        for line in text.split(separator: "\u{1e}") {
            let fields = line.split(separator: "\u{1f}", omittingEmptySubsequences: false).map(String.init)
            guard fields.count == 4 else { continue }
            mounts[fields[0], default: []].append(Entry(id: fields[1], directory: fields[2], source: fields[3]))
        }
    }

    /// The ledger with ASCII's record and unit separators, because paths may contain spaces and line breaks.
    package var text: String {
        mounts.sorted { $0.key < $1.key }.flatMap { resource, entries in
            entries.map { [resource, $0.id, $0.directory, $0.source].joined(separator: "\u{1f}") }
        }.joined(separator: "\u{1e}")
    }

    package func hasMount(of resource: String) -> Bool { mounts[resource] != nil }

    /// Notes the result of a start or a monitor.
    ///
    /// - Parameters:
    ///   - present: The mounts on the resource's directory, with the visible one last.
    ///   - before: For a start, the mounts that were there before it.
    ///   - isRunning: Whether the agent has succeeded.
    package mutating func note(_ resource: String, present: [Entry], before: [Entry]?, isRunning: Bool) {
        let made = present.filter { before?.contains($0) == false }
        let own = mounts[resource, default: []] + made
        let adopted = isRunning && !own.contains(where: present.contains) ? present.suffix(1) : []
        mounts[resource] = own.isEmpty && adopted.isEmpty ? nil : own + adopted
    }

    /// Returns the mounts that a successful stop has left, and forgets the others.
    package mutating func leftovers(of resource: String, in table: [Entry]) -> [Entry] {
        let left = mounts[resource, default: []].filter(table.contains)
        mounts[resource] = left.isEmpty ? nil : left
        return left
    }
}
