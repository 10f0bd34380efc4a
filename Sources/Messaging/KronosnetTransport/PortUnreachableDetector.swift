package import ClusterTypes
internal import Kronosnet

/// Uses ICMP "port unreachable" errors to detect that a node's daemon has exited, long before a timeout would.
///
/// A daemon is considered gone only if all its endpoints (address and port) return errors within one second. Changing
/// an address or port therefore causes no false alarm, because the daemon keeps listening on the old endpoint and on
/// its unchanged links. Errors for an endpoint that several nodes share are ambiguous and are ignored.
package struct PortUnreachableDetector {
    private struct Entry {
        let node: NodeID
        let host: String
        let port: UInt16
        var refusedAt: Instant?
    }

    private static let memory: Duration = .seconds(1)
    private var entries: [Entry]

    /// Creates a detector for the given nodes.
    ///
    /// - Parameter places: the numeric addresses and ports of each node's links, including its previous links.
    package init(_ places: [(node: NodeID, places: [(host: String, port: UInt16)])]) {
        entries = places.flatMap { node, places in
            places.map { Entry(node: node, host: $0.host, port: $0.port) }
        }
    }

    package init(_ peers: [TransportSettings.Peer]) {
        self.init(
            peers.map { peer in
                (
                    peer.node,
                    peer.links.compactMap { link in link.remote.host.map { ($0, link.remote.endpoint.port) } }
                )
            })
    }

    /// Records a "port unreachable" error from `host`. Returns the node whose daemon is now known to be gone, if any.
    ///
    /// - Parameter port: the unreachable port; `nil` if it is unknown.
    package mutating func refused(_ host: String, port: UInt16? = nil, at now: Instant) -> NodeID? {
        let matches = entries.indices.filter { index in
            entries[index].host == host && port.map { $0 == entries[index].port } ?? true
        }
        guard let first = matches.first, matches.allSatisfy({ entries[$0].node == entries[first].node }) else {
            return nil
        }
        for index in matches { entries[index].refusedAt = now }
        let node = entries[first].node
        let isGone = entries.allSatisfy { entry in
            entry.node != node || entry.refusedAt.map { now - $0 <= Self.memory } ?? false
        }
        return isGone ? node : nil
    }
}
