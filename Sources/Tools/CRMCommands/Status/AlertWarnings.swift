internal import APIMessages
internal import CommandSession
internal import Incidents
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Returns one warning for each alert whose agent is failing or whose messages cannot be delivered.
func alertWarnings(_ present: ClusterSnapshot, _ activity: NodeStatus, programName: String) -> [String] {
    let failures = activity.findings(.alertFailed)
    return (present.input.cib.child("configuration")?.child("alerts")?.children ?? []).compactMap { alert in
        let own = failures.filter { $0.subject == alert.id }
        guard let first = own.first else { return nil }
        let (id, nodes) = (first.subject, list(own.map(\.node), last: "and"))
        guard alert["path"] == NoticeRecipient.path else {
            return "The alert \(id) is failing on \(nodes), so events may go unnoticed (\(first.detail)). This warning "
                + "ends when the agent next succeeds. To change the alert, run: \(programName) configure edit \(id)"
        }
        return "The notification \(id) cannot be delivered from \(nodes) (\(first.detail)). Delivery is being retried. "
            + "To test it, run: \(programName) notify test \(id)"
    }
}
