internal import Agents

/// A cache of agent metadata, with the operation results that are waiting for it.
struct MetadataCache: Sendable {
    private enum Entry: Sendable {
        case fetching
        case known(AgentMetadata)
        /// The agent did not return valid metadata.
        case unavailable
    }

    private var entries: [AgentReference: Entry] = [:]
    /// The files from which the entries were read.
    private var programs: [AgentReference: ProgramVersion] = [:]
    /// The agents whose last read has failed, even if older metadata is known.
    private var failed: Set<AgentReference> = []
    private var held: [AgentReference: [OperationResult]] = [:]

    subscript(_ agent: AgentReference) -> AgentMetadata? {
        if case .known(let metadata) = entries[agent] { return metadata }
        return nil
    }

    /// Whether the agent's metadata should be read for this request. Metadata is read when an agent runs its first
    /// operation. If that read fails, it is tried again at each start operation.
    func isWanted(for request: OperationRequest) -> Bool {
        entries[request.agent] == nil || request.operation == "start" && failed.contains(request.agent)
    }

    /// Returns whether a run of an agent shows that its file has changed since its metadata was read.
    func isOutdated(_ agent: AgentReference, by outcome: AgentOutcome) -> Bool {
        outcome.program?.replaces(programs[agent]) == true
    }

    /// Metadata that is known stays in use until it has been read again.
    mutating func fetchBegan(_ agent: AgentReference) {
        programs[agent] = nil
        failed.remove(agent)
        if self[agent] == nil { entries[agent] = .fetching }
    }

    /// Queues a result if its agent's metadata is still being read. Returns `false` if the result can be reported at
    /// once.
    mutating func hold(_ result: OperationResult) -> Bool {
        guard case .fetching = entries[result.request.agent] else { return false }
        held[result.request.agent, default: []].append(result)
        return true
    }

    /// Stores the result of a metadata run and returns the operation results that were waiting for it.
    mutating func store(_ outcome: AgentOutcome, of agent: AgentReference) -> [OperationResult] {
        programs[agent] = outcome.program
        if self[agent] == nil { entries[agent] = .unavailable }
        if outcome.ending == .exited(0), let metadata = try? AgentMetadata(parsing: outcome.output) {
            entries[agent] = .known(metadata)
        } else {
            failed.insert(agent)
        }
        return held.removeValue(forKey: agent) ?? []
    }
}
