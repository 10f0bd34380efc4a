internal import CCurl
internal import Glibc

/// Tests whether network services answer, any number at a time on one thread. Each test makes a new connection, as a
/// client would.
///
/// - Source: libcurl-multi(3).
package final class ServiceProbes<Key> {
    /// `CURLOPT_QUICK_EXIT`, which libcurl has since 7.87. Without it, a timeout waits for a name lookup that hangs.
    private static var quickExit: CURLoption { CURLoption(322) }

    private let multi: UnsafeMutableRawPointer
    private var running: [UnsafeMutableRawPointer: (key: Key, transfer: Transfer, onlyConnects: Bool)] = [:]

    /// Throws if libcurl is not installed.
    package init() throws(TransferFailure) {
        try Transfer.loadLibrary()
        // This initializes the library.
        curl_easy_cleanup(curl_easy_init())
        guard let multi = curl_multi_init() else { throw TransferFailure(description: "could not initialize libcurl") }
        self.multi = multi
    }

    deinit {
        for handle in running.keys { curl_multi_remove_handle(multi, handle) }
        curl_multi_cleanup(multi)
    }

    /// Whether all tests have ended.
    package var isIdle: Bool { running.isEmpty }

    /// Begins a test.
    ///
    /// - Parameter url: An HTTP or HTTPS URL that must answer with a status from 200 to 399, or `tcp://HOST:PORT`, which
    ///   must accept a connection.
    /// - Throws: If the test cannot be made, which says nothing about the service.
    package func add(_ url: String, timeout: Duration, as key: Key) throws(TransferFailure) {
        let onlyConnects = url.hasPrefix("tcp://")
        let transfer = try Transfer(
            url: onlyConnects ? "http" + url.dropFirst(3) : url, schemes: ["http", "https"], timeout: timeout)
        // A certificate is rarely valid for localhost, and its expiry is not cured by a failover.
        transfer.verifyCertificate(false, authorities: nil)
        transfer.set(CURLOPT_USERAGENT, "Lockstep")
        transfer.set(CURLOPT_PROXY, "")
        if onlyConnects {
            transfer.set(CURLOPT_CONNECT_ONLY, 1)
            lockstep_curl_stop_at_reset(transfer.handle)
        }
        for option in [CURLOPT_FRESH_CONNECT, CURLOPT_FORBID_REUSE] { transfer.set(option, 1) }
        for option in [CURLOPT_DNS_CACHE_TIMEOUT, CURLOPT_SSL_SESSIONID_CACHE] { transfer.set(option, 0) }
        let isSetUp = transfer.setupResult == CURLE_OK
        transfer.set(Self.quickExit, 1)
        guard isSetUp, curl_multi_add_handle(multi, transfer.handle) == CURLM_OK else {
            throw TransferFailure(description: "libcurl could not start the transfer")
        }
        running[transfer.handle] = (key, transfer, onlyConnects)
    }

    /// Does what can be done without waiting, and returns the tests that have ended. `problem` is `nil` for a success.
    package func proceed() -> [(key: Key, problem: String?)] {
        var (count, ended) = (Int32(0), [(key: Key, problem: String?)]())
        curl_multi_perform(multi, &count)
        while let message = curl_multi_info_read(multi, &count)?.pointee {
            guard message.msg == CURLMSG_DONE, let probe = running.removeValue(forKey: message.easy_handle) else {
                continue
            }
            do {
                let (status, body) = try probe.transfer.response(after: message.data.result)
                ended.append((probe.key, probe.onlyConnects ? nil : Self.problem(status: status, body: body)))
            } catch {
                // A server can accept a connection and reset it before libcurl has looked.
                let wasAccepted = lockstep_curl_number(probe.transfer.handle, CURLINFO_OS_ERRNO) == ECONNRESET
                ended.append((probe.key, probe.onlyConnects && wasAccepted ? nil : error.description))
            }
            curl_multi_remove_handle(multi, probe.transfer.handle)
            withExtendedLifetime(probe.transfer) {}
        }
        return ended
    }

    /// Blocks until `proceed` has work, `descriptor` is readable, or `limit` has passed.
    package func wait(atMost limit: Duration, orFor descriptor: Int32 = -1) {
        var other = curl_waitfd(fd: descriptor, events: Int16(CURL_WAIT_POLLIN), revents: 0)
        curl_multi_wait(multi, &other, 1, Int32(min(limit / .milliseconds(1), 1e9)), nil)
    }

    private static func problem(status: Int, body: [UInt8]) -> String? {
        guard !(200..<400).contains(status) else { return nil }
        let line = String(decoding: body.prefix(200), as: UTF8.self).split(whereSeparator: \.isNewline).first ?? "<"
        return "HTTP status \(status)" + (line.hasPrefix("<") ? "" : ", \(line)")
    }
}
