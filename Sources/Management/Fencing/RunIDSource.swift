internal import Agents

/// Allocates the IDs of a fencer's agent runs.
struct RunIDSource: Sendable {
    private var last: UInt64 = 0

    mutating func next() -> AgentRunID {
        last += 1
        return AgentRunID(last)
    }
}
