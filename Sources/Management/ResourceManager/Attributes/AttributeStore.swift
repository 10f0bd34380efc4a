internal import APIMessages
import Basics
import CIB

/// Stores private and dampened transient node attributes. Private attributes are never written to the CIB. Dampened
/// ones are written once they have been unchanged for their dampening delay.
///
/// The store is the same on every member, because all members apply the same changes in the same order. After every
/// membership change, the store is rebuilt from the values that each member sends for itself in its `Hello` message. A
/// joining node therefore learns all values, and the values of a lost node disappear. Every member also sends the values
/// of all remote nodes, so these survive the loss of any member.
///
/// - Source: behavior of Pacemaker 2.1.5's attribute daemon.
struct AttributeStore: Sendable {
    /// The settings of an attribute that apply on all nodes: its dampening delay, whether it is private, and its
    /// attribute set.
    struct DampeningPolicy: Sendable, Equatable {
        var delay: Duration = .zero
        var isPrivate = false
        /// The ID of the attribute's set in the CIB, or `nil` for the default set.
        var set: String?
    }

    enum Value: Sendable, Equatable {
        case text(String)
        /// The value was deleted, but may still be in the CIB.
        case removed
    }

    /// A private or dampened attribute as one member sends it to the others after a membership change: its name, its
    /// settings, and its value on the sending node.
    struct Entry: Sendable, Equatable {
        var name: String
        var policy: DampeningPolicy
        var value: Value?
    }

    /// A remote node's value of a private or dampened attribute, as one member sends it to the others after a
    /// membership change.
    struct RemoteEntry: Sendable, Equatable {
        var node: String
        var generation: UInt64
        var name: String
        var value: Value
        /// Whether the sender hosts the connection to the node. If members disagree, its value wins.
        var isFromHost: Bool
    }

    /// When a change must be written to the CIB.
    enum Writing: Equatable {
        case never
        case now
        /// After this delay, unless the attribute changes again first.
        case after(Duration)
    }

    private struct Attribute: Sendable {
        var policy: DampeningPolicy
        var values: [AttributeOwner: Value] = [:]
    }

    private static let deletedLimit = 100

    private var attributes: [String: Attribute] = [:]
    /// The attributes that the members have sent in their `Hello` messages since the last membership change. This
    /// dictionary replaces `attributes` once every member's message has arrived.
    private var announced: [String: Attribute] = [:]
    /// The changed attributes that have not been written to the CIB yet. Each has a timer running on this node.
    private var waiting: Set<String> = []

    // MARK: Changes

    func contains(_ name: String) -> Bool { attributes[name] != nil }

    /// Returns whether a change leaves an existing attribute's `DampeningPolicy` as it is.
    func changesOnlyValue(_ change: NodeAttributeChange) -> Bool {
        attributes[change.name].map { change.part == .value || change.part == .both && change.delay == $0.policy.delay }
            ?? false
    }

    /// Checks that setting a private or dampened attribute would stay within the total size limit for such attributes.
    /// A change that does not make the value longer is always accepted.
    ///
    /// - Throws: `.invalid` if the limit would be exceeded.
    func checkRoom(for change: NodeAttributeChange, node: AttributeOwner) throws(ClientFailure) {
        let added = RequestLimits.size(ofAttribute: change.name, change.value)
        let replaced = attributes[change.name].map {
            RequestLimits.size(ofAttribute: change.name, $0.values[node]?.text)
        }
        if let replaced, added <= replaced { return }
        var bytes = added - (replaced ?? 0)
        for (name, attribute) in attributes {
            bytes += RequestLimits.size(ofAttribute: name, attribute.policy.set)
            for value in attribute.values.values { bytes += value.text?.utf8.count ?? 0 }
        }
        try RequestLimits.check("private and dampened node attributes", bytes: bytes, limit: RequestLimits.attributes)
    }

    /// Applies a change to an attribute of `node`. Every member applies the same changes.
    ///
    /// - Parameter recorded: What the CIB contains. `value` is the attribute's value for `node`, and `isKnown` is
    ///   whether any node has the attribute.
    /// - Returns: When the attribute must be written to the CIB: now, after its dampening delay, or never.
    mutating func apply(
        _ change: NodeAttributeChange, node: AttributeOwner, recorded: (value: String?, isKnown: Bool)
    ) -> Writing {
        if change.part == .refresh { return waiting.remove(change.name) == nil ? .never : .now }
        let known = attributes[change.name]
        if known == nil, !recorded.isKnown, change.part == .delay { return .never }
        var attribute =
            known
            ?? Attribute(
                policy: recorded.isKnown
                    ? DampeningPolicy(set: change.set)
                    : DampeningPolicy(delay: change.delay ?? .zero, isPrivate: change.isPrivate, set: change.set))
        var isDelayChanged = false
        if change.part != .value, let delay = change.delay, delay != attribute.policy.delay {
            attribute.policy.delay = delay
            isDelayChanged = true
        }
        var isChanged = false
        if change.part != .delay {
            let present = attribute.values[node]?.text ?? (attribute.values[node] == nil ? recorded.value : nil)
            let value = change.value.map { ValueIncrement.value($0, of: "value", from: present) }
            isChanged = present != value
            if isChanged { attribute.values[node] = value.map { .text($0) } ?? .removed }
        }
        attributes[change.name] = attribute
        if attribute.policy.isPrivate { return .never }
        // Otherwise a client that keeps changing the delay could keep the value out of the CIB forever.
        let isOverdue = isDelayChanged && waiting.contains(change.name)
        if !isChanged && !isOverdue { return .never }
        if isOverdue || attribute.policy.delay == .zero {
            waiting.remove(change.name)
            return .now
        }
        waiting.insert(change.name)
        return .after(attribute.policy.delay)
    }

    /// Forgets the attributes that have no value on any node, once there are many. Until then, queries list their names, and
    /// a new value gets the old settings, as with Pacemaker.
    mutating func forgetDeleted(unless isInCIB: (String) -> Bool) {
        let deleted = attributes.filter { $1.values.values.allSatisfy { $0 == .removed } && !waiting.contains($0) }.keys
        guard deleted.count > Self.deletedLimit else { return }
        for name in deleted where !isInCIB(name) { attributes[name] = nil }
    }

    /// Ends an attribute's dampening delay, so that its value can be written to the CIB.
    mutating func elapsed(_ name: String) { waiting.remove(name) }

    /// Removes the values of the nodes for which `isObsolete` returns `true`.
    mutating func removeValues(where isObsolete: (AttributeOwner) -> Bool) {
        for (name, attribute) in attributes {
            for node in attribute.values.keys where isObsolete(node) { attributes[name]?.values[node] = nil }
        }
    }

    // MARK: Queries

    /// Returns a node's stored values, sorted by name.
    func values(of node: AttributeOwner) -> [(name: String, value: Value)] {
        attributes.keys.sorted().compactMap { name in attributes[name]?.values[node].map { (name, $0) } }
    }

    /// Returns the attribute values of a node that are ready to be written to the CIB. Private attributes are left out,
    /// and so are attributes whose dampening delay has not elapsed yet.
    func recordedValues(of node: AttributeOwner) -> [(name: String, value: Value, set: String?)] {
        values(of: node).compactMap { name, value in
            guard !waiting.contains(name), let policy = attributes[name]?.policy, !policy.isPrivate else {
                return nil
            }
            return (name, value, policy.set)
        }
    }

    // MARK: Members

    /// Returns all stored attributes with their values on `node`, for that node's `Hello` message.
    func entries(of node: NodeID) -> [Entry] {
        attributes.keys.sorted().compactMap { name in
            attributes[name].map { Entry(name: name, policy: $0.policy, value: $0.values[.member(node)]) }
        }
    }

    /// Returns the values of all remote nodes, for a `Hello` message.
    ///
    /// - Parameter hosted: The remote nodes that this node is connected to.
    func remoteEntries(hosted: [String]) -> [RemoteEntry] {
        var entries: [RemoteEntry] = []
        for (name, attribute) in attributes {
            for case (.remote(let node, let generation), let value) in attribute.values {
                entries.append(
                    RemoteEntry(
                        node: node, generation: generation, name: name, value: value, isFromHost: hosted.contains(node))
                )
            }
        }
        return entries.sorted { ($0.name, $0.node, $0.generation) < ($1.name, $1.node, $1.generation) }
    }

    mutating func groupChanged() { announced = [:] }

    mutating func announced(_ entries: [Entry], remote: [RemoteEntry], by node: NodeID) {
        for entry in entries {
            // If merging partitions store an attribute differently, the first announcement wins.
            announced[entry.name, default: Attribute(policy: entry.policy)].values[.member(node)] = entry.value
        }
        for entry in remote {
            let owner = AttributeOwner.remote(entry.node, generation: entry.generation)
            if entry.isFromHost || announced[entry.name]?.values[owner] == nil {
                announced[entry.name]?.values[owner] = entry.value
            }
        }
    }

    /// Replaces the stored attributes with those that the members sent in their `Hello` messages after a membership
    /// change. Call this once every member's message has arrived.
    mutating func established() {
        attributes = announced
        waiting.formIntersection(attributes.keys)
    }
}

extension AttributeStore.Value {
    /// The value as text, or `nil` if it was deleted.
    var text: String? { if case .text(let text) = self { text } else { nil } }
}
