internal import CGnuTLS

/// The reason why a TLS operation failed.
package struct TLSError: Error, Sendable, CustomStringConvertible {
    package let description: String
    /// Whether the peer failed to respond in time.
    package let isTimeout: Bool

    init(_ description: String, isTimeout: Bool = false) {
        self.description = description
        self.isTimeout = isTimeout
    }

    /// Creates the failure for a GnuTLS error code.
    init(code: Int32) { self.init(gnutls_strerror(code).map { String(cString: $0) } ?? "TLS error \(code)") }
}

/// Helpers for calling GnuTLS, which is loaded on first use: a daemon without remote nodes does not need the library.
enum GnuTLS {
    private static let loadError = lockstep_load_gnutls().map { String(cString: $0) }

    /// Loads the library. Call it before any GnuTLS function.
    static func load() throws(TLSError) {
        guard let loadError else { return }
        throw TLSError(
            "remote nodes, invitations and the web UI require GnuTLS (package libgnutls30): \(loadError)")
    }

    /// Throws if a GnuTLS function returned an error code.
    static func check(_ code: Int32) throws(TLSError) {
        if code < 0 { throw TLSError(code: code) }
    }

    /// Returns the object that a GnuTLS constructor, such as `gnutls_x509_crt_init`, stores in its argument.
    static func create(
        _ constructor: (UnsafeMutablePointer<OpaquePointer?>) -> Int32
    ) throws(TLSError) -> OpaquePointer {
        var object: OpaquePointer?
        try check(constructor(&object))
        guard let object else { throw TLSError(code: GNUTLS_E_MEMORY_ERROR) }
        return object
    }

    /// Calls `body` with a `gnutls_datum_t` that points to `bytes`.
    static func withDatum(_ bytes: [UInt8], _ body: (UnsafePointer<gnutls_datum_t>) -> Int32) -> Int32 {
        bytes.withUnsafeBufferPointer { bytes in
            var datum = gnutls_datum_t(data: .init(mutating: bytes.baseAddress), size: UInt32(clamping: bytes.count))
            return body(&datum)
        }
    }
}
