package import Basics

/// The settings of a cluster: corosync.conf(5) as typed values.
package struct ClusterSettings: Sendable, Equatable {
    /// The size limit for corosync.conf. A real one has a few kilobytes, so anything larger is the wrong file.
    package static let fileSizeLimit = 4 << 20

    /// The name of the file that the settings came from, for use in messages.
    package var file: String
    package var totem = TotemSettings()
    /// The nodes in the nodelist, sorted by node ID.
    package var nodes: [ConfiguredNode] = []
    package var quorum = QuorumSettings()
    package var logging = LoggingSettings()
    package var system = SystemSettings()
    package var resources = SelfMonitoringSettings()
    package var lockstep = LockstepSettings()
    package var witness: WitnessSettings?

    package init(file: String) { self.file = file }

    /// Parses and validates the text of a corosync.conf(5).
    ///
    /// - Parameters:
    ///   - file: the file name, used only in messages.
    ///   - changes: runtime changes that override the file.
    ///   - logging: the defaults for logging settings that the file omits.
    ///   - lookUp: resolves host names, so that a node without a `nodeid` can get one from its address, as in Corosync.
    /// - Returns: the settings, and any warnings in line order.
    /// - Throws: all problems, including warnings, if at least one is an error.
    package static func parse(
        _ text: String, file: String, changes: RuntimeOverrides = RuntimeOverrides(),
        logging: LoggingSettings = LoggingSettings(),
        lookUp: @escaping HostLookup = { _ in [] }
    ) throws(ConfigurationFailure) -> (settings: ClusterSettings, warnings: [ConfigurationProblem]) {
        var problems: [ConfigurationProblem] = []
        var document = ConfigurationSection.parse(text, file: file, problems: &problems)
        document.apply(changes)
        var reader = SettingsReader(file: file, problems: problems, logging: logging, lookUp: lookUp)
        let settings = reader.read(document)
        problems = reader.problems.sorted { $0.line < $1.line }
        if problems.contains(where: { $0.severity == .error }) { throw ConfigurationFailure(problems: problems) }
        return (settings, problems)
    }

    /// Parses the text of a file from the `uidgid.d` directory, and adds its users and groups to those that may use the
    /// messaging services.
    ///
    /// - Returns: any warnings, in line order.
    /// - Throws: all problems if at least one is an error. In that case, no access is granted.
    package mutating func admit(
        _ text: String, file: String
    ) throws(ConfigurationFailure) -> [ConfigurationProblem] {
        var problems: [ConfigurationProblem] = []
        let document = ConfigurationSection.parse(text, file: file, problems: &problems)
        var reader = SettingsReader(file: file, problems: problems)
        var admitted = self
        reader.readUIDGID(document, into: &admitted)
        problems = reader.problems.sorted { $0.line < $1.line }
        if problems.contains(where: { $0.severity == .error }) { throw ConfigurationFailure(problems: problems) }
        self = admitted
        return problems
    }

    /// The token timeout, adjusted for the number of nodes.
    package var effectiveToken: Duration { totem.effectiveToken(nodeCount: nodes.count) }

    /// The time from which the token retransmit timeout and the link timers are derived; see `TotemSettings.timerBase`.
    package var timerBase: Duration { totem.timerBase(nodeCount: nodes.count) }

    /// `expected_votes` if set; otherwise the total votes of all nodes and the quorum device.
    package var expectedVotes: Int { quorum.expectedVotes ?? nodes.reduce(deviceVotes) { $0 + $1.votes } }

    /// The quorum device's votes, or 0 if there is no device.
    package var deviceVotes: Int { quorum.device.map { $0.votes ?? max(0, nodes.count - 1) } ?? 0 }

    package func node(named name: String) -> ConfiguredNode? { nodes.first { NodeName(name).matches($0.name) } }
    package func node(_ id: NodeID) -> ConfiguredNode? { nodes.first { $0.id == id } }

    /// The settings of every link on which at least one node has an address, sorted by link number.
    package var links: [LinkSettings] {
        let used = Set(nodes.flatMap { $0.addresses.map(\.link) }).sorted()
        return used.map { number in totem.links.first { $0.number == number } ?? LinkSettings(number: number) }
    }
}
