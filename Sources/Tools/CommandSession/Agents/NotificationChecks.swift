internal import Agents
package import CIBReading
internal import CRMSyntax
package import Incidents
package import XMLTree

extension ConfigurationReader {
    /// Returns the recipients of an `alert` whose path is `NoticeRecipient.path`.
    package func noticeRecipients(of alert: XMLElement) -> [NoticeRecipient] {
        let shared = values(of: alert, in: "instance_attributes")
        return alert.children("recipient").map { recipient in
            NoticeRecipient(
                alert: alert.id ?? "", address: recipient["value"] ?? "",
                parameters: shared.merging(values(of: recipient, in: "instance_attributes")) { $1 })
        }
    }
}

/// Returns the settings of a notification that cannot work or would be ignored.
func notificationProblems(of alert: XMLElement, in draft: ConfigurationDraft) -> [String] {
    let recipients = ConfigurationReader(draft.configuration).noticeRecipients(of: alert)
    var problems = recipients.compactMap { $0.problem(placeholder: Secret.placeholder) }
    if recipients.isEmpty { problems.append("a notification needs a recipient") }
    if alert.child("select") != nil { problems.append("a notification reports all incidents, so select has no effect") }
    return problems.map { "\(alert.id ?? ""): \($0)" }
}
