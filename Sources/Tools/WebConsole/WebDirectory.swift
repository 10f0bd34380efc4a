internal import ClusterConfiguration
internal import CommandLineSupport
internal import Glibc
internal import JSONText
internal import SystemAccess
internal import TLSSessions
internal import ToolReports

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
    /// The file that contains the bearer token for `/metrics`. The monitoring system uses a copy of it.
    var metricsToken: String { path + "/metrics-token" }
    /// The PID file of the web server, which is used only without systemd.
    var processFile: String { directory.run + "/web.pid" }
    /// The socket of the privileged helper.
    var helperSocket: String { directory.run + "/web.sock" }

    /// Returns the settings, or `nil` if the web UI is disabled.
    func settings() throws(CommandFailure) -> Settings? {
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
        try makeDirectory(path)
        chmod(path, 0o700)
        try writeFile(settingsFile, Array((json.text + "\n").utf8), mode: 0o600)
    }

    /// Disables the web UI. The certificate and the token are kept, so browsers and monitoring keep working when it is
    /// enabled again.
    func removeSettings() { unlink(settingsFile) }

    /// Returns the certificate that the settings specify, or else the node's self-signed certificate.
    func certificate(_ settings: Settings) throws(CommandFailure) -> ServerCertificate {
        ServerCertificate(
            certificate: try readFile(settings.certificate ?? ownCertificate),
            key: try readFile(settings.key ?? ownKey))
    }

    /// Creates the metrics token and a self-signed certificate, each only if it is missing. `names` are the host names
    /// that the certificate covers.
    func prepare(names: [String]) throws(CommandFailure) {
        if !fileExists(ownCertificate) || !fileExists(ownKey) {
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
