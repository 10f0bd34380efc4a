import Basics

/// A resource's score on one node.
struct NodeScore: Sendable, Equatable {
    var score = Score.zero
    /// For a clone or bundle, the number of its instances already assigned to the node.
    var count: Int32 = 0
    var probeMode = ProbeMode.always
    /// Whether the node is a candidate for the resource, and so has a score at all. In an asymmetric cluster, for
    /// example, this is false for a node that no location constraint mentions.
    var isCandidate = false
    /// Whether the node is temporarily excluded while the preferences of colocated resources are added up. It is set if
    /// those preferences would turn a positive score negative but are not allowed to ban the node. The score is then
    /// set to 1 afterwards.
    var isExcluded = false
}

/// A resource's scores on all nodes, by node index.
typealias ScoreRow = [NodeScore]

/// The scheduler's working data: the role, flags and assigned node of every resource, the state of every node, and each
/// resource's score on each node.
///
/// It initially reflects the cluster's current state, and each scheduling decision updates it.
struct Placement: Sendable {
    private var resources: [ResourceWorkingState] = []
    private var nodes: [NodeWorkingState] = []
    /// The resources that have no parent, in the order in which they are assigned to nodes.
    var topLevel: [ResourceIndex] = []
    /// The instance lists of the clones whose instances have been re-sorted, for example for assignment or promotion.
    /// `ResourceWorkingState.sortedPosition` is a clone's index into this array.
    private var sortedInstances: [[ResourceIndex]] = []
    /// The colocation constraints.
    var colocations = ColocationTable()
    /// The score matrix (resources × nodes) as one flat array.
    private var cells: [NodeScore] = []
    private var stride = 0
    /// For each resource, whether `watch` has been called for it since its scores last changed.
    private var isWatched: [Bool] = []
    private var changedRows: [ResourceIndex] = []

    init() {}

    /// Makes room for the given total numbers of resources and nodes. Existing scores and states are kept.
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

    /// Returns a clone's instances in the order last set by `sort(_:as:)`, or `nil` if they have never been re-sorted.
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

    /// Starts tracking changes to a resource's scores, so that caches based on them can be invalidated. `takeChanges`
    /// reports the next change.
    mutating func watch(_ resource: ResourceIndex) {
        while isWatched.count <= resource.int { isWatched.append(false) }
        isWatched[resource.int] = true
    }

    /// Returns the resources whose scores have changed since `watch` was called for them. Each is reported once, and
    /// must be watched again to be reported again.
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
