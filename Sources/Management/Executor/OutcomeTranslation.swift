internal import Agents
internal import Basics

/// Translates how an agent process ended into an execution status, an OCF exit code and an exit reason.
struct OutcomeTranslation {
    let status: ExecutionStatus
    let code: ResultCode
    let exitReason: String

    init(_ status: ExecutionStatus, _ code: ResultCode, _ exitReason: String = "") {
        self.status = status
        self.code = code
        // Limit the length, because the text is replicated in the CIB and may come from a remote node.
        self.exitReason = String(decoding: exitReason.utf8.prefix(1000), as: UTF8.self)
    }

    /// Translates the outcome of the agent run for `request`.
    ///
    /// - Parameter standard: The agent's resource class, with `service` already resolved to `lsb` or `systemd`.
    init(_ outcome: AgentOutcome, of request: OperationRequest, standard: AgentStandard) {
        switch outcome.ending {
        // With `#!/usr/bin/env python3`, a missing interpreter shows only now. A start may have done its work before such an error.
        case .exited(127)
        where ["monitor", "stop", "demote"].contains(request.operation)
            && outcome.errorOutput.hasPrefix("/usr/bin/env: "):
            self.init(.notInstalled, .notInstalled, outcome.lastErrorLine ?? "")
        case .exited(let status):
            self.init(
                .done, Self.code(ofExit: status, request.operation, standard),
                Self.words(in: outcome, of: request, standard))
        case .signaled(let signal):
            self.init(.error, .genericError, "the agent was killed by signal \(signal)")
        case .timedOut where standard == .systemd && !outcome.errorOutput.isEmpty:
            self.init(.timedOut, .genericError, outcome.errorOutput)
        case .timedOut:
            self.init(.timedOut, .genericError, "did not complete within \(Self.words(for: request.timeout))")
        case .terminated:
            self.init(.cancelled, .unknown)
        // The agent may well be installed, so the probe must not count as having found nothing.
        case .notStarted(.refused(let reason)) where request.isProbe:
            self.init(.error, .genericError, reason)
        case .notStarted(.secretMissing(let parameter)):
            self.init(.done, .invalidParameter, "Unable to load CIB secrets (this node has no secret for \(parameter))")
        case .notStarted(let failure):
            self.init(.notInstalled, .notInstalled, failure.description)
        }
    }

    /// Whether a probe with this result has not found the resource, or could not look for it.
    var findsNothing: Bool { [.notRunning, .notInstalled, .invalidParameter, .notConfigured].contains(code) }

    /// Whether the agent has run, and has refused to work with its parameters or with the files that they name.
    var rejectsParameters: Bool { status == .done && code != .notRunning && findsNothing }

    /// Translates an exit status into an OCF exit code.
    ///
    /// - Source: LSB 5.0, "Init Script Actions" (`status` has its own codes).
    private static func code(ofExit status: Int32, _ operation: String, _ standard: AgentStandard) -> ResultCode {
        switch standard {
        case .ocf, .stonith, .service, .systemd: ResultCode(rawValue: status)
        case .lsb where operation == "monitor":
            switch status {
            case 0: .ok
            case 1, 2, 3: .notRunning
            default: .genericError
            }
        case .lsb: (0...7).contains(status) ? ResultCode(rawValue: status) : .genericError
        }
    }

    private static func words(
        in outcome: AgentOutcome, of request: OperationRequest, _ standard: AgentStandard
    ) -> String {
        if standard == .ocf, !outcome.exitReason.isEmpty { return outcome.exitReason }
        guard case .exited(let status) = outcome.ending, status != 0 else { return "" }
        switch standard {
        case .systemd: return outcome.errorOutput.split(whereSeparator: \.isNewline).first.map(String.init) ?? ""
        // These agents print their error last. Monitor results 7 to 9 describe the resource's state and need no reason.
        case .ocf where request.operation == "monitor" && (7...9).contains(status): return ""
        case .ocf, .stonith: return outcome.lastErrorLine ?? ""
        case .lsb, .service: return ""
        }
    }

    private static func words(for duration: Duration) -> String {
        let milliseconds = duration.milliseconds
        return milliseconds % 1000 == 0 ? "\(milliseconds / 1000)s" : "\(milliseconds)ms"
    }
}

extension AgentOutcome {
    /// Returns the class of an agent that has ended like this. For `service`, that is `lsb` if a file was executed.
    func standard(of agent: AgentReference) -> AgentStandard {
        agent.standard != .service ? agent.standard : program == nil ? .systemd : .lsb
    }
}
