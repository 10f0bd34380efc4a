internal import CCurl

/// One HTTP or HTTPS request. It blocks, so the daemon must leave it to a child process.
package struct HTTPTransfer: Sendable {
    /// A PEM file with the certificate authorities to trust, or `nil` for those of the system.
    package var authorities: String?
    /// The body of a POST request, or `nil` for a GET request.
    package var body: [UInt8]?
    /// Lines such as `Content-Type: text/plain`.
    package var headers: [String] = []
    private let url: String
    private let timeout: Duration

    /// - Parameter timeout: The limit for the whole transfer.
    package init(url: String, timeout: Duration) {
        self.url = url
        self.timeout = timeout
    }

    /// Returns the response, whatever its status. A redirect is not followed, and the body is cut off after 1 MiB.
    package func perform() throws(TransferFailure) -> (status: Int, body: [UInt8]) {
        let transfer = try Transfer(url: url, schemes: ["http", "https"], timeout: timeout)
        transfer.verifyCertificate(true, authorities: authorities)
        transfer.set(CURLOPT_USERAGENT, "Lockstep")
        // Otherwise libcurl may wait for "100 Continue", which simple servers never send.
        transfer.set(CURLOPT_HTTPHEADER, headers + ["Expect:"])
        if let body {
            transfer.set(CURLOPT_POST, 1)
            transfer.set(CURLOPT_POSTFIELDSIZE, body.count)
        }
        return try transfer.perform(sending: body ?? [])
    }
}
