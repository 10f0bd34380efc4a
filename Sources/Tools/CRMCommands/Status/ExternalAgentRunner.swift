internal import Agents
internal import CIB
internal import CIBReading
internal import CommandSession
internal import Glibc
internal import Linux
internal import ToolSupport

/// Runs the external agent of `crm_mon` for each completed resource operation and, optionally, each fencing action.
///
/// - Source: crm_mon(8), `--external-agent`, which defines the `CRM_notify_…` variables.
struct ExternalAgentRunner {
    let path: String
    let recipient: String?
    let watchesFencing: Bool
    /// The operation results that have already been seen; `nil` until the CIB is first read. The agent is not run for
    /// the results found on that first read.
    private var operations: [String: String]?
    private var fencing: [FencingEvent]?

    init(path: String, recipient: String?, watchesFencing: Bool) {
        self.path = path
        self.recipient = recipient
        self.watchesFencing = watchesFencing
    }

    /// The details of one event, as passed to the external agent.
    struct Notice: Equatable {
        var node: String
        var resource: String?
        var task: String
        var words: String
        var code = 0
        var expected = 0
        var status = 0
    }

    /// Runs the external agent once for each event that has occurred since the previous call.
    mutating func look(at session: Session) throws(CommandFailure) {
        var notices = self.notices(try session.connection().document())
        if watchesFencing {
            let events = try session.connection().fencing().filter { $0.completed != nil }
            let new = fencing.map { known in events.filter { !known.contains($0) } } ?? []
            fencing = events
            notices += new.map { event in
                Notice(
                    node: event.target, task: event.action,
                    words: "Operation \(event.action) of \(event.target) by \(event.executor ?? "no node") "
                        + "for \(event.client)@\(event.origin): \(event.state == .succeeded ? "OK" : "failed")",
                    code: event.state == .succeeded ? 0 : 1)
            }
        }
        for notice in notices { run(notice) }
    }

    /// Returns the operations whose results are new in this CIB.
    mutating func notices(_ document: CIBDocument) -> [Notice] {
        var present: [String: String] = [:]
        var notices: [Notice] = []
        for state in document.recordedNodes {
            let node = state.name ?? state.id ?? ""
            for resource in state.resources {
                for record in resource.entries {
                    guard let magic = record.transitionMagic else { continue }
                    let key = "\(node) \(resource.id ?? "") \(record.id ?? "")"
                    present[key] = magic + (record.callText ?? "")
                    guard let operations, operations[key] != present[key] else { continue }
                    if let notice = Notice(record, node: node) { notices.append(notice) }
                }
            }
        }
        operations = present
        return notices
    }

    private func run(_ notice: Notice) {
        let values = [
            "node": notice.node, "rsc": notice.resource, "recipient": recipient, "task": notice.task,
            "desc": notice.words, "rc": String(notice.code), "target_rc": String(notice.expected),
            "status": String(notice.status),
        ]
        for (name, value) in values {
            if let value { setenv("CRM_notify_" + name, value, 1) } else { unsetenv("CRM_notify_" + name) }
        }
        // Do not wait for the program. Ignoring SIGCHLD prevents zombie processes.
        signal(SIGCHLD, SIG_IGN)
        _ = try? Subprocess(path).start()
    }
}

extension ExternalAgentRunner.Notice {
    /// Creates a notice from a history entry. Returns `nil` for a pending operation, and for one that found the
    /// resource stopped as expected.
    init?(_ record: RecordedOperation, node: String) {
        let judgement = record.evaluation
        guard judgement.status != .pending, let name = OperationName(record.key ?? record.id ?? "") else {
            return nil
        }
        let isExpected = judgement.status == .done && judgement.code == judgement.expected
        if isExpected, judgement.code == .notRunning { return nil }
        self.init(
            node: record.node ?? node, resource: name.resource, task: name.task,
            words: isExpected ? "OK" : judgement.status == .done ? "\(judgement.code)" : "\(judgement.status)",
            code: Int(judgement.code.rawValue), expected: Int(judgement.expected.rawValue),
            status: Int(judgement.status.rawValue))
    }
}
