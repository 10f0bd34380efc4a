/// A map from action ID to an array index, such as that of the action or its synapse.
///
/// The scheduler numbers actions consecutively, so most IDs fit in an array. Other IDs go into a dictionary.
struct ActionPositions {
    /// The stored index for each action ID that is small enough to be a subscript of this array, or -1 if none is
    /// stored.
    private var dense: [Int32]
    private var sparse: [TransitionGraph.ActionID: Int] = [:]

    /// Creates an empty map, sized for about `count` actions.
    init(count: Int) { dense = [Int32](repeating: -1, count: 4 * count + 1024) }

    subscript(id: TransitionGraph.ActionID) -> Int? {
        get {
            guard dense.indices.contains(id.rawValue) else { return sparse[id] }
            return dense[id.rawValue] >= 0 ? Int(dense[id.rawValue]) : nil
        }
        set {
            guard dense.indices.contains(id.rawValue) else {
                sparse[id] = newValue
                return
            }
            dense[id.rawValue] = newValue.map { Int32(truncatingIfNeeded: $0) } ?? -1
        }
    }
}
