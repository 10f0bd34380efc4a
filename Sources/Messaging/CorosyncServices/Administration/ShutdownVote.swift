/// Collects the clients' answers to the question whether the daemon may shut down. The clients that are asked are those
/// that have subscribed to the cfg service's notifications.
///
/// - Source: corosync_cfg_try_shutdown(3) and its callback; cfg.c.
struct ShutdownVote: Sendable, Equatable {
    enum Decision: Equatable { case undecided, agreed, refused }

    /// The client that requested the shutdown and is waiting for the result.
    let requester: ClientID
    /// Whether vetoes are ignored.
    let ignoresVetoes: Bool
    /// The clients that have not answered yet.
    private(set) var undecided: [ClientID]
    private(set) var hasRefusal = false

    init(requester: ClientID, ignoresVetoes: Bool, asked: [ClientID]) {
        self.requester = requester
        self.ignoresVetoes = ignoresVetoes
        undecided = asked
    }

    /// Adds a client whose answer must be awaited, because it subscribed to shutdown notifications while the vote was
    /// running.
    mutating func ask(_ client: ClientID) { undecided.append(client) }

    mutating func answered(_ client: ClientID, isAgreed: Bool) {
        guard let place = undecided.firstIndex(of: client) else { return }
        undecided.remove(at: place)
        if !isAgreed { hasRefusal = true }
    }

    /// Removes a client that has disconnected, which counts as agreement.
    mutating func left(_ client: ClientID) { undecided.removeAll { $0 == client } }

    /// Ends the vote. A client that has not answered counts as a veto.
    mutating func timedOut() {
        if !undecided.isEmpty { hasRefusal = true }
        undecided = []
    }

    var decision: Decision {
        if !undecided.isEmpty { return .undecided }
        return hasRefusal && !ignoresVetoes ? .refused : .agreed
    }
}
