internal import Basics
internal import ToolSupport
internal import XMLTree

/// Runs `crm_rule`, which reports whether rules in the CIB are in effect.
///
/// - Parameters:
///   - words: the arguments, without the tool's name.
///   - host: the tool's input and output.
/// - Returns: 0 if in effect, 110 if expired, 111 if not yet in effect, 105 if the rule does not exist, 109 if its ID
///   is ambiguous, 3 if it cannot be evaluated, 112 if it is malformed, 65 for invalid data, or 64 for invalid
///   arguments.
/// - Source: crm_rule(8) of Pacemaker 2.1.5.
package func runRuleTool(_ words: [String], _ host: ToolHost) -> Int32 {
    switch RuleTool.description.start(words, host) {
    case .done(let code): return code
    case .arguments(let arguments):
        guard let output = ToolOutputWriter("crm_rule", words, arguments, host) else {
            return ExitCode.failure.rawValue
        }
        var tool = RuleTool(arguments: arguments, host: host, answer: output)
        return tool.run()
    }
}

private struct RuleTool {
    let arguments: ToolArguments
    let host: ToolHost
    var answer: ToolOutputWriter

    mutating func run() -> Int32 {
        let code: ExitCode
        do { code = try check() } catch {
            if let message = error.message { answer.output.problem("crm_rule: " + message) }
            code = error.code
        }
        return answer.finish(code)
    }

    private struct Refusal: Error {
        var code: ExitCode
        /// The error message, or `nil` if it has already been printed.
        var message: String?
    }

    private mutating func check() throws(Refusal) -> ExitCode {
        guard arguments.has("check") else { throw Refusal(code: .usage, message: "No mode operation given") }
        let rules = arguments.values("rule")
        guard !rules.isEmpty else { throw Refusal(code: .usage, message: "--check requires use of --rule=") }
        let clock = try effectiveClock()
        let cib = try readCIB()
        let check = RuleCheck(cib: cib, clock: clock)
        var code = ExitCode.ok
        for rule in rules {
            let outcome = check.outcome(of: rule)
            report(rule, outcome)
            // The last rule whose outcome is not "satisfied" determines the exit code.
            if outcome != .satisfied { code = outcome.exit }
        }
        return code
    }

    private func effectiveClock() throws(Refusal) -> CivilClock {
        let (seconds, offset) = host.clock()
        let present = CivilClock(now: WallTime(seconds: seconds), offset: offset)
        guard let text = arguments.value("date") else { return present }
        do {
            let date = try CivilTime(reading: text, clock: present)
            return CivilClock(now: WallTime(seconds: date.epoch), offset: date.offset)
        } catch {
            if arguments.verbosity > 0 { host.log(error.origin, "error", error.message) }
            throw Refusal(code: .dataError, message: "Invalid date specified: '\(text)'")
        }
    }

    private mutating func readCIB() throws(Refusal) -> XMLElement {
        switch arguments.value("xml-text") {
        case "-":
            do { return try XMLElement(parsing: host.read("-")) } catch {
                let reason = (error as? CommandFailure).map { "\($0)\n" } ?? ""
                throw Refusal(code: .dataError, message: "Couldn't parse input from STDIN\n" + reason)
            }
        case let text?:
            guard let cib = try? XMLElement(parsing: text) else {
                throw Refusal(
                    code: .dataError, message: "Couldn't parse input string: \(text.textLines().first ?? "")\n")
            }
            return cib
        case nil:
            switch host.clusterCIB() {
            case .success(let bytes):
                if let cib = try? XMLElement(parsing: bytes) { return cib }
                throw Refusal(code: .dataError, message: "Couldn't parse the cluster's configuration")
            case .failure(let failure):
                answer.output.problem("CIB query failed: " + failure.exit.message)
                throw Refusal(code: failure.exit, message: nil)
            }
        }
    }

    private mutating func report(_ rule: String, _ outcome: RuleCheck.Outcome) {
        answer.output.add(XMLElement("rule-check", ["rule-id": rule, "rc": String(outcome.exit.rawValue)]))
        switch outcome {
        case .inEffect: answer.output.remark("Rule \(rule) is still in effect")
        case .satisfied: answer.output.remark("Rule \(rule) satisfies conditions")
        case .expired: answer.output.remark("Rule \(rule) is expired")
        case .notYetInEffect: answer.output.remark("Rule \(rule) has not yet taken effect")
        case .unknown(_, let reason):
            answer.output.problem("Could not determine whether rule \(rule) is in effect: \(reason)")
        }
    }
}

extension RuleCheck.Outcome {
    fileprivate var exit: ExitCode {
        switch self {
        case .inEffect, .satisfied: .ok
        case .expired: .expired
        case .notYetInEffect: .notYetInEffect
        case .unknown(let code, _): code
        }
    }
}

extension RuleTool {
    fileprivate static let description = ToolDescription(
        name: "crm_rule", summary: "crm_rule - Tell whether a time-based rule applies",
        groups: [
            ToolDescription.outputGroup,
            .init(
                name: "modes", title: "Command:", help: "List the commands",
                options: [.init("c", "check", "Evaluate the rules that -r names (required)")]),
            .init(
                name: "data", title: "Input:", help: "List the options that select the CIB",
                options: [
                    .init("X", "xml-text", "Use this CIB, not the cluster's; - reads standard input", value: "XML")
                ]),
            .init(
                name: "additional", title: "What to evaluate:", help: "List the options for the rules and the time",
                options: [
                    .init("d", "date", "Evaluate at this ISO 8601 time (default: now)", value: "DATE"),
                    .init("r", "rule", "Evaluate this rule; repeat the option for more rules", value: "ID"),
                ]),
        ],
        epilogue: """
            The exit status is 0 if the rule applies, 110 if its time has passed, and 111 if
            its time is still to come.

            Example:
              crm_rule -c -r holiday-freeze -d 2026-12-24
            """)
}
