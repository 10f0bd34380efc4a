/// Merges similar actions of a large transition graph into one box if they run on the same cluster node and are drawn
/// in the same column.
///
/// For example, a thousand probes are drawn as a single box labeled "probe × 1000".
struct MergedBoxes {
    /// For each box in the diagram, the graph vertices (actions) that it represents, in ascending order.
    private(set) var members: [[Int]] = []
    /// The boxes that each box waits for.
    private(set) var inputs: [[Int]] = []
    private(set) var layer: [Int] = []

    /// Groups the vertices of `graph` into boxes.
    ///
    /// - Parameters:
    ///   - kind: Returns a key that similar vertices share, or `nil` for a vertex that is never merged.
    ///   - threshold: The minimum number of similar vertices to merge.
    init(_ graph: LayeredGraph, threshold: Int, kind: (Int) -> String?) {
        var groups: [String: [Int]] = [:]
        for vertex in graph.inputs.indices {
            if let kind = kind(vertex) { groups["\(graph.layer[vertex]) \(kind)", default: []].append(vertex) }
        }
        var box = [Int](repeating: -1, count: graph.inputs.count)
        for vertex in graph.inputs.indices where box[vertex] < 0 {
            let alike = kind(vertex).flatMap { groups["\(graph.layer[vertex]) \($0)"] } ?? []
            let chosen = alike.count >= threshold ? alike : [vertex]
            for member in chosen { box[member] = members.count }
            members.append(chosen)
            layer.append(graph.layer[vertex])
        }
        inputs = members.map { group in Set(group.flatMap { graph.inputs[$0].map { box[$0] } }).sorted() }
    }
}
