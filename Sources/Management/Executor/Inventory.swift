package import Agents
package import CIBReading
package import XMLTree

/// The resources that may be active on a node, each with its agent, parameters, role, latest results, health state and
/// running action.
///
/// The executor keeps it, so it does not depend on which CIB wins when partitions merge. A node reports it whenever it
/// joins. The journal has a copy for the next daemon, until the host reboots.
///
/// Invariant: a resource is listed before any agent or migration can start it, and until a stop has succeeded. See
/// `ResourceHold`.
package struct Inventory: Sendable, Equatable {
    private var items: [String: InventoryItem] = [:]
    /// The resources whose failures come from a daemon that has crashed, until the node has joined.
    private var inheritedFailures: Set<String> = []

    package init() {}

    /// Creates the inventory that an earlier daemon on this host has left in the journal. Damaged entries are ignored,
    /// and their resources are found by probes if they are configured.
    ///
    /// - Parameters:
    ///   - followsCrash: Whether failures are kept as they are, so that `on-fail` keeps its effect.
    ///   - isOfFormerCluster: Whether the host has left the cluster that started the resources. The new one must not stop
    ///     those that it does not know.
    package init(journal texts: [String], followsCrash: Bool = false, isOfFormerCluster: Bool = false) {
        for element in texts.compactMap({ try? XMLElement(parsing: $0) }) {
            guard let id = element.id, var item = InventoryItem(RecordedResource(element)) else { continue }
            if followsCrash, item.inheritWithFailure() {
                inheritedFailures.insert(id)
            } else {
                item.inherit(doubts: true)
            }
            item.isReleased = item.isReleased || isOfFormerCluster
            items[id] = item
        }
    }

    /// Creates the inventory of a remote node from its history in the CIB, because it has no journal. Failures are not
    /// taken over: those of a lost connection say nothing about the resources.
    ///
    /// - Parameters:
    ///   - histories: Those of the node's resources.
    ///   - parameters: Those with which resources were probably started there.
    package init(histories: [RecordedResource], parameters: [String: [XMLElement.Attribute]]) {
        for history in histories {
            guard let id = history.id, var item = InventoryItem(history), item.needsStop else { continue }
            if let parameters = parameters[id] { item.suggest(parameters) }
            item.inherit(doubts: false)
            items[id] = item
        }
    }

    subscript(_ resource: String) -> InventoryItem? { items[resource] }

    /// What the journal must remember, so that the next daemon leaves the same resources alone.
    package var releases: [JournalNote] {
        items.filter(\.value.isReleased).map { .active($0, item: $1.stored(id: $0).compact()) }
    }

    /// Returns whether a resource needs a stop here.
    package func contains(_ resource: String) -> Bool { items[resource]?.needsStop == true }

    var lastCall: Int32 { items.values.map(\.lastCall).max() ?? 0 }

    /// The resources that may be running, and would outlive the daemon.
    package var resourcesThatMayRun: [String] {
        items.filter { !$0.value.endsWithDaemon && $0.value.mayBeActive }.map(\.key)
    }

    /// Returns the node's operation history, sorted by ID. Those that a probe should confirm
    /// are marked (see `UnverifiedHistory`), and resources that are not listed are probed anyway.
    ///
    /// - Parameters:
    ///   - isIncluded: Selects resources by ID.
    ///   - hasAllFailures: Whether to include the recovered failures that the node's CIB lacks.
    ///   - recorded: Returns a resource's history in the node's CIB.
    package func history(
        of isIncluded: (String) -> Bool = { _ in true }, hasAllFailures: Bool = false,
        recorded: (String) -> RecordedResource?
    ) -> [RecordedResource] {
        items.filter { !$0.value.isReleased && isIncluded($0.key) }.sorted { $0.key < $1.key }.compactMap {
            id, item in
            let known =
                hasAllFailures ? RecordedResource(id: id, agent: item.agent, entries: item.records) : recorded(id)
            guard var history = item.report(id: id, recorded: known) else { return nil }
            if item.mayBeVerified { history.isUnverified = true }
            return history
        }
    }

    /// The fence devices that count as started here, sorted. The journal has them for the successor of a daemon that
    /// crashes: if they had to be placed again, balancing the nodes' load could move services.
    package var fenceDevices: [String] { items.filter { $1.agent.standard == .stonith && $1.isSteady }.keys.sorted() }

    mutating func remove(_ resource: String) { items[resource] = nil }

    /// Drops what only a crash passes on: fence devices, and resources that have stopped. Returns what the journal must note.
    package mutating func removeWhatEndsWithAnExit() -> [JournalNote] {
        let ended = Set(fenceDevices + items.filter { !$1.needsStop }.keys).sorted()
        for id in ended { items[id] = nil }
        return ended.map { .stopped($0) }
    }

    /// Drops the inherited failures that have been cleaned up or have expired. Returns what the journal must note.
    ///
    /// - Parameter failed: The resources that still have a fail count here.
    mutating func confirmInheritedFailures(failed: Set<String>) -> [JournalNote] {
        exchange(&inheritedFailures, with: []).sorted().filter { failed.isDisjoint(with: [$0, baseName($0)]) }
            .compactMap { id in update(id) { $0.inherit(doubts: true) } }
    }

    /// Changes a resource's item, and drops it if it is no longer needed. Returns what the journal must remember.
    ///
    /// - Parameter request: Creates the item if there is none.
    mutating func update(
        _ resource: String, creatingFrom request: OperationRequest? = nil, _ change: (inout InventoryItem) -> Void
    ) -> JournalNote? {
        let old = items[resource]
        guard var item = old ?? request.map(InventoryItem.init) else { return nil }
        change(&item)
        items[resource] = item.isWorthKeeping ? item : nil
        if item == old { return nil }
        if item.agent.standard == .stonith ? item.isSteady : !item.endsWithDaemon && (item.needsStop || item.hasFailure)
        {
            return .active(resource, item: item.stored(id: resource).compact())
        }
        return old?.agent.isConnection == false ? .stopped(resource) : nil
    }
}
