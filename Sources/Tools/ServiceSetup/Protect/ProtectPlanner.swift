internal import APIMessages
internal import Applications
internal import CIB
internal import CIBReading
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Completes a request with what the nodes find, and refuses it unless it is safe. It changes nothing.
struct ProtectPlanner {
    let existing: Application?
    private(set) var application: Application
    /// The other applications whose units depend on this one's.
    private var dependents: [String] = []
    private let session: Session
    private let activity: NodeStatus
    private var id: String { application.id }

    init(_ request: ProtectRequest, _ activity: NodeStatus, _ session: Session) {
        (existing, application, self.activity, self.session) = (request.existing, request.wanted, activity, session)
        if application.dataPolicy != .local { application.home = nil }
    }

    /// Makes the planned change in a draft.
    func write(to draft: inout ConfigurationDraft) throws(CommandFailure) {
        try draft.write(application)
        for var other in dependents.compactMap(draft.catalog.application) {
            other.add(need: id, in: draft.catalog)
            try draft.write(other)
        }
    }

    private func proposal() throws -> ConfigurationDraft {
        var draft = try session.editor.draft()
        try write(to: &draft)
        // The survey gives better advice about a missing unit or agent than the check before a commit.
        let known = Set(draft.base.verify().map(\.message))
        if let problem = try CIBDocument(draft.edited).verify().first(where: {
            $0.severity == .error && !known.contains($0.message)
        }) {
            throw CommandFailure(.configuration, problem.message, advice: "Nothing was changed.")
        }
        return draft
    }

    // MARK: - Checking

    /// Examines all nodes, adds the dependencies that the units declare, and asks what happens to local data.
    ///
    /// - Parameters:
    ///   - awaitsFiles: Whether files are yet to be copied from this node.
    ///   - outcome: What a refusal says about the changes so far.
    mutating func survey(awaitsFiles: Bool, outcome: String = "Nothing was changed.") throws -> NodeSurvey {
        func examine() throws -> NodeSurvey {
            try NodeSurvey(application, replacing: existing, in: try proposal(), on: activity.members, session)
        }
        func refuse(_ problems: [String]) throws {
            if !problems.isEmpty { throw CommandFailure(.failure, problems.joined(separator: "\n"), advice: outcome) }
        }
        var survey = try examine()
        if !survey.missingDependencies.isEmpty {
            try addDependencies(survey)
            survey = try examine()
        }
        let source = awaitsFiles ? activity.node : nil
        try refuse(survey.problems(copyingFrom: source, isForced: session.options.forces))
        let holders = survey.inspection.nodes(.storedData, id)
        let known = try survey.place ?? lastNode() ?? (holders.count == 1 ? holders.first : nil)
        let home = known ?? activity.node
        while let places = survey.data(.localData), [.undecided, .shared].contains(application.dataPolicy) {
            application.dataPolicy = try DataDecision(application: application, places: places, home: home).ask(
                on: session.console)
            guard application.dataPolicy == .shared else { continue }
            survey = try examine()
            try refuse(survey.problems(copyingFrom: source, isForced: session.options.forces))
        }
        if application.dataPolicy == .local {
            if application.isOnAllNodes { throw CommandFailure.usage("protect: --data local rules out --all-nodes") }
            // A command or image cannot be started by hand first, so there the choice is made by typing this on the right node.
            let isDoubtful =
                !holders.contains(home)
                || known == nil && ["unit", "container"].contains(application.workload.identity.kind)
            if application.home == nil, !holders.isEmpty, isDoubtful {
                try refuse([
                    "\(id) has data on \(list(holders, last: "and")), but is not running there. "
                        + "First \(survey.running.isEmpty ? "start it on" : "move it to") the node whose data it should keep"
                        + (survey.running.isEmpty ? "" : ", or move the data on the other nodes aside")
                ])
            }
            application.home = application.home ?? home
        }
        try refuse(try placementProblems(survey))
        return survey
    }

    private mutating func addDependencies(_ survey: NodeSurvey) throws {
        let catalog = try proposal().catalog
        for (other, need) in survey.missingDependencies where other == id {
            application.add(need: need, in: catalog)
            session.console.note("\(id) needs \(need), because its unit depends on it")
        }
        // Of two units that require each other, one must start first.
        for (other, _) in survey.missingDependencies where other != id && !application.needs.contains(other) {
            guard catalog.applications.contains(where: { $0.id == other }) else {
                throw CommandFailure(
                    .failure,
                    "the unit of the resource \(other) starts \(id) by itself, so \(id) could run on two nodes",
                    advice: "To let the cluster keep them together, first run: \(session.programName) protect \(other)")
            }
            dependents.append(other)
        }
    }

    private func lastNode() throws -> String? { try session.editor.draft().catalog.lastNode(of: id) }

    /// Returns why the change would stop the application, or would move something that is running.
    private func placementProblems(_ survey: NodeSurvey) throws -> [String] {
        let (status, catalog, program) = (try session.cluster.status(), try proposal().catalog, session.programName)
        var nodes = survey.running.isEmpty ? [application.home].compactMap(\.self) : survey.running
        var whereabouts = "\(id) \(survey.running.isEmpty ? "stays" : "is running") on"
        var problems = status.nodes.filter { existing == nil && $0.isStandby && nodes.contains($0.name) }.map {
            "\(whereabouts) \($0.name), which is in standby, so the cluster would stop it there. First run: \(program) node online \($0.name)"
        }
        let known = existing.map { Dependency.all(of: $0, in: catalog) } ?? []
        let partners = Dependency.all(of: application, in: catalog).filter { $0.kind != .remote && !known.contains($0) }
        for partner in partners + dependents.map({ Dependency(id: $0, kind: .companion) }) {
            let places = status.places(of: partner.id).filter { $0.isPromoted || partner.kind != .primary }.map(\.node)
            if places.isEmpty {
                if dependents.contains(partner.id) { continue }
                problems.append(
                    "\(id) needs \(partner.id), which is not running. First run: \(program) resource start \(partner.id)"
                )
            } else if nodes.isEmpty, partner.isPlaced, !application.isOnAllNodes {
                (nodes, whereabouts) = (places, "\(partner.id) is on")
            } else if !(application.isOnAllNodes && dependents.contains(partner.id)),
                let node = nodes.first(where: { !places.contains($0) })
            {
                problems.append(
                    "\(whereabouts) \(node), but \(partner.id) is on \(list(places.uniqued, last: "and")). "
                        + "They must be on the same node, so first move one of them")
            }
        }
        return problems
    }

    // MARK: - The plan

    /// Makes the first step of the change in a draft. A group restarts a member whenever an earlier one starts, so the new
    /// addresses of a running application come after it until they have started. Returns their IDs.
    func writeFirstStep(to draft: inout ConfigurationDraft, _ survey: NodeSurvey) throws(CommandFailure) -> [String] {
        try write(to: &draft)
        guard !survey.running.isEmpty, !application.isOnAllNodes else { return [] }
        let late = survey.addresses.filter {
            ConfigurationDraft(draft.base).resource($0) == nil && survey.inspection.nodes(.running, $0).isEmpty
        }
        for address in late { try draft.move(address, to: nil) }
        return late
    }

    /// Lets a new application start where data that was not found is most likely to be, which is usually this node.
    func preferFirstNode(in draft: inout ConfigurationDraft, _ survey: NodeSurvey) throws(CommandFailure) {
        guard existing == nil, survey.place == nil, !application.isOnAllNodes,
            Dependency.all(of: application, in: draft.catalog).allSatisfy({ !$0.isPlaced })
        else { return }
        let holders = survey.inspection.nodes(.storedData, id)
        let node = holders.count == 1 ? holders[0] : activity.node
        let values = ConfigurationReader(draft.configuration).values(
            of: try draft.requireNode(node), in: "instance_attributes")
        let all = Set(LastRan.applications(in: values[LastRan.attribute])).union([id])
        try draft.setValue(
            LastRan.attribute, all.sorted().joined(separator: " "), in: "instance_attributes", ofNode: node)
    }

    /// Returns `nil` if there is nothing to do.
    func plan(_ survey: NodeSurvey) throws -> SetupPlan? {
        let (draft, running, enabled) = (try proposal(), survey.running, survey.inspection.nodes(.unitEnabled, id))
        guard draft.isChanged || !enabled.isEmpty else { return nil }
        var steps: [String] = []
        if existing == nil {
            if !running.isEmpty { steps.append("Adopt \(id) on \(list(running, last: "and")) without restarting it.") }
            if running.isEmpty || application.isOnAllNodes && running.count < activity.members.count {
                steps.append(
                    "Start \(id) on \(application.isOnAllNodes ? "all nodes" : application.home ?? survey.place ?? "one node")."
                )
            }
        } else {
            var first = try session.editor.draft()
            _ = try writeFirstStep(to: &first, survey)
            let effects = try session.impact.consequences(of: try CIBDocument(first.edited), insteadOf: first.base)
                .phrases
            steps.append(
                effects.isEmpty
                    ? "Update \(id) without restarting it." : "Update \(id), which \(list(effects, last: "and")).")
        }
        let known = existing.map { Dependency.all(of: $0, in: draft.catalog) } ?? []
        steps += Dependency.all(of: application, in: draft.catalog).filter { !known.contains($0) }.map { need in
            switch need.kind {
            case .companion where application.home != nil:
                "Start \(id) after \(need.id), which returns to \(application.home ?? "") whenever it can."
            case .companion: "Start \(id) after \(need.id), and move them together."
            case .clone: "Start \(id) only where \(need.id) is running."
            case .primary: "Let \(id) follow the primary of \(need.id), which never moves because of \(id)."
            case .addressOfPrimary: "Let \(id) follow \(need.id), which never moves because of \(id)."
            case .remote: "Start \(id) after \(need.id), on any node."
            }
        }
        if case let units = survey.inspection.details(.requiresUnit, id).map(\.detail).uniqued, !units.isEmpty,
            existing == nil, !application.isOnAllNodes, application.home == nil
        {
            session.console.warning(
                "\(id) starts \(list(units, last: "and")), which the cluster does not stop when \(id) moves. "
                    + "If that must not run on two nodes, protect it too")
        }
        for volume in existing?.workload.volumes ?? [] where !application.workload.volumes.contains(volume) {
            session.console.warning(
                "\(id) will no longer use the data in \(volume), which is neither copied nor deleted")
        }
        if existing?.home == nil, let home = application.home, running.isEmpty,
            case let others = survey.inspection.nodes(.storedData, id).filter({ $0 != home }), !others.isEmpty
        {
            session.console.warning("\(id) will not use the data that it has on \(list(others, last: "and"))")
        }
        steps += dependents.map { "Start \($0) after \(id) on the same node, because its unit depends on it." }
        if let unit = application.workload.unit, !enabled.isEmpty {
            steps.append("Disable \(unit) at boot on \(list(enabled, last: "and")).")
        }
        if existing?.dataPolicy != application.dataPolicy { steps += dataSteps(survey) }
        return SetupPlan(checked: activity.members, steps: steps, draft: draft)
    }

    private func dataSteps(_ survey: NodeSurvey) -> [String] {
        let local = survey.data(.localData).map { " in \($0)" } ?? ""
        var steps = survey.data(.followingData).map { ["Use the data in \($0) on any node."] } ?? []
        if let places = survey.data(.namedAfterNode) {
            session.console.warnOnce(
                "\(id) may start empty on another node, because it seems to name its data after the host: \(places). "
                    + "If so, give it a fixed name in its own configuration")
        }
        if let home = application.home {
            steps.append("Keep \(id) on \(home) with its data\(local). It will not fail over.")
        }
        if application.dataPolicy == .disposable {
            steps.append("Treat its data\(local) as disposable. Each node has its own.")
        }
        return steps.isEmpty
            ? ["Copy no data to other nodes. None was found; if it has any, name that with --data-path."] : steps
    }
}
