internal import AccessControl
internal import Agents
internal import Basics
internal import CorosyncConf
internal import Glibc
internal import Incidents
internal import JSONText
internal import Linux
internal import NodeSupport
internal import StateStorage
internal import URLTransfers

/// Carries out a `NoticeRecipient.delivery`. The process gives up its root privileges for good.
func deliverNotice(_ request: String, _ local: LocalNode) throws {
    guard let json = try? JSON(parsing: request.utf8), let recipient = NoticeRecipient(delivery: json),
        let notice = json["notice"]
    else { throw CommandFailure(.dataError, "the request to deliver a message is invalid") }
    let delivery = try Delivery(to: recipient, timeout: .seconds(max(1, json["timeout"]?.integer ?? 0)), local)
    leaveRoot()
    try delivery.send(notice, at: WallTime.now())
}

/// The server's answers are parsed without privileges, unless the system has no account for that.
private func leaveRoot() {
    guard geteuid() == 0, let account = Account(name: "hacluster") ?? Account(name: "nobody") else { return }
    _ = (setgroups(0, nil), setgid(account.primaryGroup), setuid(account.number))
}

/// The names under which the secrets of a notification are stored.
package enum NotificationSecret: String { case url, password }

/// A server's answer that it will not accept a message as it is, however often that is sent.
struct NoticeRefusal: Error, CustomStringConvertible {
    let description: String
}

private struct Delivery {
    private let recipient: NoticeRecipient
    private let timeout: Duration
    private let address: String
    private let password: String?

    init(to recipient: NoticeRecipient, timeout: Duration, _ local: LocalNode) throws(CommandFailure) {
        if let problem = recipient.problem(placeholder: Secret.placeholder) { throw .usage(problem) }
        let secrets = SecretDirectory(path: NodeDirectory(root: local.root).secrets)
        func revealed(_ value: String, _ name: NotificationSecret) throws(CommandFailure) -> String {
            guard value == Secret.placeholder else { return value }
            if let secret = secrets.value(of: name.rawValue, ofResource: recipient.alert) { return secret }
            throw CommandFailure(.osFile, "the secret \(name.rawValue) is missing on this node")
        }
        self.recipient = recipient
        self.timeout = timeout
        address = try revealed(recipient.address, .url)
        password = try recipient.parameters["password"].map { text throws(CommandFailure) in
            try revealed(text, .password)
        }
    }

    func send(_ notice: JSON, at now: WallTime) throws {
        let status: Int
        do throws(TransferFailure) {
            if let mailbox = recipient.mailbox { return try mail(notice, to: mailbox, at: now) }
            var transfer = HTTPTransfer(url: address, timeout: timeout)
            transfer.authorities = recipient.parameters["ca-file"]
            transfer.headers = ["Content-Type: application/json"]
            transfer.body = Array(notice.text.utf8)
            status = try transfer.perform().status
        } catch {
            let problem = SecretValues([address, password ?? ""]).masking(error.description)
            // RFC 5321, section 4.2.1.
            guard recipient.mailbox != nil, error.status >= 500 else { throw CommandFailure(.unavailable, problem) }
            throw NoticeRefusal(description: "the server answered with SMTP status \(error.status): \(problem)")
        }
        if (200..<300).contains(status) { return }
        // The body is not shown, because users who may read the status could otherwise read any internal page.
        let problem = "the server answered with HTTP status \(status)"
        // These three ask for another attempt: Request Timeout, Too Early and Too Many Requests.
        if status >= 500 || [408, 425, 429].contains(status) { throw CommandFailure(.unavailable, problem) }
        throw NoticeRefusal(description: problem)
    }

    private func mail(_ notice: JSON, to mailbox: String, at now: WallTime) throws(TransferFailure) {
        let sender = recipient.parameters["from"] ?? mailbox
        let message = MailMessage(
            id: notice["id"]?.string ?? "", sender: sender, recipient: mailbox,
            subject: notice["subject"]?.string ?? "", text: notice["text"]?.string ?? "", clock: CivilClock(now: now))
        var transfer = MailTransfer(server: recipient.parameters["server"] ?? "", timeout: timeout)
        transfer.authorities = recipient.parameters["ca-file"]
        if let user = recipient.parameters["user"], let password { transfer.login = (user, password) }
        try transfer.send(message.bytes, from: sender, to: [mailbox])
    }
}
