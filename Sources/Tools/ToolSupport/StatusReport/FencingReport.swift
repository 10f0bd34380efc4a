package import XMLTree

/// A completed, failed or pending fencing action.
package struct FencingEvent: Sendable, Equatable {
    package enum State: Sendable, Equatable {
        case pending, succeeded
        case failed(reason: String)
    }

    package var target: String
    /// `reboot`, `off` or `on`.
    package var action: String
    package var state: State
    /// The node that executed the action.
    package var executor: String?
    /// The client that requested the action. `origin` is the client's node.
    package var client: String
    package var origin: String
    /// The completion time in seconds since the epoch; `nil` while the action is pending.
    package var completed: Int64?
    /// Whether the target had already left the membership when the device responded.
    package var wasGone = false
    /// The devices that carried out the action. A manual confirmation has none.
    package var devices: [String] = []

    /// Whether this powers a node on after a reboot has powered it off, as opposed to unfencing it.
    package var completesReboot: Bool { action == "on" && client == "reboot" }

    package init(
        target: String, action: String, state: State, executor: String? = nil, client: String, origin: String,
        completed: Int64? = nil
    ) {
        self.target = target
        self.action = action
        self.state = state
        self.executor = executor
        self.client = client
        self.origin = origin
        self.completed = completed
    }

    var hasFailed: Bool { if case .failed = state { true } else { false } }

    /// The name to display as the executor: the node that ran the fence agent, or `a human` if the fencing was
    /// confirmed manually.
    var delegate: String? { executor ?? (state == .succeeded ? "a human" : nil) }
}

/// Formats the fencing history: pending actions first, and then the most recent.
package struct FencingReport {
    let events: [FencingEvent]
    let view: StatusView
    let clock: TimeText

    package init(_ events: [FencingEvent], _ view: StatusView, _ clock: TimeText) {
        let sorted = events.reversed().sorted { ($0.completed ?? .max) > ($1.completed ?? .max) }
        self.events = sorted.filter { view.shows(node: $0.target) }
        self.view = view
        self.clock = clock
    }

    /// Whether to show every event, rather than only the latest of each kind.
    private var isFull: Bool { view.sections.isSuperset(of: .fencing) }

    /// Returns the text lines for the chosen events.
    func lines(_ isChosen: (FencingEvent) -> Bool) -> [String] {
        var known: Set<[String]> = []
        return events.filter(isChosen).filter { event in
            isFull || event.state == .pending
                || known.insert([event.target, event.action, event.executor ?? "", event.client, event.origin]).inserted
        }.map(line)
    }

    package func line(_ event: FencingEvent) -> String {
        let action =
            event.action == "on"
            ? (event.completesReboot ? "turning on" : "unfencing")
            : event.action == "off" ? "turning off" : event.action
        let time = event.completed.map { clock.zoned($0) }
        let (word, reason): (String, String) =
            switch event.state {
            case .pending: ("pending", "")
            case .succeeded: ("successful", "")
            case .failed(let reason): (view.emphasis("failed", .bad), reason.isEmpty ? "" : " (\(reason))")
            }
        var text = "\(action) of \(event.target)"
        if view.showsDetails {
            text += " \(word)\(reason): " + (event.delegate.map { "delegate=\($0), " } ?? "")
            text += "client=\(event.client), origin=\(event.origin)"
            let kind = isFull ? "completed" : event.hasFailed ? "last-failed" : "last-successful"
            text += time.map { ", \(kind)='\($0)'" } ?? ""
        } else {
            text += event.executor.map { " by \($0)" } ?? ""
            text += " for \(event.client)@\(event.origin)\(isFull ? "" : " last") \(word)\(reason)"
            text += time.map { " at \($0)" } ?? ""
        }
        return text + (laterSuccess(event).map { " (a later attempt from \($0) succeeded)" } ?? "")
    }

    /// If `event` failed and the same action on the same target later succeeded, returns the node that requested the
    /// successful attempt. Otherwise returns `nil`.
    private func laterSuccess(_ event: FencingEvent) -> String? {
        guard event.hasFailed, let completed = event.completed else { return nil }
        return events.first {
            $0.state == .succeeded && $0.target == event.target && $0.action == event.action
                && ($0.completed ?? 0) > completed
        }?.origin
    }

    package func element(_ event: FencingEvent) -> XMLElement {
        var reason: String?
        let status =
            switch event.state {
            case .pending: "pending"
            case .succeeded: "success"
            case .failed: "failed"
            }
        if case .failed(let words) = event.state { reason = words }
        return XMLElement(
            "fence_event",
            [
                "action": event.action, "target": event.target, "client": event.client, "origin": event.origin,
                "status": status, "exit-reason": reason, "delegate": event.delegate,
                "completed": event.completed.map { clock.zoned($0) },
            ])
    }
}

extension ToolOutput {
    /// Reports failed fencing actions. In XML output, this method reports the entire fencing history instead.
    mutating func reportFailedFencing(_ report: FencingReport) {
        let sections = report.view.sections
        if form == .xml {
            guard !report.events.isEmpty, !sections.isDisjoint(with: .fencing) else { return }
            beginSection("Fencing History", "fence_history", report.view)
            for event in report.events { add(report.element(event)) }
            end()
        } else if sections.contains(.fencingFailed) {
            reportFencing("Failed Fencing Actions", report.lines(\.hasFailed), report.view)
        }
    }

    /// Reports successful and pending fencing actions.
    mutating func reportOtherFencing(_ report: FencingReport) {
        guard form != .xml else { return }
        if report.view.sections.contains(.fencingSucceeded) {
            reportFencing("Fencing History", report.lines { !$0.hasFailed }, report.view)
        } else if report.view.sections.contains(.fencingPending) {
            reportFencing("Pending Fencing Actions", report.lines { $0.state == .pending }, report.view)
        }
    }

    private mutating func reportFencing(_ title: String, _ lines: [String], _ view: StatusView) {
        guard !lines.isEmpty else { return }
        beginSection(title, "fence_history", view)
        for line in lines { item(line) }
        end()
    }
}
