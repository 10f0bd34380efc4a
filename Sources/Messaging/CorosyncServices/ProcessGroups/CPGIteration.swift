internal import Basics
internal import Messaging

/// Iteration over the cluster's groups and their members, as in cpg_iteration_initialize(3).
enum CPGIteration {
    /// What to iterate over: group names, the members of one group, or all members (`cpg_iteration_type_t`).
    enum Kind: UInt32 {
        case names = 1
        case oneGroup = 2
        case everything = 3
    }

    /// One result of an iteration. `member` is `nil` if only names were requested.
    struct Item {
        var group: GroupName
        var member: GroupMember?
    }
}

extension CPGService {
    /// The maximum number of open iterations per connection. It keeps a client that never closes its iterations from
    /// exhausting the daemon's memory.
    private static let iterationLimit = 64

    mutating func beginIteration(
        _ kind: CPGIteration.Kind, _ group: GroupName?, _ client: ClientID, _ node: borrowing MessagingNode
    ) throws(ServiceError) -> [UInt8] {
        guard let count = handles[client]?.iterations.count else { throw .badHandle }
        guard count < Self.iterationLimit else { throw .noResources }
        var items: [CPGIteration.Item] = []
        switch kind {
        case .names: items = node.groupNames.map { CPGIteration.Item(group: $0, member: nil) }
        case .oneGroup:
            guard let group else { throw .invalidParameter }
            items = node.members(of: group).map { CPGIteration.Item(group: group, member: $0) }
        case .everything:
            for name in node.groupNames {
                items += node.members(of: name).map { CPGIteration.Item(group: name, member: $0) }
            }
        }
        lastIteration += 1
        // Store the items in reverse, because they are popped from the end.
        handles[client]?.iterations[lastIteration] = items.reversed()
        return CPGResponse.iterationBegun(lastIteration)
    }

    mutating func nextOfIteration(_ number: UInt64, _ client: ClientID) -> [UInt8] {
        guard handles[client]?.iterations[number] != nil else { return CPGResponse.iterationStep(.library) }
        guard let item = handles[client]?.iterations[number]?.popLast() else {
            return CPGResponse.iterationStep(.noSections)
        }
        return CPGResponse.iterationStep(.ok, item)
    }
}
