internal import ClusterTypes

/// Requests of unprivileged users that wait for the resource manager's thread.
///
/// Each request has a work limit, but a flood of them would still delay recovery. So after each one the thread is kept free for as long
/// as the request took, and users take turns.
struct RequestQueue<Request> {
    /// The most requests of one user that may wait.
    static var limit: Int { 256 }

    /// In the order of their turns; none is empty.
    private var users: [(name: String, requests: [Request])] = []
    /// When the next request may be served.
    private(set) var nextTurn = Instant.origin

    var isEmpty: Bool { users.isEmpty }

    /// - Returns: `false` when the user has too many waiting; the request is then not kept.
    mutating func add(_ request: Request, of user: String) -> Bool {
        guard let index = users.firstIndex(where: { $0.name == user }) else {
            users.append((user, [request]))
            return true
        }
        guard users[index].requests.count < Self.limit else { return false }
        users[index].requests.append(request)
        return true
    }

    /// The next request; `nil` when none waits, or before `nextTurn`.
    mutating func take(at now: Instant) -> Request? {
        guard !users.isEmpty, now >= nextTurn else { return nil }
        var user = users.removeFirst()
        let request = user.requests.removeFirst()
        if !user.requests.isEmpty { users.append(user) }
        return request
    }

    /// The request that was taken last has occupied the thread for this time.
    mutating func served(from start: Instant, to end: Instant) { nextTurn = end + (end - start) }
}
