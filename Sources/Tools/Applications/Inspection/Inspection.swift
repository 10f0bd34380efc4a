package import APIMessages
internal import Agents
internal import CIBReading
internal import CommandSession
internal import Linux
internal import ResourceHost
internal import ToolSupport
internal import XMLTree

extension NodeFinding.Kind {
    /// Some of the places with an application's local data are not empty. Only the task `inspect` reports this and the following.
    package static let storedData = Self(rawValue: "stored_data")
    /// An application's unit starts the service in the detail, which the cluster does not manage.
    package static let requiresUnit = Self(rawValue: "requires_unit")
    /// The detail is the user that owns an application's files, with its numeric IDs.
    package static let owner = Self(rawValue: "owner")
    /// The detail is a directory of an application's data that has this node's name.
    package static let namedAfterNode = Self(rawValue: "named_after_node")
}

/// A question about an application that got no answer. That is an obstacle, and never means that there is no data.
struct InspectionFailure: Error {
    let command: String
    let cause: String?

    func finding(about id: String) -> NodeFinding {
        let detail = "cannot inspect \(id)\(cause.map { " (\($0))" } ?? ""). To see why, run there: \(command)"
        return NodeFinding(subject: id, kind: .obstacle, detail: printable(detail))
    }
}

/// Examines applications on this node, without touching them: before `crm protect` configures one, and afterwards
/// with each readiness check.
final class Inspection {
    private let session: Session
    private let node: NodeView
    private let catalog: ApplicationCatalog
    private let labels: ProcessLabels
    private lazy var processes = ProcessSnapshot(labels: labels)
    private lazy var foundData = FoundData(session)
    private lazy var storage = Storage(node, catalog)

    init(_ session: Session, _ node: NodeView) {
        (self.session, self.node, catalog) = (session, node, ApplicationCatalog(node.reader))
        labels = ProcessLabels(node: node.name, root: session.root)
    }

    /// Returns all that there is to say about applications and addresses that are about to be configured or changed.
    func findings(aboutProposed ids: [String]) throws(CommandFailure) -> [NodeFinding] {
        let (readiness, addresses) = (ReadinessCheck(session, node), AddressInspection(session, node))
        var (all, budget) = ([NodeFinding](), Int.max)
        for primitive in ids.compactMap(catalog.primitive) {
            var found: [NodeFinding]
            if let application = catalog.application(primitive.id) {
                found = findings(aboutProposed: application)
                if found.contains(where: { $0.kind == .running }), let check = node.reader.healthCheck(of: primitive),
                    let problem = try HealthCheck.Target(check.target)?.problem(timeout: check.timeout)
                {
                    found.append(NodeFinding(subject: primitive.id, kind: .unhealthy, detail: printable(problem)))
                }
                found += readiness.findings(about: primitive, advises: true, budget: &budget)
            } else {
                found =
                    addresses.finding(about: primitive).map { [$0] }
                    ?? readiness.findings(about: primitive, budget: &budget)
            }
            all += found
        }
        return all
    }

    /// Returns what `crm protect` would object to now in some applications, and remembers the data that it names.
    func problems(of primitives: [ConfiguredPrimitive], budget: inout Int) -> [NodeFinding] {
        defer { foundData.save { catalog.primitive($0) != nil } }
        let applications = primitives.compactMap { catalog.application($0.id) }.prefix(budget)
        budget -= applications.count
        return applications.flatMap(problems)
    }

    private func problems(of application: Application) -> [NodeFinding] {
        let (id, isActive) = (application.id, node.active.contains(application.id))
        let isOpen = [.undecided, .shared].contains(application.dataPolicy)
        var search = DataSearch(earlier: foundData[id], configuration: application.files)
        // Podman would create its storage, which may belong on a file system that is not mounted here.
        var found: [NodeFinding] = []
        let hasStorage = catalog.companions(of: id).flatMap(catalog.primitives).contains {
            node.mountPoint(of: $0) != nil
        }
        if isActive || application.workload.unit != nil || !hasStorage {
            do {
                // Storage that the cluster does not mount may be missing on any node.
                let addsData = isActive ? isOpen || storage.hasManagedMounts : application.dataPolicy == .shared
                found = try examine(application, &search, addsData: addsData)
                // A start may have begun since the CIB was read.
                if !isActive, let name = application.workload.containerName,
                    try ContainerInspection(name)?.isRunning == true,
                    (try? NodeView(session))?.active.contains(id) == false
                {
                    let detail =
                        "the container is running outside the cluster's control. To stop it, run there: podman stop \(name)"
                    found.append(NodeFinding(subject: id, kind: .obstacle, detail: detail))
                }
            } catch { found = [error.finding(about: id)] }
        }
        // Whatever was decided about local data, the rest must stay tied to its file system.
        found += search.places.flatMap { storage.findings(about: $0, of: application) }.filter {
            isOpen || $0.kind == .obstacle
        }
        foundData[id] = found.filter { $0.kind == .localData }.map(\.detail)
        var edits = catalog.lateAddresses(of: application).map {
            "it starts before its address \($0), so it cannot bind to it"
        }
        if application.dataPolicy == .local, application.home == nil {
            edits.append("no constraint keeps it on the node that has its data")
        }
        return found.filter { ![.followingData, .requiresUnit].contains($0.kind) }
            + edits.map {
                NodeFinding(subject: id, kind: .obstacle, detail: "\($0). To correct that, run: crm protect \(id)")
            }
    }

    private func findings(aboutProposed application: Application) -> [NodeFinding] {
        var search = DataSearch(earlier: foundData[application.id], configuration: application.files)
        var found: [NodeFinding]
        do { found = try examine(application, &search, addsData: true) + state(of: application) } catch {
            return [error.finding(about: application.id)]
        }
        for place in search.places {
            let verdict = storage.findings(about: place, of: application)
            let isFilled = verdict.contains { $0.kind == .localData } && search.hasFiles(in: place)
            found += verdict + (isFilled ? [NodeFinding(subject: application.id, kind: .storedData, detail: "")] : [])
            if verdict.contains(where: { $0.kind == .followingData }),
                let path = search.directory(namedAfter: node.name, in: place)
            {
                found.append(NodeFinding(subject: application.id, kind: .namedAfterNode, detail: printable(path)))
            }
        }
        if let account = owner(of: application).flatMap({ Account(name: $0) }) {
            let detail = "\(account.name) is \(account.number):\(account.primaryGroup)"
            found.append(NodeFinding(subject: application.id, kind: .owner, detail: printable(detail)))
        }
        return found
    }

    /// Returns `nil` if that is unknown, or if systemd gives the files to the user at each start.
    private func owner(of application: Application) -> String? {
        if case .command(_, let user, _) = application.workload { return user }
        guard isUnderSystemd, let unit = application.workload.unit, let values = node.units[unit],
            values["StateDirectory"] == nil
        else { return nil }
        // A service that drops its rights by itself usually has an account of its own name.
        return values["User"] ?? String(unit.prefix { $0 != "." && $0 != "@" })
    }

    /// Returns the obstacles and dependencies of an application.
    private func examine(_ application: Application, _ search: inout DataSearch, addsData: Bool)
        throws(InspectionFailure) -> [NodeFinding]
    {
        var (found, obstacles) = ([NodeFinding](), [String]())
        for path in application.dataPaths where addsData { search.add(declared: path) }
        switch application.workload {
        case .unit(let name):
            // The readiness check reports that.
            guard isUnderSystemd else { break }
            let unit = try UnitInspection(name, node.units)
            obstacles = unit.obstacle(hasCheck: application.check != nil).map { [$0] } ?? []
            let required = try unit.requirements(node.units) { catalog.resource(ofUnit: $0) != nil }
            found = dependencies(of: application, requiring: required.managed, startedBy: unit.starters)
            let hasDatabase = catalog.primitives.contains { AgentReference(of: $0.element) == .postgreSQL }
            let others = required.others.filter { !hasDatabase || !$0.name.hasPrefix("postgresql") }
            found += others.filter(\.keepsRunning).map {
                NodeFinding(subject: application.id, kind: .requiresUnit, detail: $0.name)
            }
            guard addsData else { break }
            if unit.isFileServer, application.dataPaths.isEmpty {
                search.add(
                    DataSearch.Place(name: "the directories that it serves (name them with --data-path)", path: nil))
            }
            for each in [unit] + others {
                each.addDirectories(to: &search)
                search.add(processes: processes.processes.values.filter { $0.otherUnit == each.name }.map(\.status))
            }
        case .command(let line, let user, let directory):
            guard addsData else { break }
            search.add(
                workplaces: DataSearch.paths(in: line) + [directory].compactMap(\.self),
                ownedBy: node.active.contains(application.id) ? nil : user)
            search.add(processes: ProcessLedger(labels: labels).census(of: application.id, in: processes).launched)
        case .container(let name):
            guard let container = try ContainerInspection(name) else { break }
            obstacles = container.obstacle.map { [$0] } ?? []
            if addsData { try container.addData(to: &search) }
        case .image(let image, let name, let options):
            let inspection = try ImageInspection(image, container: name, options: options ?? "")
            obstacles = try inspection.obstacles(policy: application.dataPolicy)
            for mount in inspection.mounts where addsData { try mount.add(to: &search) }
        }
        if search.isExhausted, application.dataPaths.isEmpty {
            search.add(
                DataSearch.Place(
                    name: "directories that are too large to search (name its data with --data-path)", path: nil))
        }
        let covered = search.covered.first {
            storage.findings(about: .init(name: $0, path: $0), of: application).contains { $0.kind == .followingData }
        }
        if let covered {
            obstacles.append(
                "\(application.id) opened \(covered) before its file system was mounted, so it is writing to the disk below. "
                    + "Stop \(application.id), unmount the file system, move the data aside, mount it again, and move the data in"
            )
        }
        return found + obstacles.map { NodeFinding(subject: application.id, kind: .obstacle, detail: printable($0)) }
    }

    /// Reports the units that systemd would start on another node than the cluster does.
    private func dependencies(of application: Application, requiring units: [String], startedBy starters: [String])
        -> [NodeFinding]
    {
        func need(_ id: String, _ other: String) -> NodeFinding? {
            let isTied =
                catalog.companions(of: id).contains(catalog.outermost(other))
                || catalog.companions(of: other).contains(catalog.outermost(id))
                    && catalog.primitive(id)?.isCloned == false
            return isTied ? nil : NodeFinding(subject: id, kind: .requiresResource, detail: other)
        }
        return units.compactMap(catalog.resource).compactMap { need(application.id, $0) }
            + starters.compactMap { starter in
                if let id = catalog.resource(ofUnit: starter) { return need(id, application.id) }
                guard UnitInspection.mayRun(starter) else { return nil }
                let remedy = starter.hasSuffix(".service") ? "Protect \(starter) first" : "Remove that dependency"
                let alternative =
                    ". Or stop it, with all units that are part of it, by running there: systemctl disable --now \(starter)"
                return NodeFinding(
                    subject: application.id, kind: .obstacle,
                    detail:
                        "\(starter) starts \(application.workload.identity.value) by itself, so it could run on two nodes. "
                        + remedy + (starter.hasSuffix(".target") ? "" : alternative)
                )
            }
    }

    private static func isProcess(_ process: Int32, running line: String) -> Bool {
        let (actual, wanted) = (commandLine(of: process), String(line.trimmingPrefix("exec ")))
        // The command line of a script begins with its interpreter.
        return actual == wanted
            || actual.hasSuffix(" " + wanted) && isInterpreter(actual.prefix { $0 != " " })
                && !actual.contains(" --command ")
    }

    /// Returns whether an application is running, and what else matters only for taking it over.
    private func state(of application: Application) throws(InspectionFailure) -> [NodeFinding] {
        var facts: [NodeFinding.Kind: String] = node.active.contains(application.id) ? [.running: ""] : [:]
        let isNew = !node.committed.primitives().contains { $0.id == application.id }
        switch application.workload {
        case .unit(let unit):
            guard let condition = session.agents.unit(of: application.workload.agent)?.condition else {
                if isUnderSystemd, properties("LoadState", ofUnit: unit)?["LoadState"] ?? "loaded" == "loaded" {
                    throw InspectionFailure(command: "systemctl status \(unit)", cause: nil)
                }
                break
            }
            if condition.isActive { facts[.running] = "" }
            if condition.problem == .enabled { facts[.unitEnabled] = unit }
            if condition.problem == .generatedForBoot {
                facts[.obstacle] =
                    "\(unit) is generated from a file that also starts it at boot. Remove the [Install] section "
                    + "of that file, or, for an init script, disable the unit. To find it, run there: systemctl cat \(unit)"
            }
        case .container(let name): if try ContainerInspection(name)?.isRunning == true { facts[.running] = "" }
        case .image(_, let name, _):
            guard let container = try ContainerInspection(name) else { break }
            if container.isRunning { facts[.running] = "" }
            guard !container.isReplaceable || isNew && container.isRunning else { break }
            facts[.obstacle] =
                "a container named \(name) exists already. To protect it, use --container instead of --image"
        case .command(let line, _, _):
            guard isNew, let process = processes.processes.keys.first(where: { Self.isProcess($0, running: line) })
            else {
                break
            }
            facts[.obstacle] =
                "the command is already running, and only a unit or a container can be adopted. To stop it, run there: kill \(process)"
        }
        return facts.map { NodeFinding(subject: application.id, kind: $0.key, detail: $0.value) }
    }
}

func commandLine(of process: Int32) -> String {
    procStrings("/proc/\(process)/cmdline").map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
}
