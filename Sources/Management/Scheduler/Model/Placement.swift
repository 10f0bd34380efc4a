import ClusterTypes

/// A resource's score on one node.
struct NodeScore: Sendable, Equatable {
    var score = Score.zero
    /// For a clone or bundle, the number of its instances already assigned to the node.
    var count: Int32 = 0
    var probeMode = ProbeMode.always
    /// Whether the node is a candidate for the resource at all.
    var isPresent = false
    /// Whether the score is frozen while colocation scores are added. This happens when a positive score would turn
    /// negative but only non-negative results are allowed.
    var isHeld = false
}

/// A resource's scores for all nodes, in the order of the node table.
typealias ScoreRow = [NodeScore]

/// The state of every resource and node, and the score matrix.
///
/// It starts as the current state, and each decision updates it.
struct Placement: Sendable {
    private var resources: [ResourceWorkingState] = []
    private var nodes: [NodeWorkingState] = []
    /// The resources that have no parent, in placement order.
    var topLevel: [ResourceIndex] = []
    /// The processing order of each clone's instances, where it differs from the configured order.
    private var sortedInstances: [[ResourceIndex]] = []
    /// The colocation constraints.
    var colocations = ColocationTable()
    /// The score matrix (resources × nodes) as one flat array.
    private var cells: [NodeScore] = []
    private var stride = 0
    /// For each resource, whether the next change to its scores is to be reported by `takeChanges`.
    private var isWatched: [Bool] = []
    private var changedRows: [ResourceIndex] = []

    init() {}

    /// Grows the tables to a number of resources and nodes, preserving existing cells.
    mutating func resize(resources: Int, nodes: Int) {
        while self.resources.count < resources { self.resources.append(ResourceWorkingState()) }
        while self.nodes.count < nodes { self.nodes.append(NodeWorkingState()) }
        if nodes > stride {
            let wider = max(nodes, stride * 2)
            var moved: [NodeScore] = []
            moved.reserveCapacity(wider * resources)
            if stride > 0 {
                for row in 0..<(cells.count / stride) {
                    moved.append(contentsOf: cells[(row * stride)..<(row * stride + stride)])
                    moved.append(contentsOf: repeatElement(NodeScore(), count: wider - stride))
                }
            }
            cells = moved
            stride = wider
        }
        if cells.count < resources * stride {
            cells.append(contentsOf: repeatElement(NodeScore(), count: resources * stride - cells.count))
        }
    }

    subscript(resource: ResourceIndex) -> ResourceWorkingState {
        _read { yield resources[resource.int] }
        _modify { yield &resources[resource.int] }
    }

    subscript(node: NodeIndex) -> NodeWorkingState {
        _read { yield nodes[node.int] }
        _modify { yield &nodes[node.int] }
    }

    /// Returns a clone's instances in processing order, or `nil` if that is the configured order.
    func instances(of clone: ResourceIndex) -> [ResourceIndex]? {
        let position = resources[clone.int].sortedPosition
        return position < 0 ? nil : sortedInstances[Int(position)]
    }

    mutating func sort(_ clone: ResourceIndex, as instances: [ResourceIndex]) {
        if resources[clone.int].sortedPosition < 0 {
            resources[clone.int].sortedPosition = Int32(sortedInstances.count)
            sortedInstances.append(instances)
        } else {
            sortedInstances[Int(resources[clone.int].sortedPosition)] = instances
        }
    }

    /// Whether resources may be assigned to a node, regardless of their scores.
    func isAvailable(_ node: NodeIndex) -> Bool {
        nodes[node.int].flags.contains(.online)
            && nodes[node.int].flags.isDisjoint(with: [.shutdown, .unclean, .standby, .maintenance])
    }

    subscript(resource: ResourceIndex, node: NodeIndex) -> NodeScore {
        _read { yield cells[resource.int * stride + node.int] }
        _modify {
            noteChange(of: resource)
            yield &cells[resource.int * stride + node.int]
        }
    }

    /// A resource's scores on all nodes.
    subscript(row resource: ResourceIndex) -> ScoreRow {
        get { Array(cells[(resource.int * stride)..<((resource.int + 1) * stride)]) }
        set {
            noteChange(of: resource)
            for (offset, cell) in newValue.enumerated() where offset < stride {
                cells[resource.int * stride + offset] = cell
            }
        }
    }

    // MARK: - Changes

    /// Requests that the next change to a resource's scores be reported by `takeChanges`.
    mutating func watch(_ resource: ResourceIndex) {
        while isWatched.count <= resource.int { isWatched.append(false) }
        isWatched[resource.int] = true
    }

    /// Returns the watched resources whose scores have changed since the last call. They are no longer watched.
    mutating func takeChanges() -> [ResourceIndex] {
        defer { changedRows.removeAll(keepingCapacity: true) }
        return changedRows
    }

    private mutating func noteChange(of resource: ResourceIndex) {
        guard resource.int < isWatched.count, isWatched[resource.int] else { return }
        isWatched[resource.int] = false
        changedRows.append(resource)
    }
}
