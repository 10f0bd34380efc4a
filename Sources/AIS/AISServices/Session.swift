package import Basics

/// Identifies a session, which is one connection from an application to its local daemon. The C libraries open one
/// session for each call to `saLckInitialize`, `saCkptInitialize` and so on.
package struct SessionID: Hashable, Comparable, Sendable {
    package let node: NodeID
    /// Identifies the connection on its node. It is random, so that it differs from those of earlier runs of the daemon.
    package let number: UInt64
    /// The process that opened the connection. It is used only for display.
    package let processID: UInt32

    package init(node: NodeID, number: UInt64, processID: UInt32 = 0) {
        self.node = node
        self.number = number
        self.processID = processID
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        self.init(node: NodeID(try reader.read()), number: try reader.read(), processID: try reader.read())
    }

    package func write(to writer: inout ByteWriter) {
        writer.write(node.rawValue)
        writer.write(number)
        writer.write(processID)
    }

    /// The abstract socket address that the client has for as long as it relies on the session.
    package var marker: String { "lockstep-ais-\(number)" }

    package static func < (left: SessionID, right: SessionID) -> Bool {
        (left.node, left.number, left.processID) < (right.node, right.number, right.processID)
    }
}

/// A number that a client chose, together with the client's session. Clients choose the IDs of their requests, and also
/// their handles and lock IDs, so that an asynchronous call can return a handle at once.
package struct ClientKey: Hashable, Comparable, Sendable {
    package let session: SessionID
    package let id: UInt64

    package init(_ session: SessionID, _ id: UInt64) {
        self.session = session
        self.id = id
    }

    package init(from reader: inout ByteReader) throws(DecodingFailure) {
        self.init(try SessionID(from: &reader), try reader.read())
    }

    package func write(to writer: inout ByteWriter) {
        session.write(to: &writer)
        writer.write(id)
    }

    package static func < (left: ClientKey, right: ClientKey) -> Bool {
        (left.session, left.id) < (right.session, right.id)
    }
}
