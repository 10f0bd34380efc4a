package import XMLTree

/// The address of a remote node's daemon.
package struct RemoteAddress: Sendable, Hashable, CustomStringConvertible {
    /// A host name or IP address.
    package var host: String
    package var port: UInt16

    package static let standardPort: UInt16 = 3121

    package init(host: String, port: UInt16 = standardPort) {
        self.host = host
        self.port = port
    }

    package var description: String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
}

/// Identifies one connection attempt to a remote node, and the resulting connection. Numbers are never reused for a
/// node.
package struct RemoteSocketID: Sendable, Hashable {
    package var node: String
    package var number: UInt64

    package init(node: String, number: UInt64) {
        self.node = node
        self.number = number
    }
}

/// A request from the state machine to the I/O layer.
package enum RemoteSocketRequest: Sendable, Equatable {
    /// Opens a connection. An `.opened` or `.closed` event follows.
    case open(RemoteSocketID, RemoteAddress)
    case send(RemoteSocketID, XMLElement)
    /// Closes a connection. No further events are delivered for it.
    case close(RemoteSocketID)
}

/// An event on a connection to a remote node.
package enum RemoteSocketEvent: Sendable, Equatable {
    /// The connection is open, and the peer has proved that it has the key.
    case opened(RemoteSocketID)
    case received(RemoteSocketID, XMLElement)
    /// The connection could not be opened or was lost.
    case closed(RemoteSocketID, reason: String)

    package var socket: RemoteSocketID {
        switch self {
        case .opened(let socket), .received(let socket, _), .closed(let socket, _): socket
        }
    }
}
