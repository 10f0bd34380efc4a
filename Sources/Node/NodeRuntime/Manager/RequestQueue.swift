internal import ClusterTypes

/// Requests from unprivileged users that are waiting for the resource manager's thread.
///
/// Each request has a work limit, but a flood of them would still delay recovery. After each request the thread is
/// therefore kept free for as long as the request took, and users are served round-robin.
struct RequestQueue<Request> {
    /// The maximum number of waiting requests per user.
    static var limit: Int { 256 }

    /// The users with waiting requests, in the order in which they will be served.
    private var users: [(name: String, requests: [Request])] = []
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

    /// Returns the next request, or `nil` if none is waiting or `nextTurn` has not been reached.
    mutating func take(at now: Instant) -> Request? {
        guard !users.isEmpty, now >= nextTurn else { return nil }
        var user = users.removeFirst()
        let request = user.requests.removeFirst()
        if !user.requests.isEmpty { users.append(user) }
        return request
    }

    /// Records how long the last request occupied the thread.
    mutating func served(from start: Instant, to end: Instant) { nextTurn = end + (end - start) }
}
