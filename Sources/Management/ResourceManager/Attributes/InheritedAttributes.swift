import Agents
import Basics
import CIB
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

    /// The sets of the node's `transient_attributes` element.
    private var sets: [XMLElement] = []
    /// The private and dampened attributes that have a value on this node.
    private(set) var stored: [AttributeStore.Entry] = []

    init() {}

    /// - Parameter state: This node's `node_state`.
    init(of state: XMLElement, stored: [AttributeStore.Entry]) {
        sets = Self.inheritable(in: state, after: .crash)
        self.stored = stored.filter { $0.value?.text != nil && Ending.exit.passesOn($0.name) }
    }

    /// Reads what `element` has written. Anything malformed is ignored.
    init(_ element: XMLElement, after ending: Ending) {
        sets = Self.inheritable(in: element, after: ending)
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
        return XMLElement("attributes", children: [XMLElement("transient_attributes", children: sets)] + entries)
    }

    /// Returns a `node_state` that has only these attributes.
    func state(of node: NamedNode) -> XMLElement {
        let attributes = XMLElement("transient_attributes", ["id": node.id.stateID], children: sets)
        return XMLElement("node_state", ["id": node.id.stateID, "uname": node.name], children: [attributes])
    }

    /// Returns this daemon's `node_state` with the changes that others have made to that of its predecessor.
    static func applying(changesIn former: XMLElement, to state: XMLElement, followsCrash: Bool) -> XMLElement {
        let ending: Ending = followsCrash && former["in_ccm"] == "true" ? .crash : .exit
        // The DC puts an absent node into maintenance mode only until it returns (`HoldingRules`).
        var former = former
        former.withChild("transient_attributes") { all in
            for index in all.children.indices { all.children[index].removeChildren { $0["name"] == "maintenance" } }
        }
        let changed = inheritable(in: former, after: ending)
        let names = Set(
            (former.child("transient_attributes")?.children ?? []).flatMap(\.children).compactMap { $0["name"] })
        var state = state
        state.withChild("transient_attributes") { own in
            for index in own.children.indices {
                own.children[index].removeChildren { pair in
                    let name = pair["name"] ?? ""
                    // The members know the cluster's own attributes better: they may have cleaned up or fenced the node.
                    return !Ending.exit.passesOn(name) || names.contains(name)
                        || names.contains(ProvidedAttributes.deletionPrefix + name)
                }
            }
            own.children += changed
        }
        return state
    }

    private static func inheritable(in state: XMLElement, after ending: Ending) -> [XMLElement] {
        (state.child("transient_attributes")?.children ?? []).map { set in
            var set = set
            set.removeChildren { !ending.passesOn($0["name"] ?? "") }
            return set
        }
    }

}
