import SchedulerFuzzing
import TestSupport
import Testing
import XMLTree

@Suite struct SchemaUpgradeComparisonTests {
    @Test func legacyCIBSyntaxDoesNotChangeTheSchedulerResult() throws {
        let seeds = sweep(UInt64(1)...60)
        var equal = 0
        for seed in seeds {
            var (generator, language) = (CIBGenerator(seed: seed), LegacySyntaxRewriter(seed: seed))
            let (former, present) = language.rewrite(CIBGenerator.withoutRepeatedResults(generator.document()))
            switch UpgradeComparison(former, meaning: present) {
            case .equal: equal += 1
            case .different(let form, let difference): Issue.record("seed \(seed), \(form): \(difference.lines)")
            case .named, .unfit: break
            }
        }
        #expect(equal > seeds.count * 2 / 3)
    }

    @Test func comparisonDetectsCIBsWithDifferentResources() {
        var generator = CIBGenerator(seed: 1)
        let cib = generator.document()
        var other = cib
        for index in other.children.indices where other.children[index].name == "configuration" {
            other.children[index].withChild("resources") { $0.children = [] }
        }
        guard case .different = UpgradeComparison(cib, meaning: other) else {
            Issue.record("no difference was seen")
            return
        }
    }
}
