internal import APIMessages
internal import CommandSession
internal import Incidents
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// Returns one warning for each alert whose agent is failing or whose messages cannot be delivered.
func alertWarnings(_ present: ClusterSnapshot, _ activity: NodeStatus, programName: String) -> [String] {
    let (failures, refusals) = (activity.findings(.alertFailed), activity.findings(.messageRefused))
    return (present.input.cib.child("configuration")?.child("alerts")?.children ?? []).compactMap { alert in
        let own = failures.filter { $0.subject == alert.id }
        guard let first = own.first else {
            return refusals.first { $0.subject == alert.id }.map {
                "The server of the notification \($0.subject) has refused the message \($0.detail), and accepted a later one. "
                    + "This warning ends after a day. To see what has happened, run: \(programName) history events"
            }
        }
        let (id, nodes) = (first.subject, list(own.map(\.node), last: "and"))
        guard alert["path"] == NoticeRecipient.path else {
            return "The alert \(id) is failing on \(nodes), so events may go unnoticed (\(first.detail)). This warning "
                + "ends when the agent next succeeds. To change the alert, run: \(programName) configure edit \(id)"
        }
        return "The notification \(id) cannot be delivered from \(nodes) (\(first.detail)). Delivery is being retried. "
            + "To test it, run: \(programName) notify test \(id)"
    }
}
