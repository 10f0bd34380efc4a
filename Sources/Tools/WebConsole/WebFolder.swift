internal import ClusterConfiguration
internal import ClusterSetup
internal import CommandLineSupport
internal import Glibc
internal import JSONText
internal import SystemAccess
internal import TLSSessions
internal import ToolReports

/// What this node keeps for its web page: settings, a certificate, and the word that a monitoring system says. Root's alone.
struct WebFolder {
    /// Where the page is served; also by what it proves who it is.
    struct Settings: Equatable {
        /// That of Hawk, which people know.
        static let standardPort: UInt16 = 7630

        /// An address of this machine; `nil`: all.
        var address: String?
        var port = standardPort
        /// Files in PEM; `nil`: the certificate that the node has made for itself.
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
    /// A monitoring system reads it from a copy of this file.
    var metricsWord: String { path + "/metrics-token" }
    /// Who serves the page, when no service manager does.
    var processFile: String { directory.run + "/web.pid" }
    /// Where the serving process has root's part done.
    var errands: String { directory.run + "/web.sock" }

    /// `nil` while the page is off.
    func settings() throws(CommandFailure) -> Settings? {
        guard fileExists(settingsFile) else {
            guard errno == EACCES else { return nil }
            throw CommandFailure(.insufficientPrivileges, "\(path) is for root alone")
        }
        guard let json = try? JSON(parsing: readFile(settingsFile)), let number = json["port"]?.integer,
            let port = UInt16(exactly: number)
        else {
            throw CommandFailure(
                .configuration, "\(settingsFile) cannot be understood", advice: "To write it anew: crm web enable")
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
        try makeFolder(path)
        chmod(path, 0o700)
        try writeFile(settingsFile, Array((json.text + "\n").utf8), mode: 0o600)
    }

    /// Turns the page off. Certificate and word stay, so that browsers and monitoring find what they know when it comes back.
    func forgetSettings() { unlink(settingsFile) }

    /// The certificate that the settings name, or the node's own.
    func certificate(_ settings: Settings) throws(CommandFailure) -> ServerCertificate {
        ServerCertificate(
            certificate: try readFile(settings.certificate ?? ownCertificate),
            key: try readFile(settings.key ?? ownKey))
    }

    /// Makes what is missing: a certificate for these names, and a word for the monitoring system.
    func prepare(names: [String]) throws(CommandFailure) {
        if !fileExists(ownCertificate) || !fileExists(ownKey) {
            let new: ServerCertificate
            do { new = try ServerCertificate(selfSignedFor: names, from: time(nil)) } catch {
                throw CommandFailure(.notInstalled, error.description)
            }
            try writeFile(ownKey, new.key, mode: 0o600)
            try writeFile(ownCertificate, new.certificate, mode: 0o644)
        }
        if !fileExists(metricsWord) {
            try writeFile(metricsWord, Array(HexText.text(randomBytes(32)).utf8), mode: 0o600)
        }
    }
}
