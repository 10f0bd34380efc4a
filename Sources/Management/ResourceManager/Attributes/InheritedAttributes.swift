import Agents
import Basics
import CIB
import CIBReading
import XMLTree

/// This node's transient attributes as the journal keeps them, so that a daemon which restarts next to running resources
/// does not lose their connectivity attributes and promotion scores.
struct InheritedAttributes: Sendable, Equatable {
    /// How the previous daemon has ended.
    enum Ending {
        /// Only the attributes of agents and administrators are passed on.
        case exit
        /// The cluster's own are passed on too. Resources would otherwise return to where they have failed, and be restarted
        /// after another unfencing.
        case crash

        fileprivate func passesOn(_ name: String) -> Bool {
            if ["shutdown", "#feature-set"].contains(name) || name.hasPrefix(ProvidedAttributes.deletionPrefix) {
                return false
            }
            return self == .crash || !name.hasPrefix("#") && name != "terminate" && FailureAttribute.parse(name) == nil
        }
    }

    /// The attributes that are in the CIB.
    private var recorded = RecordedAttributes()
    /// The private and dampened attributes that have a value on this node.
    private(set) var stored: [AttributeStore.Entry] = []

    init() {}

    /// - Parameter state: This node's `node_state`.
    init(of state: RecordedNode, stored: [AttributeStore.Entry]) {
        recorded = Self.inheritable(state.attributes, after: .crash)
        self.stored = stored.filter { $0.value?.text != nil && Ending.exit.passesOn($0.name) }
    }

    /// Reads what `element` has written. Anything malformed is ignored.
    init(_ element: XMLElement, after ending: Ending) {
        recorded = Self.inheritable(RecordedAttributes(in: element), after: ending)
        stored = element.children("stored").compactMap { entry in
            guard let name = entry["name"], let value = entry["value"] else { return nil }
            let policy = AttributeStore.DampeningPolicy(
                delay: .milliseconds(UInt32(entry["delay"] ?? "") ?? 0), isPrivate: entry["private"] == "true",
                set: entry["set"])
            return AttributeStore.Entry(name: name, policy: policy, value: .text(value))
        }
    }

    var element: XMLElement {
        let entries = stored.map {
            XMLElement(
                "stored",
                [
                    "name": $0.name, "value": $0.value?.text, "delay": String($0.policy.delay.milliseconds),
                    "private": String($0.policy.isPrivate), "set": $0.policy.set,
                ])
        }
        return XMLElement("attributes", children: [recorded.element()] + entries)
    }

    /// Returns a `node_state` that has only these attributes.
    func state(of node: NamedNode) -> RecordedNode {
        var state = RecordedNode(id: node.id.stateID, name: node.name)
        state.attributes = recorded
        return state
    }

    /// Returns this daemon's `node_state` with the changes that others have made to that of its predecessor.
    static func applying(changesIn former: RecordedNode, to state: RecordedNode, followsCrash: Bool) -> RecordedNode {
        // The DC puts an absent node into maintenance mode only until it returns (`HoldingRules`).
        var theirs = former.attributes
        theirs.removeAll { $0.name == "maintenance" }
        let names = Set(theirs.map(\.name))
        var state = state
        state.attributes.removeAll { attribute in
            // The members know the cluster's own attributes better: they may have cleaned up or fenced the node.
            !Ending.exit.passesOn(attribute.name) || names.contains(attribute.name)
                || names.contains(ProvidedAttributes.deletionPrefix + attribute.name)
        }
        state.attributes.sets += inheritable(theirs, after: followsCrash && former.isMember ? .crash : .exit).sets
        return state
    }

    private static func inheritable(_ attributes: RecordedAttributes, after ending: Ending) -> RecordedAttributes {
        var attributes = attributes
        attributes.removeAll { !ending.passesOn($0.name) }
        return attributes
    }
}
