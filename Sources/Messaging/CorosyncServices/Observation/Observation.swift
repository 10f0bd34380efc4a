package import Basics
package import CorosyncConf

/// A snapshot of the link status, as reported by the transport.
package struct TransportObservation: Sendable, Equatable {
    package struct Link: Sendable, Equatable {
        /// The link number, from 0 to 7.
        package var number: Int
        package var isEnabled: Bool
        package var isConnected: Bool
        /// The link's MTU, in bytes.
        package var mtu: UInt32
        /// The average round-trip time.
        package var latency: Duration
        /// The link's local IP address: 4 bytes for IPv4, or 16 for IPv6.
        package var source: [UInt8]
        package var destination: [UInt8]

        package init(
            number: Int, isEnabled: Bool, isConnected: Bool, mtu: UInt32, latency: Duration = .zero, source: [UInt8],
            destination: [UInt8]
        ) {
            self.number = number
            self.isEnabled = isEnabled
            self.isConnected = isConnected
            self.mtu = mtu
            self.latency = latency
            self.source = source
            self.destination = destination
        }
    }

    package struct Node: Sendable, Equatable {
        package var id: NodeID
        package var isReachable: Bool
        /// The links to this node, sorted by link number.
        package var links: [Link]

        package init(id: NodeID, isReachable: Bool, links: [Link]) {
            self.id = id
            self.isReachable = isReachable
            self.links = links
        }
    }

    /// All configured nodes, including this one, sorted by ID.
    package var nodes: [Node]
    /// The transport's counters, with key names relative to `stats.knet.`.
    package var counters: [ConfigurationMap.Entry]

    package init(nodes: [Node] = [], counters: [ConfigurationMap.Entry] = []) {
        self.nodes = nodes
        self.counters = counters
    }

    package func node(_ id: NodeID) -> Node? { nodes.first { $0.id == id } }
}

/// IPC statistics for the connections of local clients.
package struct ClientStatistics: Sendable {
    package struct Connection: Sendable, Equatable {
        package var client: LocalClient
        package var requestCount: UInt64 = 0
        package var answerCount: UInt64 = 0
        package var eventCount: UInt64 = 0
        package var invalidCount: UInt64 = 0
    }

    private var byClient = ClientTable<Connection>()
    package private(set) var closedCount: UInt64 = 0

    package init() {}

    /// The open connections, oldest first.
    package var connections: [Connection] { byClient.values.sorted { $0.client.id < $1.client.id } }
    package var activeCount: Int { byClient.count }

    @discardableResult
    mutating func connected(_ client: LocalClient) -> Connection {
        let connection = Connection(client: client)
        byClient[client.id] = connection
        return connection
    }

    mutating func disconnected(_ client: LocalClient) {
        if byClient.removeValue(forKey: client.id) != nil { closedCount += 1 }
    }

    mutating func requested(_ count: Int, by client: ClientID) {
        byClient.update(client) { $0.requestCount &+= UInt64(count) }
    }
    mutating func answered(_ client: ClientID) { byClient.update(client) { $0.answerCount &+= 1 } }
    mutating func eventsSent(_ client: ClientID, _ count: Int = 1) {
        byClient.update(client) { $0.eventCount &+= UInt64(count) }
    }

    /// Resets all counters.
    mutating func reset() {
        closedCount = 0
        for connection in connections { byClient[connection.client.id] = Connection(client: connection.client) }
    }
}

/// The groups of statistics that can be reset through `stats.clear.…`.
package enum StatisticsPart: Sendable, Equatable { case transport, clients, ring, scheduling, all }
