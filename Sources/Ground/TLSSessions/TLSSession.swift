internal import CGnuTLS
internal import Glibc
package import Linux

/// The TLS versions and algorithms that a connection may use.
package struct TLSPolicy: Sendable, Equatable {
    /// A GnuTLS priority string. The session appends the pre-shared key exchanges to it.
    var priorities: String
    /// The minimum size of the peer's Diffie-Hellman prime, in bits. With `nil`, the priority string determines it.
    var minimumPrimeBits: UInt32?
    /// Whether forward secrecy is required. Pacemaker does not require it.
    var isForwardSecret = false

    /// The settings for connections between two Lockstep processes.
    package static var strict: TLSPolicy {
        var security = TLSPolicy(priorities: "SECURE128:-VERS-ALL:+VERS-TLS1.3")
        security.isForwardSecret = true
        return security
    }

    package init(priorities: String? = nil, minimumPrimeBits: UInt32? = nil) {
        self.priorities = priorities ?? "NORMAL"
        self.minimumPrimeBits = minimumPrimeBits
    }
}

/// A TLS session with a pre-shared key (PSK) on a connected, non-blocking socket. Confined to one thread.
///
/// - Source: gnutls(3), "Asynchronous operation"; the algorithms that Pacemaker 2.1.5 offers and accepts.
package final class TLSSession {
    private enum End { case client, server }

    package enum Step {
        case done
        /// The call could not complete without blocking. Repeat it once the socket is readable or writable, as the
        /// payload specifies.
        case waits(Readiness)
        case failed(String)
    }

    package enum Reading {
        case bytes(Int)
        case nothing
        case ended(String)
    }

    /// The PSK identity that all Pacemaker clients use.
    package static let defaultIdentity = "lrmd"
    private static let keyExchanges = ":+DHE-PSK:+PSK"
    private static let forwardSecretKeyExchanges = ":+ECDHE-PSK:+DHE-PSK"

    private let session: gnutls_session_t
    private let end: End
    private let credentials: OpaquePointer
    /// On a server, returns the key for a PSK identity, or `nil` if the identity is unknown.
    private let keyOfClient: (String) -> [UInt8]?

    /// Creates the client side of a session.
    ///
    /// - Parameters:
    ///   - key: may have any length. Pacemaker's keys have 4096 bytes.
    ///   - client: the PSK identity, which the server uses to find the key. It is sent unencrypted.
    package convenience init(
        descriptor: Int32, key: [UInt8], client: String = defaultIdentity, security: TLSPolicy
    ) throws(TLSError) {
        try self.init(descriptor, security, .client) { _ in nil }
        try GnuTLS.check(
            GnuTLS.withDatum(key) { gnutls_psk_set_client_credentials(credentials, client, $0, GNUTLS_PSK_KEY_RAW) })
    }

    /// Creates the server side of a session.
    package convenience init(
        descriptor: Int32, security: TLSPolicy, keyOfClient: @escaping (String) -> [UInt8]?
    ) throws(TLSError) {
        try self.init(descriptor, security, .server, keyOfClient)
    }

    private init(
        _ descriptor: Int32, _ security: TLSPolicy, _ end: End, _ keyOfClient: @escaping (String) -> [UInt8]?
    ) throws(TLSError) {
        try GnuTLS.load()
        self.end = end
        self.keyOfClient = keyOfClient
        let role: Int32 = end == .server ? GNUTLS_SERVER : GNUTLS_CLIENT
        let flags: Int32 = role | GNUTLS_NONBLOCK | GNUTLS_NO_SIGNAL
        let created = try GnuTLS.create { gnutls_init($0, UInt32(flags)) }
        session = created
        do {
            credentials = try GnuTLS.create {
                end == .server ? gnutls_psk_allocate_server_credentials($0) : gnutls_psk_allocate_client_credentials($0)
            }
        } catch {
            gnutls_deinit(created)
            throw error
        }
        // The object is fully initialized now, so `deinit` cleans up after any later error.
        let exchanges = security.isForwardSecret ? Self.forwardSecretKeyExchanges : Self.keyExchanges
        try GnuTLS.check(gnutls_priority_set_direct(session, security.priorities + exchanges, nil))
        if let bits = security.minimumPrimeBits { gnutls_dh_set_prime_bits(session, bits) }
        if end == .server {
            gnutls_session_set_ptr(session, Unmanaged.passUnretained(self).toOpaque())
            gnutls_psk_set_server_credentials_function(credentials) { TLSSession.findKey($0, $1, $2) }
        }
        try GnuTLS.check(gnutls_credentials_set(session, GNUTLS_CRD_PSK, UnsafeMutableRawPointer(credentials)))
        gnutls_transport_set_int2(session, descriptor, descriptor)
    }

    deinit {
        gnutls_deinit(session)
        switch end {
        case .client: gnutls_psk_free_client_credentials(credentials)
        case .server: gnutls_psk_free_server_credentials(credentials)
        }
    }

    /// Passes a copy of the client's key to GnuTLS, which frees it.
    private static func findKey(
        _ session: gnutls_session_t?, _ name: UnsafePointer<CChar>?, _ datum: UnsafeMutablePointer<gnutls_datum_t>?
    ) -> Int32 {
        guard let datum, let context = gnutls_session_get_ptr(session) else { return -1 }
        let owner = Unmanaged<TLSSession>.fromOpaque(context).takeUnretainedValue()
        guard let key = owner.keyOfClient(name.map { String(cString: $0) } ?? ""), !key.isEmpty,
            let copy = malloc(key.count)?.initializeMemory(as: UInt8.self, from: key, count: key.count)
        else { return -1 }
        datum.pointee = gnutls_datum_t(data: copy, size: UInt32(clamping: key.count))
        return 0
    }

    private func isTransient(_ code: Int32) -> Bool {
        code == GNUTLS_E_AGAIN || code == GNUTLS_E_INTERRUPTED || gnutls_error_is_fatal(code) == 0
    }

    private func step(afterError code: Int32) -> Step {
        guard isTransient(code) else { return .failed(TLSError(code: code).description) }
        return .waits(gnutls_record_get_direction(session) == 1 ? .writable : .readable)
    }

    /// Starts or continues the TLS handshake.
    package func performHandshake() -> Step {
        let code = gnutls_handshake(session)
        return code == 0 ? .done : step(afterError: code)
    }

    /// Sends one complete TLS record. After `waits`, the caller must pass the same record again.
    package func send(_ record: UnsafeRawBufferPointer) -> Step {
        let count = gnutls_record_send(session, record.baseAddress, record.count)
        if count == record.count { return .done }
        return count >= 0 ? .failed("a TLS record was truncated") : step(afterError: Int32(clamping: count))
    }

    package func receive(into buffer: inout [UInt8]) -> Reading {
        let count = buffer.withUnsafeMutableBytes { bytes in
            bytes.baseAddress.map { gnutls_record_recv(session, $0, bytes.count) } ?? 0
        }
        if count > 0 { return .bytes(count) }
        let code = Int32(clamping: count)
        if count == 0 || code == GNUTLS_E_PREMATURE_TERMINATION { return .ended("the peer closed the connection") }
        return isTransient(code) ? .nothing : .ended(TLSError(code: code).description)
    }

    /// Sends a TLS close notification without waiting for the peer's.
    package func sendCloseNotify() { _ = gnutls_bye(session, GNUTLS_SHUT_WR) }
}
