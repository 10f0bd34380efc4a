import Agents
import Basics
import CIBReading
import TransitionGraph
import XMLTree

/// Runs the scheduler as if failures had been cleared, to find out whether a retry would disturb a healthy resource.
///
/// The constraints of the failed resource do not tell that. It can also displace others by its utilization, by their
/// constraints, or merely by changing the balance between the nodes.
///
/// - Source: docs/explanation/recovery.md, "Retries".
struct RetryTrial {
    private struct Place: Hashable {
        let resource: String
        let node: String
    }

    private struct Disturbance: Hashable {
        let place: Place
        let operation: String
        let isOfAddress: Bool
    }

    /// How many resource histories all runs together may read, so that they do not hold up recovery in a large cluster.
    private static let workLimit = 4000
    private static let runLimits = 2...32

    let input: SchedulerInput
    let output: SchedulerOutput

    /// Returns the stranded resources with only those bans whose end would stop nothing but addresses.
    func harmlessRetries() -> [StrandedResource] {
        // Moving is the very purpose of retrying a resource that no client can reach.
        let down = output.stranded.filter { !$0.isRunning }
        if down.isEmpty { return output.stranded }
        var movesAddresses: [Place: Bool] = [:]
        for batch in batches(of: down) {
            let found = disturbances(clearing: batch)
            for place in batch where found.allSatisfy(\.isOfAddress) { movesAddresses[place] = !found.isEmpty }
        }
        var harmless = down.compactMap { resource -> StrandedResource? in
            let bans = resource.bans.compactMap { ban -> StrandedResource.Ban? in
                guard let moves = movesAddresses[Place(resource: resource.id, node: ban.node)] else { return nil }
                var ban = ban
                ban.movesOthers = ban.movesOthers || moves
                return ban
            }
            return bans.isEmpty ? nil : StrandedResource(id: resource.id, bans: bans)
        }
        // If they do harm together, they take turns.
        if harmless.count > 1, !disturbances(clearing: Set(movesAddresses.keys)).allSatisfy(\.isOfAddress) {
            func lastFailure(_ each: StrandedResource) -> Int64 { each.bans.map(\.failedAt.seconds).max() ?? 0 }
            harmless = Array(harmless.sorted { lastFailure($0) < lastFailure($1) }.prefix(1))
        }
        return harmless + output.stranded.filter(\.isRunning)
    }

    /// Returns the bans to clear in each run. If there are too many, several resources share a run, and their latest bans
    /// wait. Two bans of one resource never do, because the plan would show only the first node's turn.
    private func batches(of resources: [StrandedResource]) -> [Set<Place>] {
        let histories = RecordedNode.all(inCIB: input.cib).reduce(1) { $0 + $1.resources.count }
        let limit = min(max(Self.workLimit / histories, Self.runLimits.lowerBound), Self.runLimits.upperBound)
        var rounds: [[Place]] = []
        for resource in resources {
            let bans = resource.bans.sorted {
                ($0.movesOthers ? 1 : 0, $0.failedAt.seconds) < ($1.movesOthers ? 1 : 0, $1.failedAt.seconds)
            }
            for (round, ban) in bans.prefix(limit).enumerated() {
                if round == rounds.count { rounds.append([]) }
                rounds[round].append(Place(resource: resource.id, node: ban.node))
            }
        }
        let runs = limit / max(1, rounds.count)
        return rounds.flatMap { places in
            let size = (places.count + runs - 1) / runs
            return stride(from: 0, to: places.count, by: size).map { Set(places[$0...].prefix(size)) }
        }
    }

    /// Returns what would be stopped or demoted in addition to the present plan.
    private func disturbances(clearing places: Set<Place>) -> Set<Disturbance> {
        Self.disturbances(in: schedule(input(clearing: places)).graph).subtracting(Self.disturbances(in: output.graph))
    }

    /// Returns the input without the history and the fail counts of these resources on these nodes.
    private func input(clearing places: Set<Place>) -> SchedulerInput {
        var input = input
        input.cib.editStatus { status in
            for name in Set(places.map(\.node)).sorted() {
                func isCleared(_ id: String?) -> Bool {
                    guard let id else { return false }
                    return [id, baseName(id)].contains { places.contains(Place(resource: $0, node: name)) }
                }
                status.editNode(named: name) { node in
                    node.removeResources { isCleared($0.id) }
                    node.attributes.removeAll { isCleared(FailureAttribute.parse($0.name).map { String($0.resource) }) }
                }
            }
        }
        return input
    }

    /// A fence device works wherever it is started, so its moves do not count.
    private static func disturbances(in graph: TransitionGraph) -> Set<Disturbance> {
        var found: Set<Disturbance> = []
        for action in graph.actions where action.kind == .resource && ["stop", "demote"].contains(action.operation) {
            guard let resource = action.resource, let node = action.node,
                case let agent = Agent(standard: resource.standard, provider: resource.provider, type: resource.type),
                !agent.isFencing
            else { continue }
            let place = Place(resource: resource.id, node: node)
            found.insert(Disturbance(place: place, operation: action.operation, isOfAddress: agent.known.isAddress))
        }
        return found
    }
}
