/// The `lockstep-witness-model` program. See docs/development/testing.md, "The witness model".
package enum WitnessModelTool {
    /// The models that are small enough for a unit test.
    static var small: [(name: String, model: PairModel)] {
        [
            ("small-split", PairModel(origin: .split, rings: 1, writes: 1)),
            ("small-record-loss", PairModel(writes: 1, recordLosses: 1)),
        ]
    }

    static var large: [(name: String, model: PairModel)] {
        [
            ("handover", PairModel(faults: [.shutdown, .slowDisk], writes: 1, starts: 1)),
            ("confirmation", PairModel(faults: [.powerLoss, .confirmation], writes: 1, starts: 1)),
            ("record-loss", PairModel(writes: 3, recordLosses: 1)),
            ("setup", PairModel(origin: .setup, rings: 1, writes: 3)),
            ("reunion", PairModel(origin: .split, faults: .delays, rings: 1, writes: 1)),
            ("messages", PairModel(faults: [.delays, .strayRequest], writes: 2)),
            ("restarts", PairModel(faults: [.powerLoss, .crash, .shutdown], rings: 1, writes: 1, starts: 1)),
            ("defects", PairModel(faults: [.powerLoss, .defects], rings: 1, writes: 1, starts: 1)),
            ("late-claim", PairModel(faults: [.powerLoss, .defects, .delays], rings: 1, writes: 1, starts: 1)),
            ("time", PairModel(hasTime: true, writes: 1)),
            ("drift", PairModel(hasTime: true, writes: 1, slowTicks: 1)),
            ("timed-crash", PairModel(faults: .crash, hasTime: true, writes: 1, starts: 1)),
            ("timed-reopening", PairModel(hasTime: true, writes: 3)),
        ]
    }

    /// Checks the models or the rules with the given names, and returns the exit status. The names `small`, `large`
    /// and `rules` stand for all of their kind. `walks COUNT` takes random walks instead.
    package static func run(arguments: [String]) -> Int32 {
        if arguments.count == 2, arguments[0] == "walks", let count = UInt64(arguments[1]) {
            let counterexample = PairSampling(seeds: 0..<count).counterexample
            report("walks", counterexample, in: "\(count) walks")
            return counterexample == nil ? 0 : 1
        }
        let rules = PairRule.allCases.map { (name: $0.rawValue, model: $0.modelWithoutRule) }
        let (groups, all) = (["small": small, "large": large, "rules": rules], small + large + rules)
        let selections = arguments.map { name in groups[name] ?? all.filter { $0.name == name } }
        guard !selections.isEmpty, !selections.contains(where: \.isEmpty) else {
            print("usage: lockstep-witness-model NAME... | walks COUNT")
            print("NAME is small, large, rules, or one of: \(all.map(\.name).joined(separator: ", "))")
            return 64
        }
        for (name, model) in selections.joined() {
            let exploration = PairExploration(of: model)
            let title = model.removedRule == nil ? name : "without \(name)"
            report(title, exploration.counterexample, in: "\(exploration.stateCount) states")
            if (exploration.counterexample == nil) != (model.removedRule == nil) { return 1 }
        }
        return 0
    }

    private static func report(_ title: String, _ counterexample: [String]?, in extent: String) {
        print("\(title): \(counterexample == nil ? "no" : "a") counterexample in \(extent)")
        for line in counterexample ?? [] { print("    \(line)") }
    }
}
