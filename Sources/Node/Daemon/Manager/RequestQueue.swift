internal import Basics
internal import DequeModule

/// Requests from unprivileged users that are waiting for the resource manager's thread.
///
/// The work per request is limited, but a flood of requests could still delay recovery. So after serving a request, the
/// queue waits for as long as that request took, which leaves at least half of the thread's time for other work. Users
/// are served round-robin.
struct RequestQueue<Request> {
    /// The maximum number of waiting requests per user.
    static var limit: Int { 256 }

    /// The users with waiting requests, in the order in which they will be served.
    private var users = Deque<(name: String, requests: Deque<Request>)>()
    /// When the next request may be served.
    private(set) var nextTurn = Instant.origin

    var isEmpty: Bool { users.isEmpty }

    /// Queues a request. Returns `false`, and drops it, if the user already has too many waiting.
    mutating func add(_ request: Request, of user: String) -> Bool {
        guard let index = users.firstIndex(where: { $0.name == user }) else {
            users.append((user, [request]))
            return true
        }
        guard users[index].requests.count < Self.limit else { return false }
        users[index].requests.append(request)
        return true
    }

    /// Removes and returns the next request to serve. Returns `nil` if no request is waiting, or if the delay after the
    /// previous request has not ended yet (see `nextTurn`).
    mutating func take(at now: Instant) -> Request? {
        guard !users.isEmpty, now >= nextTurn else { return nil }
        var user = users.removeFirst()
        let request = user.requests.removeFirst()
        if !user.requests.isEmpty { users.append(user) }
        return request
    }

    /// Records when the thread started and finished serving a request. The next request is delayed by the same amount
    /// of time.
    mutating func served(from start: Instant, to end: Instant) { nextTurn = end + (end - start) }
}
