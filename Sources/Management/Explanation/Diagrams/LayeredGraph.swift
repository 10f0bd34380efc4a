/// Assigns the vertices of a graph to layers, so that each vertex comes after all its dependencies.
struct LayeredGraph {
    /// The vertices that each vertex directly depends on. Edges that are implied by a longer path have been removed.
    private(set) var inputs: [[Int]]
    /// The layer of each vertex, starting at 0.
    private(set) var layer: [Int]

    /// Computes the layers of a graph.
    ///
    /// - Parameter inputs: The dependencies of each vertex. Edges that close a cycle are ignored.
    init(inputs: [[Int]]) {
        let count = inputs.count
        let order = Self.topologicalOrder(inputs)
        var rank = [Int](repeating: 0, count: count)
        for (position, vertex) in order.enumerated() { rank[vertex] = position }
        let forward = inputs.enumerated().map { vertex, list in
            Set(list.filter { $0 >= 0 && $0 < count && rank[$0] < rank[vertex] }).sorted()
        }
        self.inputs = Self.reduced(forward, order)
        layer = [Int](repeating: 0, count: count)
        for vertex in order {
            layer[vertex] = (self.inputs[vertex].map { layer[$0] + 1 }.max()) ?? 0
        }
        moveSourcesForward(order)
    }

    /// Sorts the vertices topologically. Cycles are broken at the lowest-numbered remaining vertex.
    private static func topologicalOrder(_ inputs: [[Int]]) -> [Int] {
        let count = inputs.count
        var outputs = [[Int]](repeating: [], count: count)
        var missing = [Int](repeating: 0, count: count)
        for (vertex, list) in inputs.enumerated() {
            for input in list where input >= 0 && input < count && input != vertex {
                outputs[input].append(vertex)
                missing[vertex] += 1
            }
        }
        var ready = (0..<count).filter { missing[$0] == 0 }
        var order: [Int] = []
        var isDone = [Bool](repeating: false, count: count)
        var next = 0
        var rest = 0
        while order.count < count {
            if next == ready.count {
                while isDone[rest] { rest += 1 }
                ready.append(rest)
            }
            let vertex = ready[next]
            next += 1
            if isDone[vertex] { continue }
            isDone[vertex] = true
            order.append(vertex)
            for output in outputs[vertex] where !isDone[output] {
                missing[output] -= 1
                if missing[output] == 0 { ready.append(output) }
            }
        }
        return order
    }

    /// Removes the edges that are implied by a longer path (transitive reduction). `order` is a topological order of
    /// the vertices. A graph with more than 2,000 vertices is returned unchanged, because its diagram is unreadable
    /// anyway.
    private static func reduced(_ inputs: [[Int]], _ order: [Int]) -> [[Int]] {
        let count = inputs.count
        guard count <= 2000 else { return inputs }
        let words = (count + 63) / 64
        var before = [UInt64](repeating: 0, count: count * words)
        var result = inputs
        for vertex in order {
            var kept: [Int] = []
            for input in inputs[vertex] {
                let isImplied = inputs[vertex].contains { other in
                    other != input && before[other * words + input / 64] & (1 << UInt64(input % 64)) != 0
                }
                if !isImplied { kept.append(input) }
            }
            for input in inputs[vertex] {
                for word in 0..<words { before[vertex * words + word] |= before[input * words + word] }
                before[vertex * words + input / 64] |= 1 << UInt64(input % 64)
            }
            result[vertex] = kept
        }
        return result
    }

    /// Moves each vertex without inputs to the layer just before its first dependent, to keep edges short.
    private mutating func moveSourcesForward(_ order: [Int]) {
        var limit = [Int](repeating: Int.max, count: inputs.count)
        for vertex in order.reversed() {
            if limit[vertex] != Int.max, inputs[vertex].isEmpty {
                layer[vertex] = max(layer[vertex], limit[vertex] - 1)
            }
            for input in inputs[vertex] { limit[input] = min(limit[input], layer[vertex]) }
        }
    }
}
