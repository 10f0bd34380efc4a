package import XMLTree

/// The starts that must not run yet, because the resource keeps failing on the node soon after it has started.
///
/// The controller lists them in the scheduler's copy of the CIB, so that a saved input gives the same transition. The
/// `status` element gets an attribute such as `delayed-starts="web@alpha db:1@beta"`, which Pacemaker's tools ignore.
package struct DelayedStarts: Sendable {
    private static let attribute = "delayed-starts"

    private var entries: [String] = []

    /// - Parameter starts: Resource IDs as in the operation history, with node names.
    package init(_ starts: [(resource: String, node: String)]) { entries = starts.map { "\($0.resource)@\($0.node)" } }

    package init(in cib: XMLElement) {
        entries = (cib.child("status")?[Self.attribute] ?? "").split(separator: " ").map(String.init)
    }

    package func write(to cib: inout XMLElement) {
        cib.withChild("status") { $0[Self.attribute] = entries.joined(separator: " ") }
    }

    package var isEmpty: Bool { entries.isEmpty }

    package func contains(_ resource: String, on node: String) -> Bool { entries.contains("\(resource)@\(node)") }
}
