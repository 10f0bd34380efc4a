package import Scheduler
internal import XMLTree

/// What a change does to services that run and to nodes: what the scheduler would do at once with the change, and not without it.
package struct ChangeImpact: Equatable {
    /// Each completes a sentence that begins with "this": `stops web on n1`, `fences n2 (reason)`.
    package private(set) var phrases: [String] = []
    /// The nodes and primitives that something happens to.
    package private(set) var concerned: Set<String> = []
    /// The nodes that each resource stops on without going elsewhere.
    package private(set) var stops: [String: Set<String>] = [:]

    /// - Parameters:
    ///   - new: the cluster with the change.
    ///   - old: the cluster as it is.
    ///   - isHeldUp: whether the cluster does none of it yet, so that nothing is on its way either.
    ///   - namesStarts: whether what merely comes up is worth a phrase, too.
    package init(
        of new: SchedulerInput, insteadOf old: SchedulerInput, isHeldUp: Bool = false, namesStarts: Bool = false
    ) {
        let before = schedule(old).summary.elements
        let after = schedule(new).summary.elements
        let fenced = Set(before.compactMap(Self.fencedNode))
        for element in after {
            guard let node = Self.fencedNode(element), !fenced.contains(node) else { continue }
            concerned.insert(node)
            phrases.append("fences \(node)" + (element["reason"].map { " (\($0))" } ?? ""))
        }
        let planned = before.compactMap(Effect.init)
        let coming = after.compactMap(Effect.init)
        let known = Set(planned)
        let groups = ResourceGroups(in: old.cib)
        let disturbed = coming.filter { effect in
            (effect.verb != nil || namesStarts && effect.action == "start") && !known.contains(effect)
        }
        for effect in disturbed where effect.action == "stop" {
            if let node = effect.from { stops[effect.resource, default: []].insert(node) }
        }
        phrases += Self.phrases(disturbed, groups) { $0.phrase($1) }
        if isHeldUp, let last = phrases.popLast() {
            phrases.append(last + " as soon as a fence device is configured or stonith-enabled is set to false")
        }
        // What is on its way somewhere may be sent elsewhere, or back.
        let kept = Set(coming)
        let ended = planned.filter { effect in
            !isHeldUp && effect.isJourney && !kept.contains(effect)
                && !coming.contains { $0.verb != nil && $0.resource == effect.resource }
        }
        concerned.formUnion((disturbed + ended).map(\.resource))
        phrases += Self.phrases(ended.map(\.withoutOrigin), groups) { effect, names in
            "cancels the pending placement of \(names) on \(effect.to ?? ""), which may cause a restart"
        }
    }

    /// Names resources that run and are no longer configured, unless more is known of what happens to them.
    package mutating func add(abandoned resources: [String]) {
        let others = resources.filter { !concerned.contains($0) }
        guard !others.isEmpty else { return }
        concerned.formUnion(others)
        phrases.append("removes \(ResourceGroups().sentence(others)) from the configuration while still running")
    }

    /// Letting a node in to its disks disturbs nobody.
    private static func fencedNode(_ element: XMLElement) -> String? {
        guard element.name == "node_action", let task = element["task"], task.hasPrefix("Fence"), task != "Fence (on)"
        else { return nil }
        return element["node"]
    }

    /// One phrase for all resources that the same happens to, in the order in which they first appear.
    private static func phrases(
        _ effects: [Effect], _ groups: ResourceGroups, _ phrase: (Effect, String) -> String
    ) -> [String] {
        var kinds: [Effect] = []
        var resources: [Effect: [String]] = [:]
        for effect in effects {
            var kind = effect
            kind.resource = ""
            if resources[kind] == nil { kinds.append(kind) }
            if resources[kind]?.contains(effect.resource) != true {
                resources[kind, default: []].append(effect.resource)
            }
        }
        return kinds.map { kind in phrase(kind, groups.sentence(resources[kind] ?? [])) }
    }
}

/// What happens to one resource.
private struct Effect: Hashable {
    var action: String
    /// Instances of a clone have its name: which number they bear says nothing.
    var resource: String
    var from: String?
    var to: String?

    /// `nil` for what cannot be done now, and for what concerns a node.
    init?(_ element: XMLElement) {
        guard element.name == "rsc_action", element["blocked"] == nil, let action = element["action"],
            let id = element["resource"]
        else { return nil }
        self.action = action
        resource = baseName(id)
        from = element["source"] ?? (action == "stop" ? element["node"] : nil)
        to = element["dest"] ?? (action == "start" ? element["node"] : nil)
    }

    /// What is done to somebody who uses the service; `nil` when that is nothing.
    var verb: String? {
        switch action {
        case "stop": "stops"
        case "move": "moves"
        case "migrate": "migrates"
        case "restart", "recover": to == nil || to == from ? "restarts" : "moves"
        case "re-promote": "demotes and re-promotes"
        case "demote": "demotes"
        default: nil
        }
    }

    /// The same for all that goes to that node, from wherever.
    var withoutOrigin: Effect {
        var copy = self
        (copy.action, copy.from) = ("", nil)
        return copy
    }

    /// Whether it brings a service to a node where it is not.
    var isJourney: Bool { action == "start" || (to != nil && to != from) }

    func phrase(_ names: String) -> String {
        let isAtOnePlace = from == nil || to == nil || to == from
        let way = isAtOnePlace ? (from ?? to).map { " on \($0)" } : " from \(from ?? "") to \(to ?? "")"
        return "\(verb ?? "\(action)s") \(names)" + (way ?? "")
    }
}
