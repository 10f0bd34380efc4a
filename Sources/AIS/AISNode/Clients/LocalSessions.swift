import AISServices
import Basics

/// The sessions of this node's clients.
struct LocalSessions: Sendable {
    struct Session: Sendable {
        enum Phase: Sendable, Equatable {
            case connected, open
            /// The client has asked to end the session. The payload is the ID of that request.
            case finalizing(UInt64)
            /// The session's requests are ignored, but it keeps what it holds until the client disconnects.
            case abandoned
        }

        /// The most requests, and bytes of request bodies, that may be pending before the daemon stops reading.
        private static let limit = (requests: 64, bytes: 1 << 20)

        var phase = Phase.connected
        var handlesRevocation = false
        var isRevoked = false
        /// Whether one of the session's requests has been sent to the other nodes.
        var isInLog = false
        /// Whether one of the session's requests has been applied, so that the services may know the session.
        var hasAppliedRequest = false
        var pendingRequests = 0
        var pendingBytes = 0

        var isBusy: Bool { pendingRequests >= Self.limit.requests || pendingBytes >= Self.limit.bytes }
    }

    private var sessions: [SessionID: Session] = [:]

    var count: Int { sessions.count }
    var hasRevoked: Bool { sessions.values.contains(where: \.isRevoked) }

    subscript(id: SessionID) -> Session? {
        get { sessions[id] }
        set { sessions[id] = newValue }
    }

    /// Returns the IDs of the sessions that satisfy a condition, in ascending order.
    func all(where matches: (Session) -> Bool = { _ in true }) -> [SessionID] {
        sessions.filter { matches($0.value) }.keys.sorted()
    }

    /// Counts a request as pending (`step` 1) or finished (-1). Returns the effect that pauses or resumes reading from
    /// the client, if that is needed.
    mutating func count(_ frame: ClientFrame, of id: SessionID, step: Int) -> [AISNode.Effect] {
        guard var session = sessions[id] else { return [] }
        let wasBusy = session.isBusy
        session.pendingRequests += step
        session.pendingBytes += step * frame.body.count
        sessions[id] = session
        return session.isBusy == wasBusy ? [] : [.setReading(id, wasBusy)]
    }

    /// Tells the clients that handle revocations to give up their locks.
    mutating func revoke(_ ids: [SessionID], reason: String) -> [AISNode.Effect] {
        let frame = ServerFrame(.revocation, body: ByteWriter.bytes { $0.write(reason) })
        return ids.compactMap { id in
            guard let session = sessions[id], session.handlesRevocation, !session.isRevoked else { return nil }
            sessions[id]?.isRevoked = true
            return .send(frame, to: id)
        }
    }
}
