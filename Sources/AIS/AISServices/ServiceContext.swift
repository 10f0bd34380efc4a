package import Basics

/// Gives a service the current time, and collects the frames that it sends to clients.
///
/// A replicated service runs on every node and addresses all clients in the cluster. The context keeps only the frames
/// for local clients. It does not even encode the others, so an encoding closure must not change the service's state.
package struct ServiceContext: Sendable {
    package struct Output: Sendable, Equatable {
        package let session: SessionID
        package let frame: ServerFrame
    }

    /// The time on a monotonic clock, for timeouts and retention times. Replicated services see the same value on all
    /// nodes.
    package let now: Instant
    /// The wall-clock time on the requesting node, in nanoseconds since 1970. Use it only for timestamps, and to convert
    /// an absolute time from a client into a duration.
    package let wallTime: Int64
    /// A fencing token. It is larger than that of any earlier request, even one from before a restart of the whole
    /// cluster, and smaller than 2^53 for the foreseeable future. It is 0 for local services.
    package let token: UInt64
    /// Whether exclusive ownership, such as a lock or an open queue, may be granted. It is `false` if fencing is disabled
    /// and another partition could be running.
    package let mayGrant: Bool
    package private(set) var outputs: [Output] = []
    package private(set) var logLines: [(level: LogLevel, text: String)] = []
    private let localNode: NodeID?

    /// Creates a context that keeps the frames for the clients of `localNode`, or for all clients if it is `nil`.
    package init(localNode: NodeID?, now: Instant, wallTime: Int64 = 0, token: UInt64 = 0, mayGrant: Bool = true) {
        self.localNode = localNode
        self.now = now
        self.wallTime = wallTime
        self.token = token
        self.mayGrant = mayGrant
    }

    /// Answers a request, with an error or else with `SA_AIS_OK`.
    package mutating func reply(
        to caller: ClientKey, error: AISError? = nil, _ body: (inout ByteWriter) -> Void = { _ in }
    ) {
        guard caller.id != 0 else { return }
        send(
            ServerFrame(.reply, id: caller.id, code: error?.rawValue ?? AISError.successCode), to: caller.session, body)
    }

    /// Sends a callback. If the client is not reading, a droppable callback is discarded and the client later gets an
    /// overflow frame. Too many unread callbacks that are not droppable end the session.
    package mutating func notify(
        _ session: SessionID, code: UInt16, isDroppable: Bool = false, _ body: (inout ByteWriter) -> Void = { _ in }
    ) {
        send(ServerFrame(.callback, code: code, isDroppable: isDroppable), to: session, body)
    }

    /// Writes a line to the daemon's log.
    package mutating func log(_ level: LogLevel, _ text: String) { logLines.append((level, text)) }

    /// Returns the time at which a timeout of the given number of nanoseconds ends. Returns `nil` if it is so long that
    /// it means "never", such as `SA_TIME_END`. A negative timeout ends now.
    package func deadline(after nanoseconds: Int64) -> Instant? {
        let (sum, overflow) = now.nanoseconds.addingReportingOverflow(max(nanoseconds, 0))
        return overflow || nanoseconds > 1 << 62 ? nil : Instant(nanoseconds: sum)
    }

    private mutating func send(_ header: ServerFrame, to session: SessionID, _ body: (inout ByteWriter) -> Void) {
        guard session.node == localNode ?? session.node else { return }
        var frame = header
        frame.body = ByteWriter.bytes(body)
        outputs.append(Output(session: session, frame: frame))
    }
}

extension Service {
    /// Handles a request, and sends any error that it throws as the reply.
    package mutating func answer(_ request: ServiceRequest, in context: inout ServiceContext) {
        do { try handle(request, in: &context) } catch {
            context.reply(to: request.caller, error: error as? AISError ?? .library)
        }
    }
}
