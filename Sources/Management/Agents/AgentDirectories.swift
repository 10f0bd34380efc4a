/// Where agents are found on a node.
package struct AgentDirectories: Sendable, Equatable {
    /// The directories that contain one subdirectory per OCF provider, in search order.
    package var ocfFolders: [String]
    /// The directories that contain fence agents.
    package var fenceFolders: [String]
    package var initScriptFolder: String
    package var systemctlPaths: [String]
    /// The standard that `service` resolves to on this host.
    package var serviceStandard: AgentStandard
    /// The value of `OCF_ROOT` for agents.
    package var ocfRoot: String

    /// - Parameter ownFolder: Lockstep's `resource-agents` directory, if it is not installed under `ocfRoot`. It
    ///   contains OCF agents in `lockstep/` and fence agents in `fence/`, and is searched first.
    package init(
        ownFolder: String? = nil, ocfRoot: String = "/usr/lib/ocf", fenceFolders: [String] = ["/usr/sbin", "/sbin"],
        serviceStandard: AgentStandard = .systemd
    ) {
        self.ocfRoot = ocfRoot
        ocfFolders = (ownFolder.map { [$0] } ?? []) + [ocfRoot + "/resource.d"]
        self.fenceFolders = (ownFolder.map { [$0 + "/fence"] } ?? []) + fenceFolders
        initScriptFolder = "/etc/init.d"
        systemctlPaths = ["/usr/bin/systemctl", "/bin/systemctl"]
        self.serviceStandard = serviceStandard
    }
}
