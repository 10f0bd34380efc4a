internal import Applications
internal import Basics
internal import Glibc
internal import JSONText
internal import Linux
internal import NodeTasks
internal import TLSSessions
internal import ToolSupport
internal import XMLTree

/// A certificate and a key that are known to work together.
struct WebCertificate: Sendable {
    let pair: ServerCertificate
    let credentials: ServerCredentials
    let summary: ServerCertificate.Summary

    init(_ pair: ServerCertificate) throws(TLSError) {
        (self.pair, summary, credentials) = (pair, try pair.summary(), try ServerCredentials(pair))
    }

    /// Reads two PEM files, which may belong to the account of an ACME client.
    init(file: String, key: String) throws(CommandFailure) {
        func read(_ path: String) throws -> [UInt8] {
            let bytes = try PinnedPath.lookUp(path).open().readAll(limit: 1 << 20)
            // A title above the PEM block may be in any encoding.
            do { return Array(try UserText.decode(bytes, replacesInvalid: true).utf8) } catch {
                throw CommandFailure(error, in: path)
            }
        }
        do { try self.init(ServerCertificate(certificate: try read(file), key: try read(key))) } catch {
            let reason = error is TLSError ? "\(file) and \(key) cannot be used (\(error))" : "of an error: \(error)"
            throw CommandFailure(.dataError, reason)
        }
    }

    /// Unlike the fingerprint, this covers the whole chain.
    var digest: String { md5Digest(of: pair.certificate) }

    func record(file: String?) -> ServedCertificate {
        ServedCertificate(fingerprint: summary.fingerprint, expiry: summary.expiry, file: file)
    }
}

/// Gets a renewed certificate to the web server, which may not read the key itself.
///
/// The server always has a request open at its privileged helper, in which it says what it serves. The helper records
/// that for the status, and answers when the files hold another certificate that is valid.
enum CertificateRenewal {
    private static let intervalMilliseconds: Int32 = 2000
    /// Keeps a request within the helper's time limit.
    private static let checksPerRequest = 25

    /// The server's side. It needs a thread of its own.
    static func follow(from first: WebCertificate, file: String?, helperSocket: String, into store: CredentialStore) {
        var current = first
        while true {
            let request = PrivilegedRequest.renewal(of: current.record(file: file), digest: current.digest)
            guard let answer = try? request.run(at: helperSocket),
                let chain = answer["certificate"]?.string.flatMap(HexText.bytes),
                let key = answer["key"]?.string.flatMap(HexText.bytes),
                let renewed = try? WebCertificate(ServerCertificate(certificate: chain, key: key))
            else {
                poll(nil, 0, intervalMilliseconds)
                continue
            }
            store.use(renewed.credentials)
            current = renewed
        }
    }

    /// The helper's side. It gives up when the server closes `connection`.
    static func answer(for served: ServedCertificate, digest: String, root: String?, connection: Int32) -> JSON {
        let directory = WebDirectory(root: root)
        for _ in 0..<checksPerRequest {
            guard let settings = try? directory.settings() else { break }
            var record = served
            do {
                let found = try directory.renewal(of: served.fingerprint, settings)
                if found.digest != digest {
                    directory.keepCopy(of: found)
                    return .object([
                        "certificate": .string(HexText.text(found.pair.certificate)),
                        "key": .string(HexText.text(found.pair.key)),
                    ])
                }
            } catch { record.problem = error.message }
            record.store(root: root)
            var entry = pollfd(fd: connection, events: Int16(POLLIN), revents: 0)
            if poll(&entry, 1, intervalMilliseconds) > 0 { break }
        }
        return .object([])
    }
}
