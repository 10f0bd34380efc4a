/// A member that cannot write the CIB: its disk is full, read-only, broken or frozen.
package struct DiskFailure: Sendable, Equatable {
    package var node: String
    /// In words; it names the file or directory where the node knows it.
    package var reason: String

    package init(node: String, reason: String) {
        self.node = node
        self.reason = reason
    }
}
