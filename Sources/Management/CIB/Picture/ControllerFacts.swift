package import Basics
package import CIBReading
package import XMLTree

/// What the DC knows about the cluster, and the CIB does not show.
///
/// A new fact needs a property here, with its lines in `element`, `init(_:)`, `visible` and `apply`. Its source fills it in
/// `ResourceManagerNode.ownFacts`. It then reaches the scheduler, saved inputs, the other members and every tool.
///
/// The facts do not depend on the configuration, so that they also hold for a configuration that is only proposed.
package struct ControllerFacts: Sendable, Equatable {
    package enum Quorum: String, Sendable {
        case present
        /// The daemon has not had quorum since it started.
        case awaited
        case lost
    }

    /// Why the partition may do less than `no-quorum-policy` allows.
    package enum Restraint: String, Sendable, CaseIterable {
        /// The daemon before a crash would have kept quorum with these votes, and its resources with it.
        case waitsAfterCrash = "waits-after-crash"
        /// The witness has not chosen this node.
        case lostAtWitness = "lost-at-witness"
        /// A node in the ring runs Pacemaker. It looks unclean, but is healthy and may be running resources.
        case pacemakerRuns = "pacemaker-runs"
    }

    /// A node that is not a member, and may still hold resources. See docs/development/holdings.md.
    package struct Holder: Sendable, Equatable {
        package var node: NamedNode
        /// What it has left running in a clean shutdown, or `nil` if it was lost.
        package var leftRunning: [String]?

        package init(_ node: NamedNode, leftRunning: [String]?) {
            self.node = node
            self.leftRunning = leftRunning
        }
    }

    /// A resource's history or start on one node.
    package struct Place: Sendable, Hashable, Comparable {
        /// The ID in the operation history.
        package var resource: String
        /// The node's name.
        package var node: String

        package init(_ resource: String, on node: String) {
            self.resource = resource
            self.node = node
        }

        package static func < (left: Place, right: Place) -> Bool {
            (left.resource, left.node) < (right.resource, right.node)
        }
    }

    /// `nil` if only the CIB can tell. Its `have-quorum` may be outdated, because a change that a partition has delayed can
    /// overwrite it.
    package var quorum: Quorum?
    package var restraints: Set<Restraint> = []
    package var holders: [Holder] = []
    package var deleted = DeletedResources()
    /// The histories that a probe must confirm, because a maintenance has ended.
    package var unverified: Set<Place> = []
    /// The starts that wait for the end of a restart backoff.
    package var delayedStarts: Set<Place> = []
    /// By how many seconds the other members' clocks are ahead, by node name. Each node has its own, so `element` leaves it out.
    package var clockDifferences: [String: Int64] = [:]

    /// Creates the facts of a cluster of which nothing but the CIB is known.
    package init() {}

    /// Returns the facts that concern only nodes and resources which a user may see.
    package func visible(nodes showsNode: (String) -> Bool, resources showsResource: (String) -> Bool) -> Self {
        var facts = self
        facts.holders = holders.filter { showsNode($0.node.name) && ($0.leftRunning ?? []).allSatisfy(showsResource) }
        // ACLs cannot grant the right to see what is no longer configured.
        facts.deleted = DeletedResources()
        facts.unverified = unverified.filter { showsNode($0.node) && showsResource($0.resource) }
        facts.delayedStarts = delayedStarts.filter { showsNode($0.node) && showsResource($0.resource) }
        facts.clockDifferences = clockDifferences.filter { showsNode($0.key) }
        return facts
    }
}

// MARK: - Between nodes, and in the API

extension ControllerFacts {
    package var element: XMLElement {
        func list(_ name: String, _ places: Set<Place>) -> [XMLElement] {
            places.sorted().map { XMLElement(name, ["resource": $0.resource, "node": $0.node]) }
        }
        var children = Restraint.allCases.filter(restraints.contains).map {
            XMLElement("restraint", ["id": $0.rawValue])
        }
        children += holders.map { holder in
            XMLElement(
                holder.leftRunning == nil ? "lost" : "departed",
                ["id": holder.node.id.description, "node": holder.node.name],
                children: (holder.leftRunning ?? []).map { XMLElement("running", ["id": $0]) })
        }
        children += list("unverified", unverified) + list("delayed", delayedStarts)
        if !deleted.isEmpty { children.append(deleted.element) }
        return XMLElement("facts", ["quorum": quorum?.rawValue], children: children)
    }

    /// Reads what `element` has written. What is malformed or unknown is ignored.
    package init(_ element: XMLElement) {
        func places(_ name: String) -> Set<Place> {
            Set(element.children(name).map { Place($0["resource"] ?? "", on: $0["node"] ?? "") })
        }
        quorum = element["quorum"].flatMap(Quorum.init)
        restraints = Set(element.children("restraint").compactMap { $0.id.flatMap(Restraint.init) })
        holders = element.children.filter { $0.name == "lost" || $0.name == "departed" }.compactMap { holder in
            guard let id = holder.id.flatMap({ UInt32($0) }), let name = holder["node"] else { return nil }
            let running = holder.name == "lost" ? nil : holder.children.compactMap(\.id)
            return Holder(NamedNode(id: NodeID(id), name: name), leftRunning: running)
        }
        unverified = places("unverified")
        delayedStarts = places("delayed")
        deleted = element.child(DeletedResources.elementName).map { DeletedResources($0) } ?? DeletedResources()
    }
}

// MARK: - For the scheduler

extension ControllerFacts {
    /// Writes the facts into a copy of the CIB, in a form that Pacemaker's tools either understand or ignore.
    ///
    /// - Parameter options: Returns the cluster options in effect. Most facts can do without them.
    package func apply(to cib: inout XMLElement, options: () -> [String: String]) {
        func option(_ name: String) -> String { OptionTable.cluster.value(name, in: options()) ?? "" }
        applyQuorum(to: &cib) { option("no-quorum-policy").lowercased() == "ignore" }
        // With fencing disabled, the administrator has chosen to take a lost node for a dead one.
        if !holders.isEmpty, Bool(flagText: option("fencing-enabled")) != false {
            for holder in holders where holder.isHidden(in: cib) { holder.markUnclean(in: &cib) }
        }
        HistoryClocks(clockDifferences).align(&cib)
        UnitDefaults.request(in: &cib)
        if !deleted.isEmpty { deleted.write(to: &cib) }
        markUnverified(in: &cib)
        if !delayedStarts.isEmpty {
            DelayedStarts(delayedStarts.sorted().map { ($0.resource, $0.node) }).write(to: &cib)
        }
    }
}
