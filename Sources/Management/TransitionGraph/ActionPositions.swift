/// A map from action ID to position.
///
/// The scheduler numbers actions consecutively, so most IDs fit in an array. Other IDs go into a dictionary.
struct ActionPositions {
    /// The positions for low IDs, with -1 for unused ones.
    private var dense: [Int32]
    private var sparse: [TransitionGraph.ActionID: Int] = [:]

    /// - Parameter count: The approximate number of actions.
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
