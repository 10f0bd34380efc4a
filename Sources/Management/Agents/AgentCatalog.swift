/// The agents installed on a host, derived from listings of the agent directories.
///
/// The caller must omit entries that are neither executable files nor directories.
package struct AgentCatalog: Sendable, Equatable {
    /// A directory and the names of its entries.
    package struct Listing: Sendable, Equatable {
        package var directory: String
        package var names: [String]

        package init(directory: String, names: [String]) {
            self.directory = directory
            self.names = names
        }
    }

    /// Every agent, sorted by standard, provider and type.
    package let agents: [AgentReference]

    /// Builds the catalog from directory listings.
    ///
    /// - Parameters:
    ///   - providers: The files in each provider's directory (`…/resource.d/heartbeat`). The last path component is the
    ///     provider name.
    ///   - fenceDirectories: The files in the fence agent directories. Only those named `fence_*` are used.
    ///   - plugins: The cluster-glue fence plugins, such as `external/ipmi`.
    ///   - initScripts: The files in the init script directory.
    ///   - units: The names of the systemd unit files.
    package init(
        providers: [Listing], fenceDirectories: [Listing] = [], plugins: [String] = [], initScripts: [String] = [],
        units: [String] = []
    ) {
        var found: Set<AgentReference> = []
        for listing in providers {
            let provider = listing.directory.split(separator: "/").last.map(String.init) ?? ""
            for name in listing.names where !name.hasPrefix(".") {
                found.insert(AgentReference(.ocf, provider: provider, name))
            }
        }
        for listing in fenceDirectories {
            for name in listing.names where name.hasPrefix("fence_") { found.insert(AgentReference(.stonith, name)) }
        }
        for name in plugins { found.insert(AgentReference(.stonith, name)) }
        for name in initScripts where !Self.isNonServiceFile(name) { found.insert(AgentReference(.lsb, name)) }
        for unit in units {
            let name = unit.hasSuffix(".service") ? String(unit.dropLast(".service".count)) : unit
            found.insert(AgentReference(.systemd, name))
        }
        agents = found.filter { $0.isWellFormed || $0.fenceProgram != nil }.sorted {
            ($0.standard.rawValue, $0.provider ?? "", $0.type) < ($1.standard.rawValue, $1.provider ?? "", $1.type)
        }
    }

    /// The OCF providers, sorted.
    package var providers: [String] {
        var result: [String] = []
        for agent in agents where agent.standard == .ocf {
            if let provider = agent.provider, result.last != provider { result.append(provider) }
        }
        return result
    }

    /// Returns the sorted agent types of a standard, optionally for one provider only.
    package func types(of standard: AgentStandard, provider: String? = nil) -> [String] {
        if standard == .service { return Set(types(of: .systemd) + types(of: .lsb)).sorted() }
        return agents.filter { $0.standard == standard && (provider == nil || $0.provider == provider) }.map(\.type)
    }

    /// Returns the OCF agents of a type from all providers, to resolve a bare name such as `IPaddr2`.
    package func alternatives(ofType type: String) -> [AgentReference] {
        agents.filter { $0.standard == .ocf && $0.type == type }
    }

    /// Whether a file in the init script directory is something other than a service.
    private static func isNonServiceFile(_ name: String) -> Bool {
        name.hasPrefix(".")
            || ["README", "functions", "skeleton", "rc", "rcS", "single", "halt", "reboot"].contains(name)
    }
}
