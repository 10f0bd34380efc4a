/// The state of a node's messaging layer at one moment: links, ring, quorum, groups, configuration map and statistics.
package struct MessagingSnapshot: Sendable, Equatable {
    package struct Ring: Sendable, Equatable {
        /// The ring ID as corosync-quorumtool(8) shows it: representative and sequence number, in hexadecimal.
        package var id: String
        package var members: [UInt32]
    }

    package struct Quorum: Sendable, Equatable {
        package var provider: String
        package var isQuorate: Bool
        package var expectedVotes: UInt32
        package var totalVotes: UInt32
        /// The number of votes needed for quorum.
        package var quorum: UInt32
        /// The votequorum flags, such as `2Node` and `WaitForAll`.
        package var flags: [String]
    }

    package struct Link: Sendable, Equatable {
        package var number: Int
        package var source: String
        package var destination: String
        package var isConnected: Bool
        /// The MTU in bytes, excluding lower-layer headers, or 0 if not yet known.
        package var mtu: UInt32
        /// The mean latency in microseconds.
        package var latency: Int64?
        /// The number of times that the link went down.
        package var downCount: Int64?
        package var sentBytes: Int64?
        package var receivedBytes: Int64?
        package var errorCount: Int64?
    }

    package struct Node: Sendable, Equatable {
        package var id: UInt32
        /// The node name, or `nil` if the configuration has none.
        package var name: String?
        package var isLocal: Bool
        package var isMember: Bool
        package var isReachable: Bool
        package var votes: UInt32?
        /// The number of times that the node joined a ring with this node.
        package var joinCount: Int64?
        package var links: [Link]
    }

    package struct Member: Sendable, Equatable {
        package var node: UInt32
        package var process: UInt32
    }

    package struct Group: Sendable, Equatable {
        package var name: String
        package var members: [Member]
    }

    /// A configuration map or statistics key, with its value for display.
    package struct Entry: Sendable, Equatable {
        package var key: String
        package var value: Value

        package init(_ key: String, _ value: Value) {
            self.key = key
            self.value = value
        }
    }

    package enum Value: Sendable, Equatable {
        case integer(Int64)
        case text(String)

        package var text: String {
            switch self {
            case .integer(let number): String(number)
            case .text(let text): text
            }
        }
    }

    package var clusterName: String
    package var transport: String
    package var localNode: UInt32
    package var isEncrypted: Bool
    package var ring: Ring
    package var quorum: Quorum
    package var nodes: [Node]
    package var groups: [Group]
    package var map: [Entry]
    package var statistics: [Entry]

    /// Returns a node's name, or its ID if it has no name.
    package func name(of node: UInt32) -> String { nodes.first { $0.id == node }?.name ?? String(node) }

    package func statistic(_ key: String) -> Int64? {
        guard case .integer(let number)? = statistics.first(where: { $0.key == key })?.value else { return nil }
        return number
    }
}
