internal import CCurl

/// Hands one message to a mail server. It blocks, so the daemon must leave it to a child process.
///
/// With `smtps://` or a login, the connection must be encrypted and the certificate valid. Otherwise STARTTLS is used if
/// the server offers it, with any certificate, as between mail servers (RFC 7435).
package struct MailTransfer: Sendable {
    package var login: (user: String, password: String)?
    /// A PEM file with the certificate authorities to trust, or `nil` for those of the system.
    package var authorities: String?
    private let server: String
    private let timeout: Duration

    /// - Parameter server: A URL such as `smtp://mail.example.com:587`.
    package init(server: String, timeout: Duration) {
        self.server = server
        self.timeout = timeout
    }

    /// - Parameter message: The headers and the body, with lines that end in CR LF.
    package func send(_ message: [UInt8], from sender: String, to recipients: [String]) throws(TransferFailure) {
        let transfer = try Transfer(url: server, schemes: ["smtp", "smtps"], timeout: timeout)
        let requiresTLS = login != nil || server.lowercased().hasPrefix("smtps:")
        transfer.verifyCertificate(requiresTLS, authorities: authorities)
        transfer.set(CURLOPT_USE_SSL, requiresTLS ? Self.requireTLS : Self.tryTLS)
        if let login {
            transfer.set(CURLOPT_USERNAME, login.user)
            transfer.set(CURLOPT_PASSWORD, login.password)
        }
        transfer.set(CURLOPT_MAIL_FROM, "<\(sender)>")
        transfer.set(CURLOPT_MAIL_RCPT, recipients.map { "<\($0)>" })
        transfer.set(CURLOPT_UPLOAD, 1)
        _ = try transfer.perform(sending: message)
    }

    // CURLUSESSL_TRY and CURLUSESSL_ALL, which are enumerators in some versions of the header and macros in others.
    private static let tryTLS = 1
    private static let requireTLS = 3
}
