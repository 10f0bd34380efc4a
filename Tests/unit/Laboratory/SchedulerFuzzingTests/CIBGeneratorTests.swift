import Basics
import Scheduler
import SchedulerFuzzing
import TestSupport
import Testing
import TransitionGraph
import XMLTree

@Suite struct CIBGeneratorTests {
    @Test func sameSeedGeneratesTheSameCIB() {
        var (first, second) = (CIBGenerator(seed: 42), CIBGenerator(seed: 42))
        #expect(first.document() == second.document())
    }

    @Test func bothTransitionGraphSerializersProduceIdenticalXML() {
        for seed in sweep(UInt64(1)...50) {
            var generator = CIBGenerator(seed: seed)
            let cib = generator.document()
            let graph = schedule(SchedulerInput(cib: cib, now: WallTime(seconds: CIBGenerator.now))).graph
            #expect(graph.document() == Array(graph.xml.formatted().utf8), "seed \(seed)")
        }
    }

    @Test func fuzzedCIBsYieldValidTransitionsThatConverge() {
        for seed in sweep(UInt64(1)...60) {
            let document = FuzzedCIB(seed: seed)
            let violations = FuzzedSchedule.violations(of: document.cib, seed: seed)
            #expect(violations == [], "seed \(seed)")
        }
    }

    @Test func reducerRemovesCIBElementsThatAreNotNeededToReproduceTheResult() {
        var generator = CIBGenerator(seed: 3)
        let name = "node1"
        var reducer = Reducer { $0.firstDescendant(id: "1")?["uname"] == name }
        let smallest = reducer.reduce(generator.document())
        #expect(smallest.child("configuration")?.child("nodes")?.children.count == 1)
        #expect(smallest.child("configuration")?.child("resources")?.children == [])
    }
}
