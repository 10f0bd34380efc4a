package import JSONText

/// Where messages go: a recipient of an `alert` whose path is `NoticeRecipient.path`.
package struct NoticeRecipient: Sendable, Equatable {
    /// Stands in an `alert` instead of the path of an agent. Other software finds no such file, and only logs that.
    package static let path = "lockstep:notify"
    /// The exit status of a delivery that the server has refused for good.
    package static let refusalStatus: Int32 = 65

    /// The ID of the `alert`, which also owns the secrets.
    package let alert: String
    /// An `http:`, `https:` or `mailto:` URL, or the placeholder of a secret.
    package let address: String
    package let parameters: [String: String]

    package init(alert: String, address: String, parameters: [String: String]) {
        self.alert = alert
        self.address = address
        self.parameters = parameters
    }

    /// Reads the recipient of a `delivery`.
    package init?(delivery: JSON) {
        guard let alert = delivery["alert"]?.string, let address = delivery["to"]?.string,
            case .object(let members) = delivery["parameters"]
        else { return nil }
        let parameters = Dictionary(members.map { ($0.name, $0.value.string ?? "") }) { $1 }
        self.init(alert: alert, address: address, parameters: parameters)
    }

    /// Returns the request to send a message to this recipient. It contains no secrets.
    package func delivery(of notice: Notice, timeout: Duration) -> String {
        let members = parameters.sorted { $0.key < $1.key }.map { JSON.Member($0.key, .string($0.value)) }
        let request = JSON.object([
            "alert": .string(alert), "to": .string(address), "parameters": .object(members),
            "timeout": .integer(timeout.components.seconds), "notice": notice.json,
        ])
        return request.text
    }

    /// The address after `mailto:`, or `nil` for a webhook.
    package var mailbox: String? { address.hasPrefix("mailto:") ? String(address.dropFirst(7)) : nil }

    /// Why no message can be sent with these settings, or `nil` if they are valid.
    ///
    /// - Parameter placeholder: The value that stands for a secret.
    package func problem(placeholder: String) -> String? {
        let known = mailbox == nil ? ["ca-file"] : ["server", "from", "user", "password", "ca-file"]
        if let name = parameters.keys.sorted().first(where: { !known.contains($0) }) {
            return "\"\(name)\" is not a setting of \(mailbox == nil ? "a webhook" : "mail")"
        }
        if parameters["ca-file"]?.hasPrefix("/") == false { return "ca-file must be an absolute path" }
        guard let mailbox else {
            return address == placeholder || Self.isURL(address, "http")
                ? nil : "the recipient must be a URL that begins with http://, https:// or mailto:"
        }
        if let wrong = [mailbox, parameters["from"] ?? mailbox].first(where: { !Self.isMailbox($0) }) {
            return "\"\(wrong)\" is not a single mail address"
        }
        guard Self.isURL(parameters["server"] ?? "", "smtp") else {
            return "mail needs a server, such as smtp://mail.example.com:587 or smtps://mail.example.com"
        }
        if parameters["server"]?.contains("@") == true { return "the URL of the mail server must not contain a login" }
        return (parameters["user"] == nil) == (parameters["password"] == nil)
            ? nil : "a login needs both a user and a password"
    }

    private static func isURL(_ text: String, _ scheme: String) -> Bool {
        ["\(scheme)://", "\(scheme)s://"].contains { text.hasPrefix($0) && text != $0 }
            && text.utf8.allSatisfy { $0 > 0x20 }
    }

    private static func isMailbox(_ text: String) -> Bool {
        let parts = text.split(separator: "@", omittingEmptySubsequences: false)
        return parts.count == 2 && !parts.contains("")
            && text.utf8.allSatisfy { (0x21...0x7e).contains($0) && !"<>,;?".utf8.contains($0) }
    }
}
