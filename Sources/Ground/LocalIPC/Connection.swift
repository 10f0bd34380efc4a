internal import CLinux
internal import DequeModule
internal import Glibc
internal import Linux

/// The server's end of the connection to one IPC client.
///
/// Requests and events travel through ring buffers in shared memory. For each one that it writes, the sender also
/// writes one notification byte to the socket.
///
/// Nothing here blocks. Events that do not fit into their ring buffer are queued, up to a limit. Notification bytes
/// that do not fit into the socket are sent later.
final class Connection {
    enum Failure: Error {
        /// The client closed its end.
        case ended
        case broken(String)
    }

    let client: IPCClient
    let descriptor: Int32
    private let rings: SharedRings
    let chunkLimit: Int
    /// The number of requests that are waiting in the ring buffer, as counted by the notification bytes that the client
    /// has written to the socket.
    private(set) var notifiedRequests = 0
    private var waitingEvents = Deque<[UInt8]>()
    private(set) var waitingBytes = 0
    /// The number of events that are in the ring buffer, but whose notification bytes have not been written to the
    /// socket yet.
    private var unnotifiedEvents = 0
    /// Whether the connection is in use. It is false once `ServiceHost` has dropped it.
    var isOpen = true
    /// Whether the next `ServiceHost.flush` has work to do for this connection: queued events to write to the ring
    /// buffer, or notification bytes to write to the socket.
    var isDirty = false
    /// Whether the client has sent requests since the last `ServiceHost.takeRequests`.
    var isBusy = false
    /// Whether `ServiceHost` has scheduled this client's remaining requests for the next loop iteration.
    var isServedLater = false
    /// The conditions that the event loop is currently watching the socket for.
    var watched: Readiness = []
    var isHeld = false {
        didSet { if isHeld != oldValue { rings.request.setHold(isHeld) } }
    }

    /// The maximum size, in bytes, of the events that are queued because the client's ring buffer is full. A client
    /// that exceeds it is disconnected.
    static let eventLimit = 64 << 20
    /// The backlog of queued events, in bytes, above which the daemon stops reading this client's requests.
    static let pauseThreshold = 4 << 20

    init(_ client: IPCClient, descriptor: Int32, rings: SharedRings, chunkLimit: Int) {
        self.client = client
        self.descriptor = descriptor
        self.rings = rings
        self.chunkLimit = chunkLimit
    }

    deinit {
        shutdown(descriptor, Int32(SHUT_RDWR))
        close(descriptor)
    }

    /// Whether events are waiting for space in the ring buffer.
    var hasWaitingEvents: Bool { !waitingEvents.isEmpty }
    /// Whether the client has yet to be notified of some events, because its socket was full.
    var mustNotify: Bool { unnotifiedEvents > 0 }

    // MARK: Requests

    /// Reads the client's notification bytes from the socket. Each announces one request in the ring buffer.
    func readNotifications() throws(Failure) {
        let count = withUnsafeTemporaryAllocation(byteCount: Self.notificationLimit, alignment: 1) {
            recv(descriptor, $0.baseAddress, $0.count, Int32(MSG_DONTWAIT))
        }
        if count > 0 {
            notifiedRequests += count
        } else if count == 0 {
            throw .ended
        } else if errno != EAGAIN, errno != EINTR {
            throw .ended
        }
    }

    /// Copies the next request from the ring buffer to the end of `block`. Returns the request's range in `block`, or
    /// `nil` if no request is waiting.
    func nextRequest(into block: inout [UInt8]) throws(Failure) -> Range<Int>? {
        guard notifiedRequests > 0 else { return nil }
        notifiedRequests -= 1
        let start = block.count
        do { try rings.request.read(limit: chunkLimit, into: &block) } catch {
            throw .broken("its request ring buffer is damaged (\(error))")
        }
        return start..<block.count
    }

    /// The size of the next request, as claimed by the client.
    var nextRequestLength: Int { notifiedRequests > 0 ? rings.request.claimedLength : 0 }

    // MARK: Responses and events

    func respond(_ bytes: [UInt8], _ rest: ArraySlice<UInt8> = []) throws(Failure) {
        do {
            if try rings.response.write(bytes, rest) { return }
        } catch { throw .broken("its response ring buffer is damaged (\(error))") }
        throw .broken("it is not reading the responses to its requests")
    }

    /// Writes one event to the ring buffer, or queues it until there is room. The event's bytes are `event` followed by
    /// `rest`; passing two parts avoids copying a large payload.
    func send(_ event: [UInt8], _ rest: ArraySlice<UInt8> = []) throws(Failure) {
        let count = event.count + rest.count
        guard count <= chunkLimit else {
            throw .broken("an event of \(count) bytes exceeds the \(chunkLimit)-byte message size that it requested")
        }
        if !hasWaitingEvents, try put(event, rest) { return }
        guard waitingBytes + count <= Self.eventLimit else {
            throw .broken("it is not reading its events: \(waitingBytes) bytes are queued")
        }
        waitingEvents.append(rest.isEmpty ? event : event + rest)
        waitingBytes += count
    }

    private func put(_ event: [UInt8], _ rest: ArraySlice<UInt8> = []) throws(Failure) -> Bool {
        do {
            guard try rings.event.write(event, rest) else { return false }
        } catch { throw .broken("its event ring buffer is damaged (\(error))") }
        unnotifiedEvents += 1
        return true
    }

    /// Moves as many queued events into the ring buffer as fit, and notifies the client of the new events through the
    /// socket.
    func flush() throws(Failure) {
        while let event = waitingEvents.first, try put(event) {
            waitingBytes -= event.count
            waitingEvents.removeFirst()
            // A burst can leave a large buffer behind, which the client's quota does not cover.
            if waitingEvents.isEmpty { waitingEvents = [] }
        }
        while unnotifiedEvents > 0 {
            let count = Self.notification.withUnsafeBytes {
                Glibc.send(
                    descriptor, $0.baseAddress, min(unnotifiedEvents, $0.count),
                    Int32(MSG_DONTWAIT) | Int32(MSG_NOSIGNAL))
            }
            if count > 0 {
                unnotifiedEvents -= count
            } else if count < 0, errno == EINTR {
                continue
            } else if count < 0, errno == EAGAIN {
                return
            } else {
                throw .ended
            }
        }
    }

    private static let notification = [UInt8](repeating: 0, count: 4096)
    /// The maximum number of notification bytes that one call to `readNotifications` reads.
    private static let notificationLimit = 512
}
