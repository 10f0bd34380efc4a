internal import ClusterTypes
internal import JSONText
internal import TLSSessions

/// A conversation between two machines that know the same secret: one message of JSON a line, under TLS. Blocks, up to a limit.
final class SecureLine {
    /// A configuration and its keys are a few kilobytes.
    private static let limit = 4 << 20

    private let session: PatientSession
    private var received: [UInt8] = []

    /// To whoever has invited this machine.
    ///
    /// - Parameter descriptor: a connected socket, which is closed with the line.
    convenience init(_ descriptor: Int32, secret: String) throws(LineBreak) {
        try self.init(descriptor) { () throws(SecurityFailure) in
            try SecureSession(
                descriptor: descriptor, key: Array(secret.utf8), client: InvitationToken.name(of: secret),
                security: .strict)
        }
    }

    /// To a visitor with one of these secrets.
    convenience init(_ descriptor: Int32, secretNamed: @escaping (String) -> String?) throws(LineBreak) {
        try self.init(descriptor) { () throws(SecurityFailure) in
            try SecureSession(descriptor: descriptor, security: .strict) { secretNamed($0).map { Array($0.utf8) } }
        }
    }

    /// Makes sure that the other end knows the secret.
    private init(
        _ descriptor: Int32, _ open: () throws(SecurityFailure) -> SecureSession
    ) throws(LineBreak) {
        do { session = try PatientSession(descriptor, open) } catch { throw LineBreak(error.description) }
        do { try session.shakeHands(within: .seconds(10)) } catch {
            throw LineBreak(error.description, isForeign: !error.isTimeout)
        }
    }

    func send(_ message: JSON) throws(LineBreak) {
        do { try session.send(Array((message.text + "\n").utf8), within: .seconds(30)) } catch {
            throw LineBreak(error.description)
        }
    }

    /// The next message.
    func receive(within limit: Duration) throws(LineBreak) -> JSON {
        let patience = Patience(limit)
        while true {
            if let end = received.firstIndex(of: UInt8(ascii: "\n")) {
                let line = Array(received[..<end])
                received.removeSubrange(...end)
                do { return try JSON(parsing: line) } catch { throw LineBreak("received invalid JSON: \(error)") }
            }
            do { received += try session.receive(within: patience.rest) } catch { throw LineBreak(error.description) }
            guard received.count <= Self.limit else { throw LineBreak("the received message is too large") }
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
struct LineBreak: Error, Sendable, CustomStringConvertible {
    let description: String
    /// The other end does not know the secret.
    var isForeign = false

    init(_ description: String, isForeign: Bool = false) {
        self.description = description
        self.isForeign = isForeign
    }
}
