/// A change to corosync.conf(5) or the cluster key that every node applies to its own files.
package struct ClusterFileChange: Sendable, Equatable {
    package enum Step: Sendable, Equatable {
        /// Adds a node. Its addresses are in ascending order of link number.
        case add(NamedNode, addresses: [String])
        /// Removes a node permanently.
        case remove(NamedNode)
        /// Changes a node's addresses, given in ascending order of link number.
        case setAddresses(NamedNode, [String])
        /// Changes `cluster_name`.
        case setName(String)
        /// Replaces the cluster key. The new key has 128 to 4096 bytes.
        case setKey([UInt8])
        /// Writes the `witness` section and its key, or removes both. Since protocol version 2.
        case setWitness(Witness?)
    }

    /// The contents of a `witness` section, with the key. See docs/how-to/witness.md.
    package struct Witness: Sendable, Equatable, CustomStringConvertible {
        /// The section's lines, such as `address: 10.0.0.3`.
        package var lines: [String]
        /// The 32 bytes that the cluster shares with a witness server. Empty for a directory.
        package var key: [UInt8]

        package init(lines: [String], key: [UInt8]) {
            self.lines = lines
            self.key = key
        }

        /// The lines without the key, which must not appear in any message.
        package var description: String { lines.joined(separator: ", ") }

        /// Whether the key has a valid length, and no line can end the section or begin another.
        package var isWellFormed: Bool {
            [0, 32].contains(key.count) && (1...16).contains(lines.count)
                && !lines.joined().contains { $0.isNewline || "{}#".contains($0) }
        }
    }

    package var step: Step
    /// A digest of the corosync.conf node list as it was when the change was requested. A node refuses the change if
    /// its own node list has a different digest.
    package var basis: UInt64

    package init(_ step: Step, basis: UInt64) {
        self.step = step
        self.basis = basis
    }

    /// The node that the change affects, or `nil` for a cluster-wide change.
    package var node: NamedNode? {
        switch step {
        case .add(let node, _), .remove(let node), .setAddresses(let node, _): node
        case .setName, .setKey, .setWitness: nil
        }
    }
}
