package import Basics
package import JSONText

/// A client's request, as a service receives it.
package struct ServiceRequest: Sendable {
    /// The client's session and the ID of the request. Pass it to `ServiceContext.reply`, now or later.
    package let caller: ClientKey
    package let operation: UInt16
    /// The arguments. They come straight from the client and have not been validated.
    package let body: [UInt8]

    package init(caller: ClientKey, operation: UInt16, body: [UInt8]) {
        self.caller = caller
        self.operation = operation
        self.body = body
    }

    package var session: SessionID { caller.session }
    package var reader: ByteReader { ByteReader(body[...]) }
}

/// The state machine of one AIS service. It performs no I/O, and gets the time from its context.
package protocol Service: Sendable {
    static var kind: ServiceKind { get }

    init()

    /// Handles a request. The service must reply exactly once, now or later, unless this method throws or the session
    /// ends first.
    ///
    /// - Throws: `AISError`, which is sent as the reply, or `DecodingFailure`, which is sent as `AISError.library`.
    mutating func handle(_ request: ServiceRequest, in context: inout ServiceContext) throws

    /// Releases everything that the given sessions hold. Their clients have disconnected, or their node is known to be
    /// down. The set can include sessions that have never used this service.
    mutating func sessionsEnded(_ sessions: Set<SessionID>, in context: inout ServiceContext)

    /// The earliest time at which `expire` has work to do. It is read after every request, so it must be cheap.
    var nextDeadline: Instant? { get }

    /// Handles all timeouts that are due at `context.now`.
    mutating func expire(in context: inout ServiceContext)

    /// Describes the state for `lockstep ais` and the local API. `nodeName` returns the name of a node.
    func report(nodeName: (NodeID) -> String) -> JSON
}

/// A service whose state is the same on all nodes, because every node handles the same requests in the same order.
///
/// It must be deterministic. In particular, neither its state nor the order of its replies may depend on the iteration
/// order of a `Dictionary` or `Set`, which differs between processes.
package protocol ReplicatedService: Service {
    /// Handles a change in the cluster's membership or in `context.mayGrant`.
    ///
    /// - Parameter unreachable: The nodes that have left but are not known to be down. Their sessions must keep what they
    ///   hold, because their applications may still be running. However, they will never receive another reply, so the
    ///   service must drop their waiting requests.
    mutating func clusterChanged(unreachable: Set<NodeID>, in context: inout ServiceContext)

    /// Encodes the whole state for a node that joins. Equal states must have equal encodings.
    func write(to writer: inout ByteWriter)

    /// Decodes what `write(to:)` encoded. It must not trap on any input.
    init(from reader: inout ByteReader) throws(DecodingFailure)
}

/// A service that has separate state on each node. It also works without quorum.
package protocol LocalService: Service {
    /// Handles a change in the cluster's membership or quorum. It is called before the first request.
    mutating func membershipChanged(_ membership: NodeList, in context: inout ServiceContext)
}

/// The configured nodes, and which of them are members of this partition.
package struct NodeList: Sendable, Equatable {
    package struct Node: Sendable, Equatable {
        package var id: NodeID
        package var name: String
        /// The address of the node's first link, as written in corosync.conf.
        package var address: String

        package init(id: NodeID, name: String, address: String = "") {
            self.id = id
            self.name = name
            self.address = address
        }
    }

    package var clusterName: String
    /// The nodes in corosync.conf, in ascending order of ID.
    package var configured: [Node]
    /// The current Totem ring and its quorum; `nil` before the first ring has formed.
    package var quorum: QuorumView?

    package init(clusterName: String, configured: [Node], quorum: QuorumView? = nil) {
        self.clusterName = clusterName
        self.configured = configured
        self.quorum = quorum
    }

    /// Returns a node's name, or its ID if it is not configured.
    package func name(of node: NodeID) -> String { configured.first { $0.id == node }?.name ?? node.description }
}
