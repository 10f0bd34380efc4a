internal import Agents

/// A cache of fence agent metadata.
struct FenceAgentMetadataCache: Sendable {
    private enum Entry: Sendable {
        case fetching(AgentRunID)
        case known(AgentMetadata)
        case unavailable
    }

    private var entries: [String: Entry] = [:]

    subscript(_ agent: String) -> AgentMetadata? {
        if case .known(let metadata) = entries[agent] { return metadata }
        return nil
    }

    func isUnknown(_ agent: String) -> Bool {
        switch entries[agent] {
        case nil, .unavailable: true
        case .fetching, .known: false
        }
    }

    /// Whether there is no metadata run to wait for. This is false only while the agent's metadata is being read.
    func isSettled(_ agent: String) -> Bool {
        if case .fetching = entries[agent] { return false }
        return true
    }

    mutating func fetchBegan(_ agent: String, _ run: AgentRunID) { entries[agent] = .fetching(run) }

    mutating func giveUp(_ agent: String) { entries[agent] = .unavailable }

    /// Stores the result of a metadata run. Returns `false` if the run was not a metadata request.
    mutating func store(_ outcome: AgentOutcome, of run: AgentRunID) -> Bool {
        let agent = entries.first { entry in
            if case .fetching(run) = entry.value { return true }
            return false
        }?.key
        guard let agent else { return false }
        entries[agent] = .unavailable
        if outcome.ending == .exited(0), let metadata = try? AgentMetadata(parsing: outcome.output) {
            entries[agent] = .known(metadata)
        }
        return true
    }
}
