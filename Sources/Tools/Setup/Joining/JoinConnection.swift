internal import Basics
internal import JSONText
internal import TLSSessions
internal import ToolSupport

/// A blocking TLS connection between two hosts that share a secret, carrying one JSON message per line. All calls have
/// timeouts.
final class JoinConnection {
    /// The maximum message size. A configuration with its keys needs only a few kilobytes.
    private static let limit = 4 << 20

    private let session: BlockingTLSSession
    private var received: [UInt8] = []

    /// Connects as the client to the node that issued the invitation.
    ///
    /// - Parameter descriptor: A connected socket, which is closed with this object.
    convenience init(_ descriptor: Int32, secret: String) throws(JoinConnectionError) {
        try self.init(descriptor) { () throws(TLSError) in
            try TLSSession(
                descriptor: descriptor, key: Array(secret.utf8), client: InvitationToken.name(of: secret),
                security: .strict)
        }
    }

    /// Accepts a joining host, looking up its secret by invitation name.
    convenience init(_ descriptor: Int32, secretNamed: @escaping (String) -> String?) throws(JoinConnectionError) {
        try self.init(descriptor) { () throws(TLSError) in
            try TLSSession(descriptor: descriptor, security: .strict) { secretNamed($0).map { Array($0.utf8) } }
        }
    }

    /// Performs the handshake, which verifies that the peer knows the secret.
    private init(
        _ descriptor: Int32, _ open: () throws(TLSError) -> TLSSession
    ) throws(JoinConnectionError) {
        do { session = try BlockingTLSSession(descriptor, open) } catch { throw JoinConnectionError(error.description) }
        do { try session.performHandshake(within: .seconds(10)) } catch {
            throw JoinConnectionError(error.description, isWrongSecret: !error.isTimeout)
        }
    }

    func send(_ message: JSON) throws(JoinConnectionError) {
        do { try session.send(Array((message.text + "\n").utf8), within: .seconds(30)) } catch {
            throw JoinConnectionError(error.description)
        }
    }

    /// Returns the next message.
    func receive(within limit: Duration) throws(JoinConnectionError) -> JSON {
        let deadline = WaitDeadline(limit)
        while true {
            if let end = received.firstIndex(of: UInt8(ascii: "\n")) {
                let line = Array(received[..<end])
                received.removeSubrange(...end)
                do { return try JSON(parsing: line) } catch {
                    throw JoinConnectionError("received invalid JSON: \(error)")
                }
            }
            do { received += try session.receive(within: deadline.rest) } catch {
                throw JoinConnectionError(error.description)
            }
            guard received.count <= Self.limit else { throw JoinConnectionError("the received message is too large") }
        }
    }
}

/// An error on a join connection.
struct JoinConnectionError: Error, Sendable, CustomStringConvertible {
    let description: String
    /// Whether the connection failed because the two hosts do not have the same invitation secret.
    var isWrongSecret = false

    init(_ description: String, isWrongSecret: Bool = false) {
        self.description = description
        self.isWrongSecret = isWrongSecret
    }
}
