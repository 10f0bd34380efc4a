/// The combined fencing state of all members, exchanged when partitions merge.
package struct FencingSyncState: Sendable, Equatable {
    /// The pending operations, in the same order on all members.
    package private(set) var operations: [FencingOperation] = []
    package private(set) var holdings: [Holding] = []
    /// The latest outcomes that each member knows, with duplicates.
    package var history: [FencingOutcome] = []
    /// For each fencing operation, the names of the members that reported it. A coordinator or executing node that did
    /// not report its own operation must have restarted.
    private var reporters: [FencingRequest.ID: Set<String>] = [:]

    package init() {}

    /// Adds the state reported by one member.
    package mutating func add(
        _ operations: [FencingOperation], holdings: [Holding] = [], reportedBy name: String
    ) {
        for operation in operations {
            let id = operation.request.id
            if reporters[id] == nil { self.operations.append(operation) }
            reporters[id, default: []].insert(name)
        }
        self.holdings += holdings
    }

    /// Whether the member `name` failed to report an operation that other members reported. For the node that was
    /// coordinating or running the operation, this means that it has restarted.
    func hasForgotten(_ operation: FencingOperation, _ name: String) -> Bool {
        reporters[operation.request.id].map { !$0.contains(name) } ?? false
    }
}
