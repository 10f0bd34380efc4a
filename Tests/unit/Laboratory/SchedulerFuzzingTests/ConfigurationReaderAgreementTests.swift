import Basics
import CIBReading
import SchedulerFuzzing
import Testing
import XMLTree

@testable import Scheduler

@Suite struct ConfigurationReaderAgreementTests {
    /// The fencer must use a device exactly as the scheduler sees it. Other primitives are read in the same way, and
    /// the generator gives them more varied settings.
    @Test(arguments: 0..<4) func readerAndSchedulerAgreeAboutEveryPrimitive(part: UInt64) throws {
        var compared = 0
        for seed in part * 250 + 1...part * 250 + 250 {
            var generator = CIBGenerator(seed: seed)
            let input = SchedulerInput(cib: generator.document(), now: WallTime(seconds: CIBGenerator.now))
            let reader = ConfigurationReader(
                try #require(input.cib.child("configuration")), in: input.cib, clock: CivilClock(now: input.now))
            var shared = SharedPhaseState(input)
            let state = readCluster(input, &shared)
            var constraints = ConstraintReader(state: state, placement: state.present, shared: shared)
            constraints.readConstraints(in: reader.configuration.child("constraints"))
            for primitive in reader.primitives() where !primitive.isCloned {
                guard let index = state.resourceByID[primitive.id] else { continue }
                let place: Comment = "\(primitive.id) of seed \(seed)"
                compared += 1
                for name in ["target-role", "is-managed", "maintenance", "provides"] {
                    #expect(primitive.meta[name] == state.resources[index].meta[name], place)
                }
                let locations = constraints.constraints.locations.filter {
                    [index, state.resources[index].root].contains($0.resource) && $0.role <= .started
                        && $0.id != "node-health"
                }
                let banned = reader.bannedNodes(of: primitive)
                for node in state.nodeOrder where state.nodes[node].kind == .cluster {
                    let name = state.nodes[node].name
                    let parameters = reader.parameters(of: primitive, on: name).map { ($0.name, $0.value) }
                    #expect(
                        Dictionary(uniqueKeysWithValues: parameters) == constraints.parameters(of: index, on: node),
                        place)
                    let scores = locations.flatMap(\.nodes).filter { $0.0 == node }.map(\.1)
                    let isBanned = scores.isEmpty ? !state.options.isSymmetric : scores.reduce(.zero, +) < .zero
                    #expect(banned.contains(name) == isBanned, place)
                }
            }
        }
        #expect(compared > 250)
    }
}
