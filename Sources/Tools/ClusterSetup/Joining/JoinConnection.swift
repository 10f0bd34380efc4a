internal import ClusterTypes
internal import JSONText
internal import TLSSessions

/// A conversation between two machines that know the same secret: one message of JSON a line, under TLS. Blocks, up to a limit.
final class JoinConnection {
    /// A configuration and its keys are a few kilobytes.
    private static let limit = 4 << 20

    private let session: BlockingTLSSession
    private var received: [UInt8] = []

    /// To whoever has invited this machine.
    ///
    /// - Parameter descriptor: a connected socket, which is closed with the line.
    convenience init(_ descriptor: Int32, secret: String) throws(JoinConnectionError) {
        try self.init(descriptor) { () throws(TLSError) in
            try TLSSession(
                descriptor: descriptor, key: Array(secret.utf8), client: InvitationToken.name(of: secret),
                security: .strict)
        }
    }

    /// To a visitor with one of these secrets.
    convenience init(_ descriptor: Int32, secretNamed: @escaping (String) -> String?) throws(JoinConnectionError) {
        try self.init(descriptor) { () throws(TLSError) in
            try TLSSession(descriptor: descriptor, security: .strict) { secretNamed($0).map { Array($0.utf8) } }
        }
    }

    /// Makes sure that the other end knows the secret.
    private init(
        _ descriptor: Int32, _ open: () throws(TLSError) -> TLSSession
    ) throws(JoinConnectionError) {
        do { session = try BlockingTLSSession(descriptor, open) } catch { throw JoinConnectionError(error.description) }
        do { try session.performHandshake(within: .seconds(10)) } catch {
            throw JoinConnectionError(error.description, isForeign: !error.isTimeout)
        }
    }

    func send(_ message: JSON) throws(JoinConnectionError) {
        do { try session.send(Array((message.text + "\n").utf8), within: .seconds(30)) } catch {
            throw JoinConnectionError(error.description)
        }
    }

    /// The next message.
    func receive(within limit: Duration) throws(JoinConnectionError) -> JSON {
        let patience = Patience(limit)
        while true {
            if let end = received.firstIndex(of: UInt8(ascii: "\n")) {
                let line = Array(received[..<end])
                received.removeSubrange(...end)
                do { return try JSON(parsing: line) } catch {
                    throw JoinConnectionError("received invalid JSON: \(error)")
                }
            }
            do { received += try session.receive(within: patience.rest) } catch {
                throw JoinConnectionError(error.description)
            }
            guard received.count <= Self.limit else { throw JoinConnectionError("the received message is too large") }
        }
    }
}

/// How long something may take altogether.
package struct Patience {
    private let end: ContinuousClock.Instant

    package init(_ limit: Duration) { end = ContinuousClock.now + limit }

    package var isOver: Bool { ContinuousClock.now >= end }
    /// What is left.
    package var rest: Duration { max(.zero, ContinuousClock.now.duration(to: end)) }
}

/// Why a conversation went no further.
struct JoinConnectionError: Error, Sendable, CustomStringConvertible {
    let description: String
    /// The other end does not know the secret.
    var isForeign = false

    init(_ description: String, isForeign: Bool = false) {
        self.description = description
        self.isForeign = isForeign
    }
}
