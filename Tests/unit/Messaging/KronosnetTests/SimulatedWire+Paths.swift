import Basics

@testable import Kronosnet

// Tests/slow shares SimulatedWire.swift, and cannot use @testable.
extension SimulatedWire {
    /// Returns a path as the node `observer` knows it. All three are node IDs.
    func path(_ from: UInt32, _ to: UInt32, seenBy observer: Int = 1) -> PathReading? {
        nodes[observer - 1].reports.matrix.path(from: NodeID(from), to: NodeID(to))
    }

    func avoided(by node: Int) -> [UInt32] { nodes[node - 1].connectivity.avoided.map(\.rawValue) }
}
