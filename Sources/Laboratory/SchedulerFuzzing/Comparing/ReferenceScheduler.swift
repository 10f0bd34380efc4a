internal import TransitionGraph
package import XMLTree

/// A scheduler's decisions for a CIB, normalized for comparison.
package struct Decisions: Sendable, Equatable {
    /// The lines that `crm_simulate` prints under "Transition Summary", with white space collapsed. They are sorted,
    /// because their original order varies between implementations.
    package var summary: [String]
    /// The allocation score lines that `crm_simulate` prints, sorted, and without the leading function name (such as
    /// `pcmk__group_assign:`).
    package var scores: [String]
    /// The transition graph as text. Each line has one action and the actions that it waits for.
    package var graph: [String]
    /// The attributes of each action.
    package var attributes: [String]
    /// All output except the scores: the initial status, the summary, the executed actions and the revised status.
    package var text: [String] = []
}

/// Runs another implementation of `crm_simulate`, normally Pacemaker's, as the reference for comparisons.
package struct ReferenceScheduler {
    let program: String
    /// The directory for temporary files.
    let directory: String

    /// Returns the program's decisions and the CIB after the transition, or `nil` if the program rejects the CIB.
    package func decide(_ cib: XMLElement) -> (decisions: Decisions, after: XMLElement?)? {
        let input = directory + "/input.xml"
        let after = directory + "/after.xml"
        let graph = directory + "/graph.xml"
        for file in [after, graph] { store([], in: file) }
        guard store(cib.formatted().utf8, in: input),
            let scored = lines(of: ["-x", input, "-sS", "-G", graph, "-O", after]),
            // Releases before 3.0 omit the section titles when they show scores.
            let text = scored.contains("Transition Summary:") ? scored : lines(of: ["-x", input, "-S"]),
            text.contains("Transition Summary:"),
            let bytes = contents(of: graph), let document = try? XMLElement(parsing: bytes),
            let parsed = try? TransitionGraph(xml: document, allowsAbsent: true)
        else { return nil }
        let decisions = Decisions(output: text, scored: scored, graph: parsed)
        return (decisions, contents(of: after).flatMap { try? XMLElement(parsing: $0) })
    }

    private func lines(of arguments: [String]) -> [String]? {
        let text = directory + "/output.txt"
        store([], in: text)
        guard runProgram([program] + arguments, output: text, limit: 20) != nil else { return nil }
        return contents(of: text).map { outputLines(String(decoding: $0, as: UTF8.self)) }
    }
}

func outputLines(_ text: String) -> [String] {
    text.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
}

extension Decisions {
    /// Normalizes the output and transition graph of `crm_simulate` for comparison.
    ///
    /// - Parameters:
    ///   - output: the output of `crm_simulate -S`, with or without scores.
    ///   - scored: the output with scores.
    init(output: [String], scored: [String], graph: TransitionGraph) {
        let summary =
            output.firstIndex(of: "Transition Summary:").map { output[($0 + 1)...].prefix { !$0.isEmpty } } ?? []
        self.summary = summary.map(Self.folded).sorted()
        scores = scored.filter { $0.contains(" allocation score on ") }.map(Self.withoutPhase).sorted()
        text = Self.withoutScores(output)
        var names: [TransitionGraph.ActionID: String] = [:]
        for action in graph.actions + graph.absentActions {
            names[action.id] =
                "\(action.kind.rawValue) \(action.operationKey) \(action.internalOperationKey ?? "") "
                + "\(action.node ?? "") \(action.routerNode ?? "")"
        }
        var lines: [String] = []
        var attributes: [String] = []
        var inputs: [TransitionGraph.ActionID: ([String], Int)] = [:]
        for synapse in graph.synapses {
            for action in synapse.actions {
                inputs[action] = (synapse.inputs.compactMap { names[$0] }.sorted(), synapse.priority)
            }
        }
        for action in graph.actions {
            let name = names[action.id] ?? ""
            let (waits, priority) = inputs[action.id] ?? ([], 0)
            lines.append("\(name) priority \(priority) <- " + waits.joined(separator: " | "))
            let pairs = action.attributes.filter { !$0.name.hasPrefix("crm_feature_set") }
                .map { "\($0.name)=\($0.value)" }.sorted()
            attributes.append(name + ": " + pairs.joined(separator: " ") + action.extra.map { $0.compact() }.joined())
        }
        self.graph = lines.sorted()
        self.attributes = attributes.sorted()
    }

    private static func folded(_ line: String) -> String {
        var words = line.split(separator: " ").map(String.init)
        if words.first == "*" { words.removeFirst() }
        return words.joined(separator: " ")
    }

    /// Removes the list of scores, its title and the preceding blank line.
    private static func withoutScores(_ output: [String]) -> [String] {
        guard let title = output.firstIndex(where: { $0.hasSuffix(" Scores:") && !$0.hasPrefix(" ") }) else {
            return output
        }
        let end = output[title...].firstIndex(of: "") ?? output.endIndex
        return Array(output[..<max(0, title - 1)] + output[end...])
    }

    /// Removes the phase name from a line such as `pcmk__group_assign: a allocation score on b: 5`, because it differs
    /// between releases.
    private static func withoutPhase(_ line: String) -> String {
        var words = folded(line).split(separator: " ").map(String.init)
        if words.first?.hasSuffix(":") == true { words.removeFirst() }
        return words.joined(separator: " ")
    }
}
