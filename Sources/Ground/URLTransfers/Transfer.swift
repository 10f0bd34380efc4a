internal import CCurl

/// The reason why a transfer did not complete, such as a refused connection or an invalid certificate.
package struct TransferFailure: Error, Sendable, CustomStringConvertible {
    package let description: String
    /// The last status with which the server has answered, or 0.
    package var status = 0
}

/// One use of a libcurl handle. It owns the memory that the handle points to.
final class Transfer {
    /// How much of a response is kept, in bytes.
    static let responseLimit = 1 << 20

    let handle: UnsafeMutableRawPointer
    private let explanation: UnsafeMutablePointer<CChar>
    private var lists: [UnsafeMutablePointer<curl_slist>?] = []
    private var unsent: ArraySlice<UInt8> = []
    private var received: [UInt8] = []
    /// The first error in setting an option. A transfer must not run without, for example, a setting that demands TLS.
    private(set) var setupResult = CURLE_OK

    init(url: String, schemes: [String], timeout: Duration) throws(TransferFailure) {
        // Redirects are never followed, so the URL alone determines the protocol.
        guard schemes.contains(where: { url.lowercased().hasPrefix("\($0)://") }) else {
            let expected = schemes.map { "\($0)://" }.joined(separator: " or ")
            throw TransferFailure(description: "the URL must begin with \(expected)")
        }
        try Self.loadLibrary()
        guard let handle = curl_easy_init() else { throw TransferFailure(description: "could not initialize libcurl") }
        self.handle = handle
        explanation = .allocate(capacity: Int(CURL_ERROR_SIZE))
        explanation.initialize(repeating: 0, count: Int(CURL_ERROR_SIZE))
        note(lockstep_curl_set_pointer(handle, CURLOPT_ERRORBUFFER, explanation))
        set(CURLOPT_URL, url)
        set(CURLOPT_NOSIGNAL, 1)
        // To libcurl, 0 means no limit.
        set(CURLOPT_TIMEOUT_MS, Int(min(max(timeout / .milliseconds(1), 1), Double(Int32.max))))
        setCallback(CURLOPT_WRITEFUNCTION, context: CURLOPT_WRITEDATA) { bytes, _, count, context in
            context.map { Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue().receive(bytes, count) } ?? 0
        }
        setCallback(CURLOPT_READFUNCTION, context: CURLOPT_READDATA) { bytes, size, count, context in
            context.map { Unmanaged<Transfer>.fromOpaque($0).takeUnretainedValue().send(bytes, size * count) } ?? 0
        }
    }

    deinit {
        curl_easy_cleanup(handle)
        for list in lists { curl_slist_free_all(list) }
        explanation.deallocate()
    }

    static func loadLibrary() throws(TransferFailure) {
        guard let reason = lockstep_load_curl() else { return }
        throw TransferFailure(description: "libcurl (package libcurl4) is not installed: \(String(cString: reason))")
    }

    func set(_ option: CURLoption, _ value: Int) { note(lockstep_curl_set_number(handle, option, value)) }

    /// libcurl copies the string.
    func set(_ option: CURLoption, _ value: String) { note(lockstep_curl_set_pointer(handle, option, value)) }

    func set(_ option: CURLoption, _ values: [String]) {
        let list = values.reduce(nil) { curl_slist_append($0, $1) }
        lists.append(list)
        note(lockstep_curl_set_pointer(handle, option, list))
    }

    /// - Parameter authorities: A PEM file that replaces the system's certificate authorities.
    func verifyCertificate(_ verifies: Bool, authorities: String?) {
        set(CURLOPT_SSL_VERIFYPEER, verifies ? 1 : 0)
        set(CURLOPT_SSL_VERIFYHOST, verifies ? 2 : 0)
        if let authorities { set(CURLOPT_CAINFO, authorities) }
        // Older versions would parse all the system's certificates for nothing.
        for option in [CURLOPT_CAINFO, CURLOPT_CAPATH] where !verifies {
            _ = lockstep_curl_set_pointer(handle, option, nil)
        }
    }

    func perform(sending bytes: [UInt8]) throws(TransferFailure) -> (status: Int, body: [UInt8]) {
        unsent = bytes[...]
        return try response(after: setupResult == CURLE_OK ? curl_easy_perform(handle) : setupResult)
    }

    /// Returns what the server has answered in a transfer that has ended with `result`.
    func response(after result: CURLcode) throws(TransferFailure) -> (status: Int, body: [UInt8]) {
        guard result == CURLE_OK || (result == CURLE_WRITE_ERROR && received.count == Self.responseLimit) else {
            let text = explanation.pointee == 0 ? curl_easy_strerror(result) : UnsafePointer(explanation)
            throw TransferFailure(
                description: text.map { String(cString: $0) } ?? "error \(result.rawValue)",
                status: lockstep_curl_number(handle, CURLINFO_RESPONSE_CODE))
        }
        return (lockstep_curl_number(handle, CURLINFO_RESPONSE_CODE), received)
    }

    private func note(_ result: CURLcode) {
        if setupResult == CURLE_OK { setupResult = result }
    }

    private func setCallback(_ option: CURLoption, context: CURLoption, _ callback: curl_write_callback) {
        note(lockstep_curl_set_callback(handle, option, callback))
        note(lockstep_curl_set_pointer(handle, context, Unmanaged.passUnretained(self).toOpaque()))
    }

    /// Accepting fewer bytes than libcurl offers ends the transfer.
    private func receive(_ bytes: UnsafeMutablePointer<CChar>?, _ count: Int) -> Int {
        let accepted = min(count, Self.responseLimit - received.count)
        received += UnsafeRawBufferPointer(start: bytes, count: accepted)
        return accepted
    }

    private func send(_ buffer: UnsafeMutablePointer<CChar>?, _ capacity: Int) -> Int {
        let part = unsent.prefix(capacity)
        UnsafeMutableRawBufferPointer(start: buffer, count: capacity).copyBytes(from: part)
        unsent = unsent.dropFirst(part.count)
        return part.count
    }
}
