import Basics

/// The highlighting for a piece of text in color output.
package enum ExplanationStyle: Sendable { case heading, chosen, rejected, quiet }

/// Formats an explanation for a terminal.
package struct ExplanationText {
    private let explanation: Explanation
    private let style: (String, ExplanationStyle) -> String
    private let width: Int

    /// Prepares an explanation for rendering.
    ///
    /// - Parameters:
    ///   - width: The terminal width in columns.
    ///   - style: Adds color to a piece of text, or returns it unchanged if color is disabled.
    package init(
        _ explanation: Explanation, width: Int = 100,
        style: @escaping (String, ExplanationStyle) -> String = { text, _ in text }
    ) {
        self.explanation = explanation
        self.width = max(60, width)
        self.style = style
    }

    package func render() -> String {
        var lines: [String] = []
        for (position, subject) in distinct().enumerated() {
            if position > 0 { lines.append("") }
            lines += render(subject)
        }
        lines += alterationLines()
        if !explanation.remarks.isEmpty {
            lines.append("")
            for remark in explanation.remarks { lines += wrapped("Note: " + remark, indent: 0, hanging: 6) }
        }
        return lines.joined(separator: "\n") + "\n"
    }

    /// Returns the explanations of the group members or clone instances to print. Members and instances that stay
    /// stopped are omitted. If all of them stay stopped, only the first is returned.
    private func distinct() -> [SubjectExplanation] {
        guard explanation.subjects.count > 1 else { return explanation.subjects }
        let active = explanation.subjects.filter { $0.outcome != .staysStopped }
        return active.isEmpty ? Array(explanation.subjects.prefix(1)) : active
    }

    private func render(_ subject: SubjectExplanation) -> [String] {
        var lines: [String] = []
        let agent = subject.agent.map { " (\($0))" } ?? ""
        lines += wrapped(style(subject.name, .heading) + agent + " " + subject.headline + ".", indent: 0, hanging: 2)
        let isFollower = explanation.subjects.count > 1 && subject.follows != nil
        if isFollower, let leader = subject.follows {
            lines += wrapped("It is placed with \(leader), the previous group member.", indent: 2, hanging: 4)
        } else if !subject.place.isEmpty {
            lines.append("")
            lines += section(
                subject.candidates.contains { $0.isChosen } ? "Why this node" : "Why it cannot run", subject.place)
        }
        // Do not repeat that a group member only follows the previous member.
        let isOnlyFollowing = isFollower && subject.actions.count == 1 && subject.actions[0].contains(": follows ")
        if !subject.actions.isEmpty, !isOnlyFollowing {
            lines.append("")
            lines += section("Why now", subject.actions)
        }
        if !subject.otherActions.isEmpty {
            lines.append("")
            lines += section("Other actions", subject.otherActions)
        }
        let table = isFollower ? [] : candidateTable(subject)
        if !table.isEmpty {
            lines.append("")
            lines += table
        }
        return lines
    }

    private func section(_ title: String, _ sentences: [String]) -> [String] {
        [style(title, .heading)] + sentences.flatMap { wrapped($0, indent: 2, hanging: 4) }
    }

    // MARK: - Nodes

    private func candidateTable(_ subject: SubjectExplanation) -> [String] {
        guard !subject.candidates.isEmpty else { return [] }
        let nodeWidth = max(4, subject.candidates.map(\.node.count).max() ?? 0)
        let scores = subject.candidates.map { $0.score.map(\.description) ?? "-" }
        let scoreWidth = max(5, scores.map(\.count).max() ?? 0)
        var lines = [style("Nodes", .heading)]
        for (position, (candidate, score)) in zip(subject.candidates, scores).enumerated() {
            let mark = candidate.isChosen ? "→" : candidate.isCurrent ? "·" : " "
            let row = "  \(mark) \(candidate.node.padded(to: nodeWidth))  \(score.leftPadded(to: scoreWidth))  "
            let indent = 4 + nodeWidth + 2 + scoreWidth + 2
            // If nodes share the same list of reasons, print it only for the first one.
            let like = subject.candidates[..<position].first { candidate.terms.count > 1 && candidate.resembles($0) }
            let text = like.map { "same as \($0.node)" } ?? verdict(candidate)
            var rows = wrapped(row + text, indent: 0, hanging: indent)
            if let first = rows.first {
                rows[0] = candidate.isChosen ? style(first, .chosen) : first
            }
            lines += rows
            if like != nil { continue }
            let terms =
                candidate.isUsable || candidate.isChosen || candidate.node == explanation.whyNotNode
                ? candidate.terms : []
            guard terms.count > 1 || (terms.count == 1 && !text.contains(terms[0].text)) else { continue }
            let amountWidth = terms.map { amount($0).count }.max() ?? 0
            for term in terms {
                let suffix = term.isForPromotion ? " [promotion]" : ""
                lines += wrapped(
                    String(repeating: " ", count: indent) + amount(term).leftPadded(to: amountWidth) + "  " + term.text
                        + suffix,
                    indent: 0, hanging: indent + amountWidth + 2
                ).map { style($0, .quiet) }
            }
        }
        return lines
    }

    /// Returns the text printed next to a node's score, such as "not allowed: REASON". If several score contributions
    /// are listed below that line, REASON is left out because the list already shows it.
    private func verdict(_ candidate: Candidate) -> String {
        (candidate.terms.count > 1 ? candidate.exclusion : nil) ?? candidate.verdict
    }

    private func amount(_ term: ScoreTerm) -> String { (term.amount > .zero ? "+" : "") + term.amount.description }

    // MARK: - Alterations

    private func alterationLines() -> [String] {
        var lines: [String] = []
        func title(_ text: String) {
            if lines.isEmpty { lines += ["", style(text, .heading)] }
        }
        let heading = explanation.whyNotNode.map { "What would make it run on \($0)" } ?? "What would change this"
        for alteration in explanation.alterations {
            title(heading)
            var text = "• \(capitalized(alteration.text)), \(alteration.result)."
            if let threshold = alteration.threshold {
                text += " Changing its score to \(threshold) would have the same effect."
            }
            lines += wrapped(text, indent: 2, hanging: 4)
            if let command = alteration.command { lines.append("      " + style(command, .quiet)) }
        }
        if let combination = explanation.combination {
            title(heading)
            lines += wrapped(
                "• No single change is enough. With all of these (\(combination.texts.joined(separator: "; "))), \(combination.result).",
                indent: 2, hanging: 4)
        }
        if lines.isEmpty, !explanation.isCutShort, explanation.triedCount > 0,
            explanation.neededPreference?.score == nil
        {
            title(heading)
            lines.append("  None of the \(explanation.triedCount) simulated changes made a difference.")
        }
        if let preference = explanation.neededPreference {
            title(heading)
            if let score = preference.score {
                let owner =
                    explanation.resource.split(separator: ":").first.map(String.init) == preference.resource
                    ? "it" : preference.resource
                lines += wrapped(
                    "• Giving \(owner) an additional location score of \(score) on \(preference.node) would move it there.",
                    indent: 2,
                    hanging: 4)
                lines.append(
                    "      " + style("crm resource move \(preference.resource) \(preference.node)", .quiet))
            } else {
                lines += wrapped(
                    "• No location score would move it to \(preference.node), not even INFINITY.", indent: 2, hanging: 4
                )
            }
        }
        if explanation.isCutShort {
            let finding = lines.isEmpty ? " before it found a change." : ", so there may be other changes."
            let advice = explanation.offersFullSearch ? " For a longer search, add --full-search." : ""
            title(heading)
            lines += wrapped("The search was cut short" + finding + advice, indent: 2, hanging: 2)
        }
        return lines
    }

    // MARK: - Layout

    private func wrapped(_ text: String, indent: Int, hanging: Int) -> [String] {
        let line = String(repeating: " ", count: indent) + text
        return Basics.wrapped(line, to: width, hanging: min(hanging, (width - 1) / 2))
            .split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    }
}

func capitalized(_ text: String) -> String { text.prefix(1).uppercased() + text.dropFirst() }

extension Candidate {
    /// Whether two rejected nodes have the same score and reasons.
    fileprivate func resembles(_ other: Candidate) -> Bool {
        !isChosen && !other.isChosen
            && (score, verdict, terms, isUsable) == (other.score, other.verdict, other.terms, other.isUsable)
    }
}
