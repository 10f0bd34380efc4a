import Basics
import CIB
import CIBReading
import Fencing
import XMLTree

/// The configuration that is in effect on this node, from corosync.conf and from the CIB.
struct ActiveConfiguration: Sendable {
    private(set) var settings: ManagerSettings
    private(set) var running = NormalizedConfiguration(CIBDocument())
    private(set) var options = ClusterOptions()
    private(set) var dependencies = ResourceDependencies()
    /// Whether the cluster options, alerts or constraints contain any `rule`, and must therefore be evaluated
    /// repeatedly.
    private(set) var hasRules = false
    var deleted: DeletionRecord
    var secrets = KnownSecrets()
    private var remarks = ConfigurationWarnings()

    init(settings: ManagerSettings) {
        self.settings = settings
        deleted = DeletionRecord(settings.inheritance.deleted)
    }

    var watchdog: WatchdogFencingTimeout? { WatchdogFencingTimeout(settings, options) }

    // MARK: - The CIB

    /// Loads the configuration section of a changed CIB. The caller must call `readOptions` next.
    mutating func load(_ document: CIBDocument) -> [ComponentEffect] {
        let effects = recallNames(from: document)
        let previous = running.document.configuration
        running = NormalizedConfiguration(document, after: running)
        let current = running.document.configuration
        secrets.configurationChanged(to: running.plain.configuration)
        if ResourceDependencies.sections.contains(where: { current.child($0) != previous.child($0) }) {
            dependencies = ResourceDependencies(configuration: current)
        }
        return effects
    }

    /// Reads the cluster options from the loaded configuration, and logs a changed watchdog fencing timeout.
    mutating func readOptions(_ reader: ConfigurationReader) -> [ComponentEffect] {
        let plain = running.plain
        hasRules = false
        for section in ["crm_config", "constraints", "alerts"] {
            plain.configuration.child(section)?.forEachDescendant { if $0.name == "rule" { hasRules = true } }
        }
        let previousWait = options.watchdogWait
        options = ClusterOptions(reader.options)
        return options.watchdogWait == previousWait ? [] : watchdog?.logEntry ?? []
    }

    /// Logs the parts of the configuration that have no effect, unless they have been logged before.
    mutating func newWarnings(in document: CIBDocument) -> [ComponentEffect] {
        remarks.newWarnings(in: document.root).map { .log(.warning, "configuration warning: \($0)") }
    }

    // MARK: - corosync.conf

    mutating func setUTCOffset(_ offset: Int64) { settings.utcOffset = offset }

    /// Resets `startsInStandby` to `nil`. That setting makes the node join in standby or online, and is no longer
    /// needed once a DC has applied it.
    mutating func clearStartState() { settings.startsInStandby = nil }

    /// Applies the watchdog timeouts from a reloaded corosync.conf, and returns whether they changed.
    ///
    /// The minimum time to wait for a lost node's watchdog never decreases while the daemon runs, because the lost node
    /// may still be using the old timeouts.
    /// A witness is exempt, because the nodes agree on its timeouts before they use them.
    mutating func setWatchdogLimits(_ limits: WatchdogLimits?) -> Bool {
        let previous = settings.watchdog
        settings.watchdog = limits
        if let previous, let limits, !limits.hasWitness {
            settings.watchdog?.shortestWait = max(limits.shortestWait, previous.shortestWait)
        }
        return settings.watchdog != previous
    }

    mutating func setNodes(_ nodes: [NamedNode], document: CIBDocument) -> [ComponentEffect] {
        settings.nodes = nodes
        return recallNames(from: document)
    }

    func logNodeListChange(from previous: [NamedNode], document: CIBDocument) -> [ComponentEffect] {
        let removed = previous.filter { settings.name(of: $0.id) == nil && document.nodeEntry(of: $0.id) != nil }
        return [.log(.info, "the node list has changed: \(settings.nodes.map(\.name).joined(separator: ", "))")]
            + removed.map {
                .log(
                    .info,
                    "node \($0.name) is no longer in corosync.conf. To remove it from the CIB, run: "
                        + "crm node delete \($0.name)")
            }
    }

    // MARK: - Node names

    // A node without a name in corosync.conf is known only by its address until it has joined once.

    /// Adopts the name that a node reports for itself.
    mutating func learnName(_ name: String, of node: NodeID) -> [ComponentEffect] {
        guard !name.isEmpty, let index = settings.nodes.firstIndex(where: { $0.id == node }),
            settings.nodes[index].name != name
        else { return [] }
        if let other = settings.nodes.first(where: { $0.id != node && NodeName(name).matches($0.name) }) {
            let text =
                "nodes \(other.id) and \(node) are both called \(name): give each a unique 'name' in corosync.conf"
            return [.log(.error, text)]
        }
        settings.nodes[index].name = name
        return []
    }

    /// Fills in missing node names from the CIB. This is needed for nodes that corosync.conf lists only by IP address.
    private mutating func recallNames(from document: CIBDocument) -> [ComponentEffect] {
        var effects: [ComponentEffect] = []
        for node in settings.nodes where Self.isAddress(node.name) && node.id != settings.node {
            guard let name = document.nodeEntry(of: node.id)?["uname"], !Self.isAddress(name) else { continue }
            if settings.node(named: name) == nil { effects += learnName(name, of: node.id) }
        }
        return effects
    }

    /// Whether a name is an IP address rather than a host name.
    private static func isAddress(_ name: String) -> Bool {
        name.contains(":") || name.utf8.allSatisfy { (0x30...0x39).contains($0) || $0 == UInt8(ascii: ".") }
    }
}
