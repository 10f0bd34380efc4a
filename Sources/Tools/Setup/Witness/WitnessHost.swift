internal import ToolSupport

/// The host that runs the witness service, as reached over SSH.
struct WitnessHost {
    private let host: ManagedHost

    /// Defines `$as`, which runs a command as root.
    private static let prelude = "PATH=$PATH:/usr/sbin:/usr/local/sbin; as=; [ $(id -u) = 0 ] || as='sudo -n'; "

    /// Creates the host from `[USER@]HOST`.
    init(login: String) { host = ManagedHost(name: Self.name(in: login), login: login) }

    static func name(in login: String) -> String { String(login.split(separator: "@").last ?? "") }

    /// Returns the command that does the work of `register` when root runs it on the host.
    static func command(id: String, key: String) -> String {
        "echo \(key) | lockstep-witness add \(id) && systemctl enable --now lockstep-witness"
    }

    /// Checks that the package is installed, and returns a script that restores the present state of its service.
    ///
    /// - Throws: `.unavailable` if the login fails.
    func inspect() throws(CommandFailure) -> String {
        let state = try host.run(
            Self.prelude + "command -v lockstep-witness >/dev/null || echo missing; "
                + "systemctl -q is-active lockstep-witness || echo stop; systemctl -q is-enabled lockstep-witness || echo disable",
            to: "look for lockstep-witness"
        ).split(whereSeparator: \.isNewline)
        guard !state.contains("missing") else {
            throw CommandFailure(
                .notInstalled, "the package lockstep-witness is not installed on \(host.name)",
                advice: "Nothing was changed. On \(host.name), run: "
                    + PackageManager.current.command(installingFile: "lockstep-witness"))
        }
        return ["stop", "disable"].filter { state.contains($0[...]) }.map { "; $as systemctl \($0) lockstep-witness" }
            .joined()
    }

    /// Adds the cluster, and starts the service.
    func register(id: String, key: String) throws(CommandFailure) {
        try host.run(
            Self.prelude + "$as lockstep-witness add \(id); $as systemctl enable --now lockstep-witness",
            to: "set up the witness", input: key + "\n")
    }

    /// Removes the cluster, and then runs `restoration`, which is a result of `inspect`.
    func unregister(id: String, restoration: String = "") throws(CommandFailure) {
        try host.run(
            Self.prelude + "$as lockstep-witness remove \(id)" + restoration, to: "remove the cluster from the witness")
    }
}
