internal import CGnuTLS

/// A certificate chain and its matching key, in the form that a TLS session uses.
package final class ServerCredentials: Sendable {
    /// The address of GnuTLS's object, which threads may share because it is never changed.
    private let address: UInt

    /// - Throws: If the chain or the key is invalid, or if they do not belong together.
    package init(_ pair: ServerCertificate) throws(TLSError) {
        try GnuTLS.load()
        let handle = try GnuTLS.create { gnutls_certificate_allocate_credentials($0) }
        address = UInt(bitPattern: handle)
        try GnuTLS.check(
            GnuTLS.withDatum(pair.certificate) { chain in
                GnuTLS.withDatum(pair.key) {
                    gnutls_certificate_set_x509_key_mem(handle, chain, $0, GNUTLS_X509_FMT_PEM)
                }
            })
    }

    deinit { gnutls_certificate_free_credentials(OpaquePointer(bitPattern: address)) }

    /// Makes a `gnutls_session_t` use these credentials in its handshake. They must outlive the session.
    package func apply(to session: OpaquePointer) {
        gnutls_credentials_set(session, GNUTLS_CRD_CERTIFICATE, UnsafeMutableRawPointer(bitPattern: address))
    }
}
