internal import Applications
internal import CorosyncConf
internal import Glibc
internal import JSONText
internal import Linux
internal import NodeTasks
internal import TLSSessions
internal import ToolSupport

/// The directory that holds the web UI's settings, certificate and metrics token. Only root can read it.
struct WebDirectory {
    /// The listening address and the certificate of the web UI.
    struct Settings: Equatable {
        /// The default HTTPS port. It is the same as Hawk's, which administrators already know.
        static let standardPort: UInt16 = 7630

        /// The local address to listen on, or `nil` for all addresses.
        var address: String?
        var port = standardPort
        /// The paths of the PEM files, or `nil` to use the node's self-signed certificate.
        var certificate: String?
        var key: String?
    }

    let path: String
    private let directory: NodeDirectory

    init(root: String?) {
        directory = NodeDirectory(root: root)
        path = directory.state + "/web"
    }

    private var settingsFile: String { path + "/settings.json" }
    private var ownCertificate: String { path + "/certificate.pem" }
    private var ownKey: String { path + "/key.pem" }
    /// The certificate and the key that were served last.
    private var copy: String { path + "/served.pem" }
    /// The file that contains the bearer token for `/metrics`. The monitoring system uses a copy of it.
    var metricsToken: String { path + "/metrics-token" }
    /// The PID file of the web server, which is used only without systemd.
    var processFile: String { directory.run + "/web.pid" }
    /// The socket of the privileged helper.
    var helperSocket: String { directory.run + "/web.sock" }

    /// Returns the settings, or `nil` if the web UI is disabled.
    func settings() throws(CommandFailure) -> Settings? {
        try directory.requireReadableState()
        guard fileExists(settingsFile) else {
            guard errno == EACCES else { return nil }
            throw CommandFailure(.insufficientPrivileges, "only root can read the web UI settings in \(path)")
        }
        guard let json = try? JSON(parsing: readFile(settingsFile)), let number = json["port"]?.integer,
            let port = UInt16(exactly: number)
        else {
            throw CommandFailure(
                .configuration, "\(settingsFile) is unreadable or invalid",
                advice: "Delete the file, then run: crm web enable")
        }
        return Settings(
            address: json["address"]?.string, port: port, certificate: json["certificate"]?.string,
            key: json["key"]?.string)
    }

    func store(_ settings: Settings) throws(CommandFailure) {
        let json = JSON.object([
            "port": .integer(Int64(settings.port)), "address": settings.address.map(JSON.string),
            "certificate": settings.certificate.map(JSON.string), "key": settings.key.map(JSON.string),
        ])
        try writeFile(settingsFile, Array((json.text + "\n").utf8), mode: 0o600)
    }

    /// Disables the web UI. The certificate and the token are kept, so browsers and monitoring keep working when it is
    /// enabled again.
    func removeSettings() { for file in [settingsFile, copy] { unlink(file) } }

    /// Returns the certificate that the settings specify, or else the node's self-signed certificate.
    ///
    /// - Throws: With a message that can follow the word "because".
    private func certificate(_ settings: Settings) throws(CommandFailure) -> WebCertificate {
        try WebCertificate(file: settings.certificate ?? ownCertificate, key: settings.key ?? ownKey)
    }

    /// Returns the configured certificate, even if it has expired.
    func requireCertificate(_ settings: Settings) throws(CommandFailure) -> WebCertificate {
        do { return try certificate(settings) } catch {
            throw CommandFailure(
                error.code, "the certificate was not loaded, because \(error.message)",
                advice: "With a matching pair of PEM files, run: crm web enable --certificate FILE --key FILE")
        }
    }

    /// Returns the configured certificate if it is the one with this fingerprint, or may replace that.
    ///
    /// - Throws: With a message that can follow the word "because".
    func renewal(of fingerprint: String, _ settings: Settings) throws(CommandFailure) -> WebCertificate {
        let (found, now) = (try certificate(settings), Int64(time(nil)))
        let summary = found.summary
        if summary.fingerprint == fingerprint || summary.start <= now && now < summary.expiry { return found }
        let state = now < summary.start ? "is not valid yet" : "has expired"
        throw CommandFailure(.dataError, "the one in \(settings.certificate ?? ownCertificate) \(state)")
    }

    /// Returns the certificate to start with. After a broken renewal, that is the one that was served last.
    func certificateAtStart(_ settings: Settings) throws(CommandFailure) -> WebCertificate {
        let chosen: WebCertificate
        if let last = try? WebCertificate(file: copy, key: copy) {
            guard let renewed = try? renewal(of: last.summary.fingerprint, settings) else { return last }
            chosen = renewed
        } else {
            chosen = try requireCertificate(settings)
        }
        keepCopy(of: chosen)
        return chosen
    }

    /// Saves a certificate for `certificateAtStart`. A full disk must not keep it from being served.
    func keepCopy(of certificate: WebCertificate) {
        let pair = certificate.pair
        let rest = pair.key == pair.certificate ? [] : [UInt8(ascii: "\n")] + pair.key
        try? writeFile(copy, pair.certificate + rest, mode: 0o600)
    }

    /// Creates the directory, the metrics token and a self-signed certificate, each only if it is missing. It also
    /// replaces a self-signed certificate that is about to expire. `names` are the host names that a new one covers.
    func prepare(names: [String]) throws(CommandFailure) {
        try makeDirectory(path)
        chmod(path, 0o700)
        let expiry = (try? certificate(Settings()))?.summary.expiry ?? .max
        if !fileExists(ownCertificate) || !fileExists(ownKey)
            || expiry < Int64(time(nil)) + ServedCertificate.warningPeriod
        {
            let new: ServerCertificate
            do { new = try ServerCertificate(selfSignedFor: names, from: time(nil)) } catch {
                throw CommandFailure(.notInstalled, error.description)
            }
            try writeFile(ownKey, new.key, mode: 0o600)
            try writeFile(ownCertificate, new.certificate, mode: 0o644)
        }
        if !fileExists(metricsToken) {
            try writeFile(metricsToken, Array(HexText.text(randomBytes(32)).utf8), mode: 0o600)
        }
    }
}
