internal import APIMessages
import CIB
import ClusterTypes

/// Node attributes, lasting until their node leaves, of which the document does not tell all: private ones are never in it, and those
/// with a delay come into it once nobody has changed them for that long.
///
/// The same on every member: changes come in the agreed order, and after every change of the group each member says what its own
/// node has (see `Hello`). So a node that joins knows all, and of a node that is lost nothing remains.
///
/// - Source: behaviour of Pacemaker 2.1.5's attribute daemon.
struct HeldAttributes: Sendable {
    /// How an attribute is kept, on all nodes alike.
    struct Keeping: Sendable, Equatable {
        var delay: Duration = .zero
        var isPrivate = false
        /// The id of the set that holds it in the document; `nil` for the usual one.
        var set: String?
    }

    enum Value: Sendable, Equatable {
        case text(String)
        /// There was one, and the document may still have it.
        case removed
    }

    /// What a member says about an attribute: how it is kept, and what its own node has.
    struct Entry: Sendable, Equatable {
        var name: String
        var keeping: Keeping
        var value: Value?
    }

    /// When the document must tell of a change.
    enum Writing: Equatable {
        case never
        case now
        /// Unless there is another change before that.
        case after(Duration)
    }

    private struct Attribute: Sendable {
        var keeping: Keeping
        var values: [NodeID: Value] = [:]
    }

    private var attributes: [String: Attribute] = [:]
    /// What the members of a new group have said so far.
    private var announced: [String: Attribute] = [:]
    /// Changed, and not told to the document yet: timers run for them on this node.
    private var waiting: Set<String> = []

    // MARK: Changes

    func contains(_ name: String) -> Bool { attributes[name] != nil }

    /// Checks a change before it is sent. Changing what is there to something no longer is always possible.
    ///
    /// - Throws: `.invalid` when the attributes would exceed their limit.
    func checkRoom(for change: NodeAttributeChange, node: NodeID) throws(ClientFailure) {
        let added = RequestLimits.size(ofAttribute: change.name, change.value)
        let replaced = attributes[change.name].map {
            RequestLimits.size(ofAttribute: change.name, $0.values[node]?.text)
        }
        if let replaced, added <= replaced { return }
        var bytes = added - (replaced ?? 0)
        for (name, attribute) in attributes {
            bytes += RequestLimits.size(ofAttribute: name, attribute.keeping.set)
            for value in attribute.values.values { bytes += value.text?.utf8.count ?? 0 }
        }
        try RequestLimits.check("private and dampened node attributes", bytes: bytes, limit: RequestLimits.attributes)
    }

    /// Applies a change that all members get.
    ///
    /// - Parameter recorded: what the document says: the value of this node, and whether any node has the attribute.
    mutating func apply(
        _ change: NodeAttributeChange, node: NodeID, recorded: (value: String?, isKnown: Bool)
    ) -> Writing {
        if change.part == .refresh { return waiting.remove(change.name) == nil ? .never : .now }
        let known = attributes[change.name]
        if known == nil, !recorded.isKnown, change.part == .delay { return .never }
        var attribute =
            known
            ?? Attribute(
                keeping: recorded.isKnown
                    ? Keeping(set: change.set)
                    : Keeping(delay: change.delay ?? .zero, isPrivate: change.isPrivate, set: change.set))
        var hasOtherDelay = false
        if change.part != .value, let delay = change.delay, delay != attribute.keeping.delay {
            attribute.keeping.delay = delay
            hasOtherDelay = true
        }
        var isChanged = false
        if change.part != .delay {
            let present = attribute.values[node]?.text ?? (attribute.values[node] == nil ? recorded.value : nil)
            let value = change.value.map { ValueIncrement.value($0, of: "value", from: present) }
            isChanged = present != value
            if isChanged { attribute.values[node] = value.map { .text($0) } ?? .removed }
        }
        attributes[change.name] = attribute
        if attribute.keeping.isPrivate { return .never }
        // Else somebody who changes the delay again and again would keep the document from ever learning the value.
        let isOverdue = hasOtherDelay && waiting.contains(change.name)
        if !isChanged && !isOverdue { return .never }
        if isOverdue || attribute.keeping.delay == .zero {
            waiting.remove(change.name)
            return .now
        }
        waiting.insert(change.name)
        return .after(attribute.keeping.delay)
    }

    /// Nobody has changed the attribute for as long as its delay.
    mutating func elapsed(_ name: String) { waiting.remove(name) }

    // MARK: What is where

    /// What a node has, by name; only what is held here.
    func values(of node: NodeID) -> [(name: String, value: Value)] {
        attributes.keys.sorted().compactMap { name in attributes[name]?.values[node].map { (name, $0) } }
    }

    /// What the document must say about a node now.
    func recordedValues(of node: NodeID) -> [(name: String, value: Value, set: String?)] {
        values(of: node).compactMap { name, value in
            guard !waiting.contains(name), let keeping = attributes[name]?.keeping, !keeping.isPrivate else {
                return nil
            }
            return (name, value, keeping.set)
        }
    }

    // MARK: Members

    /// What this node tells the members of a new group.
    func entries(of node: NodeID) -> [Entry] {
        attributes.keys.sorted().compactMap { name in
            attributes[name].map { Entry(name: name, keeping: $0.keeping, value: $0.values[node]) }
        }
    }

    mutating func groupChanged() { announced = [:] }

    mutating func announced(_ entries: [Entry], by node: NodeID) {
        for entry in entries {
            // Where groups merge that keep an attribute differently, the first to speak is right.
            announced[entry.name, default: Attribute(keeping: entry.keeping)].values[node] = entry.value
        }
    }

    /// All members have spoken.
    mutating func established() {
        attributes = announced
        waiting.formIntersection(attributes.keys)
    }
}

extension HeldAttributes.Value {
    /// `nil` for one that was removed.
    var text: String? { if case .text(let text) = self { text } else { nil } }
}
