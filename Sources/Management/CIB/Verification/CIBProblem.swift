internal import Basics
package import XMLTree

/// A problem in a CIB: either an error, or a warning about something that is probably unintended.
package struct CIBProblem: Sendable, Equatable, CustomStringConvertible {
    package enum Severity: String, Sendable { case error, warning }

    /// The name of the C function in Pacemaker that logs the same problem, or an empty string if only Lockstep reports
    /// it.
    package var origin = ""
    /// Whether the problem makes the configuration fail verification. Other problems are only logged.
    package var isFault = true
    /// Whether a tag has an unknown member. That is only a warning, because newer schemas allow it.
    package var isUnknownTagMember = false

    package var severity: Severity
    package var message: String
    /// The line number in the input, starting at 1, or 0 if it is unknown.
    package var line: Int
    /// The `id` of the affected element.
    package var elementID: String?

    package init(_ severity: Severity, _ message: String, line: Int = 0, elementID: String? = nil) {
        self.severity = severity
        self.message = Excerpt.ofMessage(message)
        self.line = line
        self.elementID = elementID
    }

    package var description: String { "\(severity.rawValue): " + (line > 0 ? "line \(line): " : "") + message }
}

extension CIBProblem {
    /// Finds the settings in a configuration fragment that are ineffective or misleading: unknown options, invalid
    /// values and unsupported features.
    ///
    /// It needs no other part of the CIB, so it can check a fragment before it is stored.
    package static func ineffectiveSettings(in part: XMLElement) -> [CIBProblem] {
        OptionCheck(part).problems + UnsupportedSetting.problems(in: part)
    }

    /// Finds the fencing problems that prevent the cluster from starting any resources.
    package static func fencingProblems(in configuration: XMLElement) -> [CIBProblem] {
        FencingCheck.problems(in: configuration)
    }

    /// Finds ineffective settings among the elements that an edit has set, checking them in the context of the whole
    /// CIB.
    ///
    /// - Parameter document: The CIB with the edit applied.
    package static func ineffectiveSettings(of operation: CIBOperation, in document: CIBDocument) -> [CIBProblem] {
        let edited = operation.editedElements
        return edited.isEmpty ? [] : ineffectiveSettings(in: document.root).filter { edited.contains($0.elementID) }
    }
}

extension CIBOperation {
    /// The IDs of all elements that the operation sets. `nil` stands for the root, which has no ID.
    fileprivate var editedElements: Set<String?> {
        var ids: Set<String?> = []
        func add(_ element: XMLElement) {
            element.forEachDescendant { if $0.id != nil || $0.name == "cib" { ids.insert($0.id) } }
        }
        switch self {
        case .create(let element, _), .modify(let element, _, _), .replace(let element, _, _): add(element)
        case .patch(let patch):
            for change in patch.changes {
                switch change {
                case .create(_, _, let element): add(element)
                case .modify(let path, _):
                    guard let step = (try? PatchPath(path))?.steps.last else { break }
                    if step.id != nil || step.name == "cib" { ids.insert(step.id) }
                case .comment, .delete, .move: break
                }
            }
        case .delete, .deleteMatching, .erase, .bump, .upgrade: break
        }
        return ids
    }
}

extension CIBDocument {
    /// Validates the configuration against the schema, and checks that IDs are unique, references resolve, values are
    /// valid and resources can be started at all.
    ///
    /// - Returns: All problems found. The schema violation comes first, followed by the rest in document order.
    /// - Complexity: Linear in the size of the configuration.
    package func verify() -> [CIBProblem] {
        var problems: [CIBProblem] = []
        do { problems += try Self.checkSchema(root).1 } catch {
            problems.append(CIBProblem(.error, error.message, line: error.line, elementID: error.elementID))
        }
        let index = ConfigurationIndex(configuration)
        var found = index.duplicates + ReferenceCheck(index).problems(in: configuration)
        found += OptionCheck(configuration).problems + UnsupportedSetting.problems(in: root)
        found += EnvironmentCheck.problems(in: configuration)
        found += (configuration.child("resources")?.children("master") ?? []).map { master in
            CIBProblem(
                .warning,
                "\(master.title) uses deprecated syntax: use a clone with the meta-attribute promotable=true instead",
                line: Int(master.line), elementID: master.id)
        }
        let ordered = found.enumerated().sorted { ($0.element.line, $0.offset) < ($1.element.line, $1.offset) }
        problems += ordered.map(\.element) + FencingCheck.problems(in: configuration)
        return problems + pacemakerWarnings(besides: problems)
    }

    /// Like `verify()`, for a file that is to be loaded into a cluster. If it exceeds a limit, only that is reported,
    /// because the other checks might take too long.
    package func verifyAsFile() -> [CIBProblem] {
        do { try CIBLimits.check(cib: root, asOneChange: true) } catch {
            return [CIBProblem(.error, error.message, line: error.line, elementID: error.elementID)]
        }
        return verify()
    }

    /// Returns the additional problems that Pacemaker's `crm_verify` would report. They are returned as warnings,
    /// because the cluster can still run.
    ///
    /// - Parameter problems: The problems found so far. Elements that already have one are skipped.
    private func pacemakerWarnings(besides problems: [CIBProblem]) -> [CIBProblem] {
        guard !problems.contains(where: { $0.severity == .error }) else { return [] }
        let known = Set(problems.compactMap(\.elementID))
        var configured = root
        configured.children.removeAll { $0.name == "status" }
        return ConfigurationReview(configured).run().compactMap { problem in
            guard problem.isFault, problem.line > 0, let id = problem.elementID, !known.contains(id) else { return nil }
            return CIBProblem(.warning, problem.message, line: problem.line, elementID: id)
        }
    }
}
