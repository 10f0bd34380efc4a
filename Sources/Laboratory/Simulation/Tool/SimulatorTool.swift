internal import ArgumentParser
internal import Basics
internal import Linux

/// The entry point of `lockstep-simulator`. It runs seeds on several threads and reports violations.
package enum SimulatorTool {
    /// Runs the simulator with these command-line arguments and returns the exit status.
    package static func run(arguments: [String]) async -> Int32 {
        let parsed: SimulatorArguments
        do { parsed = try SimulatorArguments.parse(arguments) } catch {
            print(SimulatorArguments.fullMessage(for: error))
            return SimulatorArguments.exitCode(for: error).isSuccess ? 0 : 2
        }
        if parsed.exploresMerges { return await exploreMerges() }
        if parsed.runsSelfTests { return await SelfTests.run(jobCount: parsed.jobCount) }
        let work: [SimulationOptions]?
        do { work = try listedRuns(parsed) } catch {
            print("lockstep-simulator: \(error)")
            return 2
        }
        let start = ContinuousClock.now
        let summary = await runAll(parsed, listed: work)
        print(summary.text(elapsed: ContinuousClock.now - start))
        return summary.failedSeeds.isEmpty ? 0 : 1
    }

    private static func exploreMerges() async -> Int32 {
        var models = [3, 2].map { MergeModel(nodeCount: $0, rule: .present(nodeCount: $0)) }
        // Disk replacement needs three nodes: with two, the replaced disk may hold the only copy of a change made while
        // the peer was off.
        models.append(
            MergeModel(nodeCount: 3, rule: .present(nodeCount: 3), replacesDisk: true, initialState: .afterPreviousRun))
        models.append(MergeModel(nodeCount: 2, rule: .withDevice(), hasDevice: true))
        return await withTaskGroup(of: (MergeModel, MergeExploration).self) { group in
            for model in models { group.addTask { @concurrent in (model, MergeExploration(of: model)) } }
            var status: Int32 = 0
            for await (model, exploration) in group {
                let verdict = exploration.fault == nil ? "no acknowledged change is lost" : "FAILED:"
                let further =
                    model.replacesDisk ? ", one gets a new disk" : model.hasDevice ? " with a quorum device" : ""
                let nodes = "\(model.nodeCount) nodes\(further)"
                print("\(nodes), all \(exploration.stateCount) states: \(verdict)")
                for event in exploration.fault ?? [] { print("  \(event)") }
                if exploration.fault != nil { status = 1 }
            }
            return status
        }
    }

    /// Returns the runs listed in the seed file, or `nil` if no file was given.
    private static func listedRuns(_ arguments: SimulatorArguments) throws(SeedList.Failure) -> [SimulationOptions]? {
        guard let path = arguments.seedFile else { return nil }
        do { return try SeedList(parsing: try readText(path)).runs } catch {
            throw SeedList.Failure(description: "\(path): \(error)")
        }
    }

    private static func readText(_ path: String) throws(SeedList.Failure) -> String {
        do { return try File.readText(path) } catch { throw SeedList.Failure(description: error.reason) }
    }

    private static func runAll(
        _ arguments: SimulatorArguments, listed: [SimulationOptions]?
    ) async -> SimulationSummary {
        let count = listed.map { UInt64($0.count) } ?? (arguments.seeds.upperBound - arguments.seeds.lowerBound + 1)
        let places = IndexDispenser(count)
        let progress = ProgressLine(total: count)
        let total = await withTaskGroup(of: SimulationSummary.self) { group in
            CrashReport.install()
            for job in 0..<arguments.jobCount {
                group.addTask { @concurrent in
                    var summary = SimulationSummary()
                    while let place = places.next() {
                        let options = options(at: place, arguments, listed: listed)
                        CrashReport.begins(options.seed, in: job)
                        let outcome = simulate(options)
                        progress.finished(findings(outcome, of: options))
                        summary.add(outcome)
                    }
                    return summary
                }
            }
            var total = SimulationSummary()
            for await summary in group { total.merge(summary) }
            return total
        }
        progress.clear()
        return total
    }

    static func options(
        at place: UInt64, _ arguments: SimulatorArguments, listed: [SimulationOptions]?
    ) -> SimulationOptions {
        var options = SimulationOptions(seed: arguments.seeds.lowerBound &+ place)
        options.scope = arguments.scope
        options.isMild = arguments.faults == .mild
        if let listed { options = listed[Int(place)] }
        options.nodeCount = arguments.nodeCount
        options.resourceCounts = arguments.resourceCounts
        options.lossPercent = arguments.lossPercent
        if arguments.isTracing { options.trace = { print($0) } }
        options.selfTest = arguments.selfTest
        options.stopAtCheck = arguments.stopAtCheck
        options.allowsHostileUsers = !arguments.omitsHostileUsers
        options.hasQuorumDevice = arguments.hasQuorumDevice || options.hasQuorumDevice
        options.hasWatchdogs = (arguments.hasWatchdogs || options.hasWatchdogs) && options.scope == .cluster
        options.hasWitness = (arguments.hasWitness || options.hasWitness) && options.scope == .cluster
        options.hasOperator = (arguments.hasOperator || options.hasOperator) && options.scope == .cluster
        options.usesAIS = (arguments.usesAIS || options.usesAIS) && options.scope == .cluster
        options.runsTransport = arguments.runsTransport || options.runsTransport
        options.hasBrokenNetwork = arguments.hasBrokenNetwork || options.hasBrokenNetwork
        return options
    }

    /// Returns the lines that describe a run's violations and the command that replays it.
    private static func findings(_ outcome: SimulationOutcome, of options: SimulationOptions) -> [String] {
        if outcome.violations.isEmpty { return [] }
        var lines = outcome.violations.prefix(5).map { "seed \(outcome.seed) (\(outcome.nodeCount) nodes): \($0)" }
        if outcome.violations.count > 5 {
            lines.append("seed \(outcome.seed): and \(outcome.violations.count - 5) more violations")
        }
        var command = "lockstep-simulator --scope \(options.scope.rawValue) --seed \(outcome.seed)"
        if let count = options.nodeCount { command += " --nodes \(count)" }
        if let counts = options.resourceCounts { command += " --resources \(counts.lowerBound)..\(counts.upperBound)" }
        if options.hasQuorumDevice { command += " --quorum-device" }
        if options.runsTransport { command += " --kronosnet" }
        if options.hasBrokenNetwork { command += " --broken-network" }
        if options.usesAIS { command += " --ais" }
        if options.hasWitness { command += " --witness" }
        if options.hasWatchdogs { command += " --watchdog" }
        if let defect = options.selfTest { command += " --self-test \(defect.rawValue)" }
        if !options.allowsHostileUsers { command += " --no-hostile-users" }
        if options.scope == .cluster {
            command += options.hasOperator ? " --operator" : options.isMild ? " --mild" : " --hard"
        }
        lines.append("seed \(outcome.seed): replay with: \(command) --trace")
        return lines
    }
}
