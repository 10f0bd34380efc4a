internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
internal import ToolSupport
package import XMLTree

/// An error or a warning about a configuration file.
package struct FileProblem: Hashable {
    package var isError: Bool
    /// The line where the statement begins, from 1, or 0 if the problem concerns no single statement.
    package var line: Int
    package var message: String
    package var advice: String?
}

extension FileProblem {
    init(_ failure: CommandFailure, line: Int, isError: Bool = true) {
        self.init(isError: isError, line: line, message: failure.message, advice: failure.advice)
    }

    init(_ failure: TextFailure) {
        self.init(isError: true, line: failure.line, message: failure.reason, advice: failure.advice)
    }

    static func error(_ message: String, line: Int, advice: String? = nil) -> FileProblem {
        FileProblem(isError: true, line: line, message: message, advice: advice)
    }

    fileprivate static func tooManyFaults(_ limit: Int, line: Int) -> FileProblem {
        .error(
            "the check has ended at its limit of \(limit) faulty statements", line: line,
            advice: "Correct them, and check the file again.")
    }

    static func warning(_ message: String, line: Int, advice: String? = nil) -> FileProblem {
        FileProblem(isError: false, line: line, message: message, advice: advice)
    }
}

extension [FileProblem] {
    /// Each problem once, in the order of the lines.
    var inFileOrder: [FileProblem] {
        uniqued.enumerated().sorted { ($0.element.line, $0.offset) < ($1.element.line, $1.offset) }.map(\.element)
    }
}

/// A file that describes a cluster's whole configuration, and all that is wrong with it.
///
/// The file must be complete in itself: it cannot refer to a resource that exists only in the cluster.
package struct ConfigurationFile {
    /// The comment that ends an exported file, and proves that it is whole.
    static let end = "# End of the configuration"

    /// The file's objects, in place of those of the cluster. Each element has the line number of its statement.
    private(set) var draft: ConfigurationDraft
    private(set) var problems: [FileProblem] = []
    private(set) var heading: ExportHeading?
    /// The line that defines each object.
    private var lines: [String: Int] = [:]
    /// The names and IDs of the cluster's nodes.
    private lazy var knownNodes = Set(
        (draft.allNodeNames + (draft.configuration.child("nodes")?.children.compactMap(\.id) ?? [])).map {
            NodeName($0)
        })

    var hasErrors: Bool { problems.contains(where: \.isError) }

    /// - Parameter cluster: The CIB that provides the nodes, the schema and the IDs of inner elements, if there is one.
    init(_ text: String, for cluster: CIBDocument?, _ session: Session) {
        draft = ConfigurationDraft(cluster ?? CIBDocument())
        draft.erase()
        draft.configuration.editAll { $0.line = 0 }
        let file = StatementFile(text) { statement throws(CommandFailure) in
            // A build server has no agents.
            if cluster == nil, !session.agents.catalog.agents.contains(where: { $0.provider == "heartbeat" }) {
                return statement.assumeHeartbeatAgent()
            }
            try AgentChecks(session).resolveAgent(&statement)
        }
        problems = file.failures.prefix(SyntaxLimits.errors).map { FileProblem($0.failure, line: $0.line) }
        heading = file.heading
        var faults = file.failures.count
        guard faults < SyntaxLimits.errors else {
            problems.append(.tooManyFaults(SyntaxLimits.errors, line: file.failures[SyntaxLimits.errors - 1].line))
            return
        }
        // A text that is past a limit, or of a newer format, has no words.
        if file.failures.contains(where: \.words.isEmpty) { return }
        checkCompleteness(of: text, isEmpty: file.statements.isEmpty && file.failures.isEmpty)
        let statements = file.statements.filter { accepts($0, inCluster: cluster != nil) }
        for id in file.failures.compactMap({ $0.words.dropFirst().first }) where lines[id] == nil { addStandIn(id) }
        // Existing resources get their old inner IDs first, so that no new resource generates one of those.
        let existing = Set(ConfigurationDraft(draft.base).resourceIDs)
        let isOld = { (loaded: LoadedStatement) in existing.contains(loaded.statement.element.id ?? "") }
        var index = ObjectIndex(draft, expecting: statements)
        for loaded in LoadedStatement.inOrder(statements.filter(isOld) + statements.filter { !isOld($0) }) {
            if !add(loaded, inCluster: cluster != nil, &index) { faults += 1 }
            guard faults < SyntaxLimits.errors else {
                problems.append(.tooManyFaults(faults, line: loaded.line))
                return
            }
        }
        draft.closeGaps()
        verify(hasWatchdog: cluster.map { ConfigurationDraft($0).clusterOption("have-watchdog") == "true" } ?? true)
    }

    /// Returns the problems of a file, as far as they can be found without a cluster. It may also be a CIB in XML.
    package static func problems(in bytes: [UInt8], _ session: Session) -> [FileProblem] {
        do throws(TextFailure) {
            switch try TextOrXML(bytes) {
            case .xml: return problems(inXML: bytes)
            case .text(let text): return problems(inStatements: text, session)
            }
        } catch { return [FileProblem(error)] }
    }

    private static func problems(inStatements text: String, _ session: Session) -> [FileProblem] {
        let file = ConfigurationFile(text, for: nil, session)
        let ignored = OperationalState.removed(from: file.draft.configuration).settings.filter { !$0.isInitialValue }
        return (file.problems + file.agentProblems(of: file.draft, isNode: false, session) + ignored.map(\.warning))
            .inFileOrder
    }

    private static func problems(inXML bytes: [UInt8]) -> [FileProblem] {
        do throws(CIBFailure) {
            return try CIBDocument(parsing: bytes).verifyAsFile().map {
                FileProblem(isError: $0.severity == .error, line: $0.line, message: $0.message)
            }.inFileOrder
        } catch {
            return [.error(error.message, line: error.line)]
        }
    }

    /// Returns what the installed agents say about the resources that `draft` adds or changes. With `--force`, these
    /// problems are only warnings.
    func agentProblems(of draft: ConfigurationDraft, isNode: Bool, _ session: Session) -> [FileProblem] {
        var found: [FileProblem] = []
        let (old, installed) = (ResourceTable(draft.base.configuration), isNode ? [] : session.agents.catalog.agents)
        draft.configuration.child("resources")?.forEachDescendant { element in
            guard let id = element.id, let agent = AgentReference(of: element),
                old[id].flatMap(AgentReference.init(of:)) != agent,
                isNode || installed.contains(where: { $0.standard == agent.standard && $0.provider == agent.provider })
            else { return }
            do throws(CommandFailure) { try AgentChecks(session).requireAgent(of: element) } catch {
                found.append(FileProblem(error, line: lines[id] ?? 0))
            }
        }
        var checked = draft
        checked.configuration.withChild("resources") { $0.removeStandIns() }
        return found
            + AgentChecks(session).problems(of: checked, isNode: isNode).map { id, message in
                FileProblem(isError: !session.options.forces, line: lines[id] ?? 0, message: message)
            }
    }

    /// A file that has lost its end would otherwise delete everything that was defined there.
    private mutating func checkCompleteness(of text: String, isEmpty: Bool) {
        let rows = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline).map { trimmed(String($0)) }
        let last = (rows.lastIndex { !$0.isEmpty } ?? 0) + 1
        if isEmpty {
            problems.append(.error("the file contains no statements", line: last))
        } else if heading != nil, !rows.contains(Self.end) {
            problems.append(
                .error(
                    "the file seems to be truncated, because the line \"\(Self.end)\" is missing", line: last,
                    advice: "If the file is complete, add that line."))
        } else if rows[last - 1].hasSuffix("\\") {
            problems.append(.error("the file ends in the middle of a statement", line: last))
        }
    }

    /// Records where a statement defines its object, and returns whether it is to be added.
    private mutating func accepts(_ loaded: LoadedStatement, inCluster: Bool) -> Bool {
        let element = loaded.statement.element
        switch loaded.statement.kind {
        case .options, .operation: return true
        case .object, .fencingTopology: break
        }
        let name = element.name == "node" ? "node \(element.nodeName)" : element.objectName ?? "fencing_topology"
        if let first = lines[name] {
            problems.append(.error("\(excerpt(name)) is already defined on line \(first)", line: loaded.line))
            return false
        }
        lines[name] = loaded.line
        // The scheduler would fence a node that is in the CIB but has never joined.
        guard inCluster, element.isClusterNode, !knownNodes.contains(NodeName(element.nodeName)) else { return true }
        problems.append(
            .warning(
                "\(excerpt(name)) is not in the cluster, so this statement is skipped", line: loaded.line,
                advice: "To add the node, run: crm cluster invite"))
        return false
    }

    /// Adds a statement to the draft, and returns whether that has succeeded.
    private mutating func add(_ loaded: LoadedStatement, inCluster: Bool, _ index: inout ObjectIndex) -> Bool {
        var isAdded = true
        var statement = loaded.statement
        // The file's comments stay in the file, so that editing one does not change the cluster.
        statement.element.comments = []
        statement.element.editAll { element in
            element.line = Int32(clamping: loaded.line)
            // Without a cluster, levels for all nodes would expand to nothing, and their devices would go unchecked.
            if !inCluster, element.name == "fencing-level", element["target"] == "@@" { element["target"] = "all" }
        }
        do throws(CommandFailure) { try draft.add(statement, .replace, using: &index) } catch {
            problems.append(FileProblem(error, line: loaded.line))
            if isResource(statement.element), let id = statement.element.id { addStandIn(id) }
            index = ObjectIndex(draft)
            isAdded = false
        }
        problems += draft.notes.map { .warning($0, line: loaded.line) }
        draft.notes = []
        return isAdded
    }

    /// Defines a resource in place of a faulty statement, so that references to it cause no further errors.
    private mutating func addStandIn(_ id: String) {
        guard isIdentifier(id), !IDGenerator(draft.configuration).isUsed(id) else { return }
        draft.configuration.withChild("resources") { $0.children.append(.standIn(id)) }
    }

    /// The schema reports only its first violation, so the check is repeated without the faulty objects.
    ///
    /// - Parameter hasWatchdog: Whether the cluster may have watchdog fencing, which a file never states.
    private mutating func verify(hasWatchdog: Bool) {
        var rest = draft
        rest.configuration.editAll { set in
            guard hasWatchdog, set.name == "cluster_property_set", let id = set.id,
                !set.children.contains(where: { $0["name"] == "have-watchdog" })
            else { return }
            set.children.append(
                XMLElement("nvpair", ["id": "\(id)-assumed", "name": "have-watchdog", "value": "true"]))
        }
        for _ in 0..<100 {
            guard let document = try? CIBDocument(rest.edited) else { return }
            var lines: [String: Int32] = [:]
            rest.configuration.forEachDescendant { if let id = $0.id, lines[id] == nil { lines[id] = $0.line } }
            // Whether the cluster has fencing cannot be told from a file, which may leave it out.
            let general = Set(CIBProblem.fencingProblems(in: rest.configuration).map(\.message))
            let found = document.verifyAsFile().filter { !general.contains($0.message) }.map { problem in
                let line = problem.line > 0 ? problem.line : Int(problem.elementID.flatMap { lines[$0] } ?? 0)
                return FileProblem(isError: problem.severity == .error, line: line, message: problem.message)
            }
            problems += found
            let (faulty, before) = (Set(found.filter(\.isError).map { Int32(clamping: $0.line) }), rest.configuration)
            rest.configuration.removeStatements(onLines: faulty.subtracting([0]))
            if rest.configuration == before { return }
        }
    }
}

extension XMLElement {
    fileprivate static func standIn(_ id: String?, named name: String = "primitive") -> XMLElement {
        XMLElement(name, ["id": id, "class": "lsb", "type": "#stand-in"])
    }

    fileprivate mutating func removeStandIns() {
        editAll { $0.children.removeAll { $0["type"] == "#stand-in" } }
    }

    /// Removes what the statements on these lines have added, but leaves the IDs of resources defined.
    fileprivate mutating func removeStatements(onLines lines: Set<Int32>) {
        children = children.compactMap { child in
            var child = child
            if lines.contains(child.line) {
                if ["primitive", "template", "bundle"].contains(child.name) {
                    return .standIn(child.id, named: child.name == "template" ? "template" : "primitive")
                }
                guard isResource(child) else { return nil }
            }
            child.removeStatements(onLines: lines)
            return child
        }
    }

    /// Edits this element and then each of its descendants.
    package mutating func editAll(_ edit: (inout XMLElement) -> Void) {
        edit(&self)
        for index in children.indices { children[index].editAll(edit) }
    }
}
