internal import Basics
internal import CIB
internal import Linux
internal import Scheduler
internal import ToolSupport
internal import TransitionGraph
internal import XMLTree

/// Shows the cluster status, applies the requested injections, runs the scheduler and simulates the transition.
func simulate(
    _ document: XMLElement, _ options: SimulateOptions, at time: Int64, _ output: inout ToolOutput
) throws(InputFailure) -> ExitCode {
    if let code = prepareStore(document, options) { return code }
    var simulation = SimulationRun(document, options, at: time)
    let code: ExitCode
    do throws(SimulatedCIB.Failure) {
        code = try simulation.run(&output)
    } catch {
        switch error {
        case .unknownNode(let name): complain("Node \(name) is neither in the configuration nor in the status section")
        case .ambiguousNode(let name): complain("Node \(name) has several entries in the status section")
        }
        return .noSuchObject
    }
    for path in storePaths(options) {
        if let failure = store(simulation.cib.document, in: path, options) { return failure }
    }
    return code
}

/// Returns where to save the resulting CIB: the input file for `--in-place`, or the `--save-output` file.
private func storePaths(_ options: SimulateOptions) -> [String] {
    if options.storesInPlace, let path = options.source.path { return path == "-" ? [] : [path] }
    return options.saveOutput.map { [$0] } ?? []
}

/// Checks that the resulting CIB can be saved, before any output is produced.
private func prepareStore(_ document: XMLElement, _ options: SimulateOptions) -> ExitCode? {
    for path in storePaths(options) {
        if let failure = store(document, in: path, options) { return failure }
    }
    return nil
}

/// The input file keeps the permissions that its owner has chosen.
private func store(_ document: XMLElement, in path: String, _ options: SimulateOptions) -> ExitCode? {
    guard path == options.source.path else { return write(document, to: path) }
    return report(path) { () throws(SystemCallFailure) in try File.write(Array(document.formatted().utf8), to: path) }
}

private func write(_ document: XMLElement, to path: String) -> ExitCode? {
    write(Array(document.formatted().utf8), to: path)
}

/// Writes a file, and reports the error if that fails.
private func write(_ bytes: [UInt8], to path: String) -> ExitCode? {
    report(path) { () throws(SystemCallFailure) in try createPrivateFile(path).write(bytes) }
}

private func write(_ graph: TransitionGraph, to path: String) -> ExitCode? {
    report(path) { () throws(SystemCallFailure) in
        let file = try createPrivateFile(path)
        try graph.writeDocument { (piece: inout [UInt8]) throws(SystemCallFailure) in try file.write(piece) }
    }
}

private func report(_ path: String, _ writing: () throws(SystemCallFailure) -> Void) -> ExitCode? {
    do throws(SystemCallFailure) {
        try writing()
        return nil
    } catch {
        complain("Could not create '\(path)': \(error.reason)")
        return ExitCode(systemError: error.code)
    }
}

/// One run of `crm_simulate`, step by step.
private struct SimulationRun {
    var cib: SimulatedCIB
    private let options: SimulateOptions
    private let realTime: Int64
    /// Whether the next section needs an empty line before it.
    private var needsSpacer = false

    init(_ document: XMLElement, _ options: SimulateOptions, at time: Int64) {
        cib = SimulatedCIB(document)
        self.options = options
        realTime = time
    }

    mutating func run(_ output: inout ToolOutput) throws(SimulatedCIB.Failure) -> ExitCode {
        var clock = EffectiveClock(cib.document, options, realTime, &output)
        // Without injections, one pass over the CIB provides both the status and the transition.
        let early =
            options.processes && options.injections.isEmpty ? scheduled(clock, reportsStatus: !output.isQuiet) : nil
        let status = early == nil ? readClusterStatus(input(clock)) : early?.status
        if let status, !output.isQuiet {
            let printedRestrictions = output.reportRestrictions(status)
            if printedRestrictions { output.spacer() }
            report(status, "Current cluster status", "cluster_status", &output)
            needsSpacer = true
        }
        if !options.injections.isEmpty {
            space(&output)
            try cib.inject(options.injections, status: status, time: realTime, saying: &output)
            clock = EffectiveClock(cib.document, options, realTime, &output)
        }
        if let path = options.saveInput, let failure = write(cib.document, to: path) { return failure }
        guard options.processes else { return .ok }
        let result = early ?? scheduled(clock, reportsStatus: false)
        reportScores(result, &output)
        if let code = saveArtifacts(result) { return code }
        if !output.isQuiet {
            space(&output)
            output.begin("Transition Summary", XMLElement("actions"))
            for (line, element) in zip(result.summary.lines, result.summary.elements) { output.item(line, element) }
            output.end()
        }
        return options.simulates ? try execute(result, clock, &output) : .ok
    }

    private mutating func execute(
        _ result: SchedulerOutput, _ clock: EffectiveClock, _ output: inout ToolOutput
    ) throws(SimulatedCIB.Failure) -> ExitCode {
        space(&output)
        if !output.isQuiet { output.begin("Executing Cluster Transition", XMLElement("transition")) }
        var transition = SimulatedTransition(
            result.graph, cib: cib, recordedNames: result.recordedNames, failures: options.failingOperations,
            time: realTime)
        let isComplete = try transition.execute(&output)
        cib = transition.cib
        if !isComplete {
            output.problem("Transition failed: terminated")
            output.problem("An invalid transition was produced")
        }
        let code: ExitCode = isComplete ? .ok : .failure
        guard !output.isQuiet else { return code }
        output.end()
        let clock = EffectiveClock(cib.document, options, realTime, &output)
        output.spacer()
        report(
            readClusterStatus(input(clock)), "Revised Cluster Status", "revised_cluster_status", showsPending: false,
            &output)
        return code
    }

    // MARK: - Parts

    private func scheduled(_ clock: EffectiveClock, reportsStatus: Bool) -> SchedulerOutput {
        var input = input(clock)
        input.options.reportsStatus = reportsStatus
        return schedule(input)
    }

    private func input(_ clock: EffectiveClock) -> SchedulerInput {
        var choices = SchedulerOptions(
            collectsScores: options.showsScores, drawsGraph: options.dotFile != nil,
            isSanitized: options.source != .live)
        choices.transitionID = 0
        choices.matchesPacemaker = options.source != .live && !options.showsLockstepPlan
        choices.collectsUtilization = options.showsUtilization
        choices.reportsDetails =
            options.showsAttributes || options.showsFailCounts || !options.injections.operations.isEmpty
        // Upgrade only the scheduler's copy, so that saved CIBs keep the user's original syntax.
        return SchedulerInput(
            cib: CIBDocument.upgradedRoot(of: cib.document), at: CivilClock(local: clock.now), options: choices)
    }

    private func report(
        _ status: ClusterStatus, _ title: String, _ element: String, showsPending: Bool = true,
        _ output: inout ToolOutput
    ) {
        var view = StatusView()
        view.wording = .newest
        view.sections = [.nodes, .resources]
        view.showsInactive = true
        view.showsPending = showsPending
        if options.showsAttributes { view.sections.insert(.attributes) }
        if options.showsFailCounts { view.sections.formUnion([.failCounts, .failures]) }
        output.begin(title, XMLElement(element))
        output.report(status, view, clock: .local)
        output.end()
    }

    private mutating func space(_ output: inout ToolOutput) {
        if needsSpacer { output.spacer() }
        needsSpacer = true
    }

    private mutating func reportScores(_ result: SchedulerOutput, _ output: inout ToolOutput) {
        let (title, element): (String, String)
        switch (options.showsScores, options.showsUtilization) {
        case (true, true):
            (title, element) = ("Allocation Scores and Utilization Information", "allocations_utilizations")
        case (true, false): (title, element) = ("Allocation Scores", "allocations")
        case (false, true): (title, element) = ("Utilization Information", "utilizations")
        case (false, false): return
        }
        space(&output)
        output.begin(title, XMLElement(element))
        for entry in result.scores { output.item(entry.text, entry.element) }
        output.end()
    }

    private func saveArtifacts(_ result: SchedulerOutput) -> ExitCode? {
        if let path = options.graphFile, write(result.graph, to: path) != nil { return .ioError }
        guard let path = options.dotFile else { return nil }
        let picture = result.drawableGraph.dot(allActions: options.showsAllActions)
        return write(Array(picture.utf8), to: path) == nil ? nil : .ioError
    }
}

/// The time at which rules are evaluated: `--set-datetime`, the input's `execution-date`, or the current time.
struct EffectiveClock {
    var now: WallTime

    /// Chooses the time, and reports it unless it is the current time.
    init(
        _ document: XMLElement, _ options: SimulateOptions, _ realTime: Int64, saysOriginal: Bool = true,
        _ output: inout ToolOutput
    ) {
        now = WallTime(seconds: realTime)
        if let text = options.date {
            output.remark("Setting effective cluster time: \(text)")
            if let date = CivilTime(text) {
                now = WallTime(seconds: date.epoch)
            } else {
                complain("\(text) is not a valid ISO 8601 date or time; using the current time instead")
            }
        } else if let saved = document["execution-date"].flatMap({ Int64($0) }), saved != 0 {
            now = WallTime(seconds: saved)
            if saysOriginal {
                output.remark("Using the original execution date of: \(CivilTime(epoch: saved).description)")
            }
        }
    }
}
