import Agents
import Testing

@testable import ResourceHost

@Suite struct PartSequenceTests {
    private static let relations: [String: [String: [String]]] = [
        "mail.service": [
            "Wants": ["mail@a.service", "mail@b.service", "names.service", "ssh.service"],
            "ConsistsOf": ["mail@a.service", "mail@b.service", "watcher.service", "ssh.service"],
        ],
        "mail@a.service": ["Wants": ["queue.timer"], "BoundBy": ["queue.timer"]],
        "queue.timer": ["Triggers": ["queue.service", "mail.service"]],
    ]

    /// Returns the units that an operation on the wrapper visits, and its exit code.
    private func visit(
        _ kind: UnitOperation.Kind, endsLeftovers: Bool = true, resources: Set<String> = [], granted: Set<String> = [],
        code: (String) -> ResultCode
    ) -> (units: [String], ending: AgentOutcome.Ending) {
        var operation = UnitOperation(kind, unit: "mail.service")
        (operation.endsLeftovers, operation.resourceUnits) = (endsLeftovers, resources)
        var (sequence, units) = (PartSequence(operation), [String]())
        while true {
            let (unit, lists) = (sequence.unit, Self.relations[sequence.unit, default: [:]])
            var state = UnitState()
            state.update(
                lists.merging(["ConsistsOf": []]) { own, _ in own }.mapValues {
                    .array(of: "s", $0.map { .string($0) })
                })
            units.append(unit)
            sequence.note(state, isGranted: granted.contains)
            if let outcome = sequence.conclude(UnitProcedure.outcome(code(unit))) { return (units, outcome.ending) }
        }
    }

    @Test func stopCoversWhatAUnitBothStartsAndStopsAndWhatThatTriggers() {
        let stop = visit(.stop) { _ in .ok }
        #expect(stop.units == ["mail.service", "mail@a.service", "mail@b.service", "queue.timer", "queue.service"])
        #expect(stop.ending == .exited(0))
        #expect(visit(.stop, endsLeftovers: false) { _ in .ok }.units == ["mail.service"])
    }

    @Test func partThatDoesNotStopFailsTheStop() {
        #expect(visit(.stop) { $0 == "mail@b.service" ? .genericError : .ok }.ending == .exited(1))
    }

    @Test func probeFindsAPartThatRunsWithoutItsWhole() {
        #expect(visit(.probe) { $0 == "mail@b.service" ? .ok : .notRunning }.ending == .exited(1))
        #expect(visit(.probe) { _ in .notRunning }.ending == .exited(7))
        #expect(visit(.probe) { _ in .ok }.units == ["mail.service"])
    }

    @Test func partThatTheClusterRunsAsAResourceIsLeftAlone() {
        let own: Set = ["mail@a.service", "mail@b.service"]
        #expect(
            visit(.stop, resources: own, granted: ["mail@a.service"]) { _ in .ok }.units == [
                "mail.service", "mail@b.service",
            ])
        #expect(visit(.probe, resources: own) { _ in .notRunning }.units == ["mail.service"])
    }
}
