/// A member that cannot write the CIB: its disk is full, read-only, broken or frozen.
package struct DiskFailure: Sendable, Equatable {
    package var node: String
    /// A description of the failure, including the file or directory if it is known.
    package var reason: String

    package init(node: String, reason: String) {
        self.node = node
        self.reason = reason
    }
}
