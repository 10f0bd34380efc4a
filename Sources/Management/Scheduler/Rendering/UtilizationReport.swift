import XMLTree

// Reports node capacity and resource utilization in the format of `crm_simulate --show-utilization`.

extension DecidingPhase {
    mutating func showCapacities(_ moment: String) {
        guard state.input.options.collectsUtilization else { return }
        for index in state.nodeOrder where !state.isBundleNode(index) {
            let name = state.nodes[index].name
            let amounts = TableOrder.sorted(placement[index].utilization)
            shared.scoreLines.append(
                ReportEntry(
                    "\(moment): \(name) capacity:" + text(amounts),
                    element(XMLElement("capacity", ["node": name, "comment": moment]), amounts)))
        }
    }

    mutating func showUtilization(of resource: ResourceIndex, on node: NodeIndex) {
        guard state.input.options.collectsUtilization else { return }
        let (id, name) = (state.resources[resource].id, state.nodes[node].name)
        let amounts = TableOrder.sorted(state.resources[resource].utilization)
        let phase = "pcmk__finalize_assignment"
        shared.scoreLines.append(
            ReportEntry(
                "\(phase): \(id) utilization on \(name):" + text(amounts),
                element(XMLElement("utilization", ["resource": id, "node": name, "function": phase]), amounts)))
    }

    private func text(_ amounts: [(key: String, value: Int)]) -> String {
        amounts.map { " \($0.key)=\($0.value)" }.joined()
    }

    private func element(_ element: XMLElement, _ amounts: [(key: String, value: Int)]) -> XMLElement {
        var element = element
        element.children = amounts.map { XMLElement($0.key, text: String($0.value)) }
        return element
    }
}

/// The order in which Pacemaker's tools list the entries of a table keyed by name.
///
/// They iterate over a GLib hash table from its first slot to its last. A name's slot is its hash times 11, modulo the
/// largest prime below the table size. Collisions are resolved with a step that grows by one each time.
package enum TableOrder {
    private static let primes: [UInt32] = [7, 13, 31, 61, 127, 251, 509, 1021, 2039, 4093]

    package static func sorted<Value>(_ table: [String: Value]) -> [(key: String, value: Value)] {
        sorted(entries: table.sorted { $0.key < $1.key })
    }

    /// Returns the entries in the order in which Pacemaker's tools would list them.
    ///
    /// - Parameter entries: The entries in insertion order, with unique names.
    package static func sorted<Value>(entries table: [(key: String, value: Value)]) -> [(key: String, value: Value)] {
        var shift = 0
        while table.count >= 8 << shift, shift < primes.count - 1 { shift += 1 }
        let size = 8 << shift
        var slots = [Int?](repeating: nil, count: size)
        var overflowing: [Int] = []
        for (index, entry) in table.enumerated() {
            var slot = Int((hash(entry.key) &* 11) % primes[shift])
            var step = 0
            while slots[slot] != nil, step < size {
                step += 1
                slot = (slot + step) & (size - 1)
            }
            if slots[slot] == nil { slots[slot] = index } else { overflowing.append(index) }
        }
        return (slots.compactMap { $0 } + overflowing).map { table[$0] }
    }

    /// Hashes a name by multiplying by 31 and adding each byte. The values 0 and 1 are reserved for free slots.
    private static func hash(_ name: String) -> UInt32 {
        let value = name.utf8.reduce(UInt32(0)) { $0 &* 31 &+ UInt32(bitPattern: Int32(Int8(bitPattern: $1))) }
        return max(value, 2)
    }
}
