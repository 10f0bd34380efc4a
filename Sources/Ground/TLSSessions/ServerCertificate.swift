internal import CGnuTLS
internal import Glibc

/// A server's X.509 certificate and its private key, both in PEM format.
package struct ServerCertificate: Sendable, Equatable {
    package var certificate: [UInt8]
    package var key: [UInt8]

    package init(certificate: [UInt8], key: [UInt8]) {
        self.certificate = certificate
        self.key = key
    }

    /// Generates a self-signed certificate that is valid for ten years.
    ///
    /// - Parameters:
    ///   - names: the server's host names and IP addresses. The first one becomes the subject.
    ///   - begin: the time of issue, in seconds since 1970. The validity period starts one day earlier.
    package init(selfSignedFor names: [String], from begin: Int) throws(TLSError) {
        try GnuTLS.load()
        let key = try GnuTLS.create { gnutls_x509_privkey_init($0) }
        defer { gnutls_x509_privkey_deinit(key) }
        let certificate = try GnuTLS.create { gnutls_x509_crt_init($0) }
        defer { gnutls_x509_crt_deinit(certificate) }

        func check(_ code: Int32) throws(TLSError) {
            if code < 0 { throw TLSError("could not generate a certificate: \(TLSError(code: code))") }
        }
        // Every browser supports ECDSA with the curve P-256.
        try check(gnutls_x509_privkey_generate(key, GNUTLS_PK_ECDSA, 256, 0))
        try check(gnutls_x509_crt_set_version(certificate, 3))
        // RFC 5280 requires a positive serial number.
        let serial: [UInt8] = [0x40] + (0..<15).map { _ in UInt8.random(in: 0...255) }
        try check(gnutls_x509_crt_set_serial(certificate, serial, serial.count))
        try check(gnutls_x509_crt_set_activation_time(certificate, begin - 86_400))
        try check(gnutls_x509_crt_set_expiration_time(certificate, begin + 3650 * 86_400))
        let subject = Array((names.first ?? "localhost").utf8)
        try check(
            gnutls_x509_crt_set_dn_by_oid(
                certificate, GNUTLS_OID_X520_COMMON_NAME, 0, subject, UInt32(clamping: subject.count)))
        for name in names {
            let (kind, data) = Self.alternativeName(name)
            try check(
                gnutls_x509_crt_set_subject_alt_name(
                    certificate, kind, data, UInt32(clamping: data.count), UInt32(GNUTLS_FSAN_APPEND)))
        }
        try check(gnutls_x509_crt_set_basic_constraints(certificate, 0, -1))
        try check(gnutls_x509_crt_set_key(certificate, key))
        try check(gnutls_x509_crt_sign2(certificate, certificate, key, GNUTLS_DIG_SHA256, 0))
        self.init(
            certificate: try Self.output { gnutls_x509_crt_export(certificate, GNUTLS_X509_FMT_PEM, $0, $1) },
            key: try Self.output { gnutls_x509_privkey_export(key, GNUTLS_X509_FMT_PEM, $0, $1) })
    }

    /// What identifies a certificate, and when it is valid.
    package struct Summary: Sendable {
        /// The SHA-256 fingerprint in the format that browsers use: `AB:12:…`.
        package let fingerprint: String
        /// In seconds since 1970.
        package let start: Int64
        package let expiry: Int64
    }

    /// Describes the first certificate of the chain.
    package func summary() throws(TLSError) -> Summary {
        try GnuTLS.load()
        let parsed = try GnuTLS.create { gnutls_x509_crt_init($0) }
        defer { gnutls_x509_crt_deinit(parsed) }
        guard GnuTLS.withDatum(certificate, { gnutls_x509_crt_import(parsed, $0, GNUTLS_X509_FMT_PEM) }) == 0 else {
            throw TLSError("the certificate is not in PEM format")
        }
        let digest = try Self.output { gnutls_x509_crt_get_fingerprint(parsed, GNUTLS_DIG_SHA256, $0, $1) }
        let pairs = digest.map { ($0 < 0x10 ? "0" : "") + String($0, radix: 16, uppercase: true) }
        return Summary(
            fingerprint: pairs.joined(separator: ":"), start: Int64(gnutls_x509_crt_get_activation_time(parsed)),
            expiry: Int64(gnutls_x509_crt_get_expiration_time(parsed)))
    }

    private static func alternativeName(_ name: String) -> (gnutls_x509_subject_alt_name_t, [UInt8]) {
        var address = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, name, &address) == 1 { return (GNUTLS_SAN_IPADDRESS, Array(address.prefix(4))) }
        if inet_pton(AF_INET6, name, &address) == 1 { return (GNUTLS_SAN_IPADDRESS, address) }
        return (GNUTLS_SAN_DNSNAME, Array(name.utf8))
    }

    /// Returns the bytes that a GnuTLS function writes to a buffer.
    private static func output(
        _ write: (UnsafeMutableRawPointer?, UnsafeMutablePointer<Int>) -> Int32
    ) throws(TLSError) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: 16 << 10)
        var count = bytes.count
        try GnuTLS.check(bytes.withUnsafeMutableBytes { write($0.baseAddress, &count) })
        return Array(bytes.prefix(count))
    }
}
