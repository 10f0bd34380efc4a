internal import APIMessages
internal import Agents
internal import Applications
internal import Basics
internal import CIBReading
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport

/// Puts an application under the cluster's control, or changes one that is.
struct ProtectProcedure: SetupProcedure {
    private let session: Session
    private let activity: NodeStatus
    private var planner: ProtectPlanner
    private let survey: NodeSurvey
    /// The files that must be copied first.
    private let copies: FileSync?
    private var id: String { planner.application.id }

    /// Checks the cluster and all nodes, without changing anything.
    init(_ arguments: Arguments, _ session: Session) throws {
        let request = try ProtectRequest(arguments, try session.editor.draft().catalog, session)
        let activity = try requireWorkingCluster(for: "protecting an application", session)
        (self.session, self.activity, planner) = (session, activity, ProtectPlanner(request, activity, session))
        let others = activity.members.filter { $0 != activity.node }
        let sync =
            arguments.has("copy-files")
            ? try FileSync(request.wanted.files, from: activity.node, to: others, session) : nil
        copies = sync?.hasCopies == true ? sync : nil
        survey = try planner.survey(awaitsFiles: copies != nil)
    }

    func plan() throws -> SetupPlan {
        if let copies {
            try copies.showDifferences()
            session.console.note("the other nodes can be checked fully only after these files have been copied")
        }
        return try planner.plan(survey)
            ?? SetupPlan(checked: activity.members, steps: [], draft: try session.editor.draft())
    }

    func run() throws -> String {
        var (planner, survey) = (planner, survey)
        let outcome = copies == nil ? "Nothing was changed." : "Only the files were copied."
        if let copies {
            try copies.showDifferences()
            try confirm(session, "These files will be copied from \(activity.node).")
            try copies.copy()
            survey = try planner.survey(awaitsFiles: false, outcome: outcome)
        }
        guard let plan = try planner.plan(survey) else {
            _ = readinessFindings(of: activity.members, session)
            return announce("\(id) is already protected like this. Its configuration was not changed.")
        }
        try plan.show(on: session.console)
        try confirm(session, "")
        if session.console.isTerminal {
            // Anything may have happened while a question was waiting for its answer.
            let planned = survey
            session.editor.invalidateCachedCIB()
            survey = try planner.survey(awaitsFiles: false, outcome: outcome)
            guard (survey.running, survey.place) == (planned.running, planned.place) else {
                throw CommandFailure(
                    .outdated, "\(id) has started, stopped or moved since it was checked",
                    advice: "\(outcome) Run the command again.")
            }
        }
        let (earlier, options) = (try session.cluster.status(), session.options)
        (session.options.waits, session.options.waitLimit) = (false, max(options.waitLimit, 600))
        defer { session.options = options }
        try apply(planner, survey)
        // A service without a health check may die just after a start that looked successful.
        session.facilities.pause(.seconds(1))
        try awaitResult()
        return try reportResult(since: earlier)
    }

    private func apply(_ planner: ProtectPlanner, _ survey: NodeSurvey) throws {
        var late: [String] = []
        session.editor.invalidateCachedCIB()
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            late = try planner.writeFirstStep(to: &draft, survey)
            try planner.preferFirstNode(in: &draft, survey)
        }
        for (node, unit) in survey.inspection.details(.unitEnabled, id) {
            disable(unit, on: node, alsoStop: false, session)
        }
        try awaitResult()
        // If this step is missed, the status says so, and the same command makes up for it.
        let status = try session.cluster.status()
        guard !late.isEmpty, late.allSatisfy({ !status.places(of: $0).isEmpty }) || status.places(of: id).isEmpty else {
            return
        }
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            for address in late { try draft.move(address, to: (isAfter: false, member: id)) }
        }
    }

    private func awaitResult() throws(CommandFailure) {
        try session.wait.untilIdle(
            advice: "The configuration was changed. To check progress, run: \(session.programName) status")
        session.editor.invalidateCachedCIB()
    }

    private func announce(_ sentence: String) -> String {
        session.console.printLines(sentence)
        return sentence
    }

    private func reportResult(since earlier: ClusterStatus) throws -> String {
        let (status, catalog, program) = (
            try session.cluster.status(), try session.editor.draft().catalog, session.programName
        )
        let application = catalog.application(id) ?? planner.application
        if catalog.primitive(id)?.isDisabled == true {
            return announce(
                "\(id) is protected, but stays stopped until you run: \(program) resource start \(catalog.outermost(id))"
            )
        }
        let ids = application.addresses.compactMap(\.id) + [id]
        var own = status
        own.failures.removeAll { !ids.contains(baseName($0.name.resource)) }
        func nodes(_ id: String) -> String? {
            let places = status.resources(named: id).flatMap(\.instances).filter { !$0.hasFailed }.flatMap(\.places)
            return places.isEmpty ? nil : list(places.map(\.node).uniqued.sorted(), last: "and")
        }
        guard own.failures.allSatisfy(earlier.failures.contains), ids.allSatisfy({ nodes($0) != nil }),
            let place = nodes(id)
        else {
            let reasons = StatusWarnings(session).failureLines(own, try session.connection().activity())
            let state = nodes(id).map { "is running on \($0), but has had failures" } ?? "did not start"
            let advice = [
                reasons.isEmpty
                    ? "To find out why, run: \(program) explain \(id)"
                    : "To see more of its output, run: \(program) resource log \(id)",
                "Its resources stay in the configuration. To correct them, run \"\(program) protect \(id)\" with other options.",
                "To remove them, run: \(program) unprotect \(id)",
            ]
            session.console.error("\(id) \(state)")
            for line in reasons + advice { session.console.hint(line.replacing("\n", with: "\n   ")) }
            throw ProgramExit(status: ExitCode.failure.rawValue)
        }
        let holder = application.addresses.first?.id.flatMap(nodes)
        let whereabouts =
            holder.map {
                ", with \(list(application.addresses.map(\.ip), last: "and"))" + ($0 == place ? "" : " on \($0)")
            } ?? ""
        let result = announce("\(id) is protected. It is running on \(place)\(whereabouts).")
        if let consequence = application.dataConsequence { session.console.printLines(consequence) }
        // An application that was not running before shows only now what it writes.
        var present = activity
        present.findings = readinessFindings(of: activity.members, session).mapValues { $0.filter { $0.subject == id } }
        for risk in applicationRisks(present, programName: program) { session.console.warning(risk) }
        session.console.printLines("To see what a failure would do, run: \(program) check survive")
        return result
    }
}
