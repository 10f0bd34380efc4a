/// Follows the graph of which session waits for which, to find out whether a new request would close a cycle.
struct DeadlockSearch {
    let resources: [AISName: LockResource]
    /// The waiting requests of each session.
    let waiting: SessionIndex

    /// Returns whether the request would wait, directly or through other sessions, for its own session. Returns `false`
    /// if the answer needs more work than `LockLimits.deadlockSearch` allows.
    func findsCycle(through request: Lock, on resource: LockResource) -> Bool {
        var pending = resource.sessions(blocking: request)
        if request.flags.contains(.waitsForOwnLocks) { pending.removeAll { $0 == request.session } }
        if pending.contains(request.session) { return true }
        var visited: Set<SessionID> = []
        var budget = LockLimits.deadlockSearch
        while let session = pending.popLast() {
            guard visited.insert(session).inserted else { continue }
            // The order decides where the budget runs out, so it must be the same on all nodes.
            for (id, name) in waiting.entries(of: session).sorted(by: { $0.key < $1.key }) {
                guard let next = resources[name] else { continue }
                budget -= next.lockCount + name.bytes.count / LockLimits.nameBytesPerLock
                guard budget >= 0 else { return false }
                let key = ClientKey(session, id)
                guard let waiter = next.waiters.first(where: { $0.key == key }) else { continue }
                let blockers = next.sessions(blocking: waiter)
                if blockers.contains(request.session) { return true }
                pending += blockers
            }
        }
        return false
    }
}
