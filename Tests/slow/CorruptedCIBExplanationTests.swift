import Basics
import Explanation
import Scheduler
import Testing
import XMLTree

@Suite struct CorruptedCIBExplanationTests {
    @Test(arguments: 1...60 as ClosedRange<UInt64>)
    func explainingRandomlyCorruptedCIBsDoesNotCrash(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        var input = GeneratedCluster(seed: seed).input
        for _ in 0..<3 { mutate(&input.cib, &generator) }
        for resource in ["r1", "r2"] {
            do { _ = try explain(ExplanationRequest(resource, searchLimit: 30), input) } catch {
                #expect(error.description.contains(resource))
            }
        }
        _ = explainChanges(input)
        _ = explainNodes(input)
        #expect(throws: Never.self) { try PlacementTable(input) }
    }

    private func mutate(_ element: inout XMLElement, _ generator: inout SeededGenerator) {
        if !element.children.isEmpty, generator.chance(0.8) {
            mutate(&element.children[generator.below(element.children.count)], &generator)
        } else if !element.attributes.isEmpty {
            let position = generator.below(element.attributes.count)
            element.attributes[position].value = ["", "-1", "99999999999", "n1", "r1", "INFINITY"][generator.below(6)]
        } else {
            element.children.removeAll()
        }
    }
}
