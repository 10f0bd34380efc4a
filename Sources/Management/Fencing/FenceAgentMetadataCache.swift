internal import Agents

/// A cache of fence agent metadata.
struct FenceAgentMetadataCache: Sendable {
    private struct Entry: Sendable {
        /// It stays in use while it is being read again, so that fencing does not wait for that.
        var metadata: AgentMetadata?
        /// The run that is reading it.
        var run: AgentRunID?
        var program: ProgramVersion?
        var isOutdated = false
    }

    private var entries: [String: Entry] = [:]

    subscript(_ agent: String) -> AgentMetadata? { entries[agent]?.metadata }

    /// Whether the agent's metadata should be read.
    func isWanted(_ agent: String) -> Bool {
        entries[agent].map { $0.run == nil && ($0.metadata == nil || $0.isOutdated) } ?? true
    }

    /// Whether there is no metadata run to wait for.
    func isSettled(_ agent: String) -> Bool { entries[agent]?.run == nil || self[agent] != nil }

    mutating func fetchBegan(_ agent: String, _ run: AgentRunID) {
        entries[agent] = Entry(metadata: self[agent], run: run)
    }

    /// Returns whether a run of an agent shows that its file has changed, so that its metadata is wanted again.
    mutating func noteUpgrade(in outcome: AgentOutcome) -> Bool {
        guard let agent = entries.first(where: { outcome.program?.replaces($1.program) == true })?.key else {
            return false
        }
        entries[agent]?.isOutdated = true
        return true
    }

    /// Stores the result of a metadata run. Returns `false` if the run was not a metadata request.
    mutating func store(_ outcome: AgentOutcome, of run: AgentRunID) -> Bool {
        guard let agent = entries.first(where: { $1.run == run })?.key else { return false }
        let metadata = outcome.ending == .exited(0) ? try? AgentMetadata(parsing: outcome.output) : nil
        entries[agent] = Entry(metadata: metadata ?? self[agent], program: outcome.program, isOutdated: metadata == nil)
        return true
    }
}
