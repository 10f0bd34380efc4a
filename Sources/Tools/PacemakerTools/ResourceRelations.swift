internal import Basics
internal import CIBReading
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// The location and colocation constraints that affect a resource, including those of colocated resources.
///
/// - Source: `crm_resource --constraints` and `--stack` of Pacemaker 2.1.5.
struct ResourceRelations {
    /// A resource's score on a node, and the ID of the constraint or rule that sets it.
    private struct Preference {
        var resource: String
        var node: String
        var score: String
        var id: String
    }

    private let preferences: [Preference]
    private let colocations: [ColocatedPair]
    /// Whether to follow colocations recursively.
    private let isRecursive: Bool

    init(_ configuration: XMLElement, isRecursive: Bool, at time: WallTime) {
        let constraints = configuration.child("constraints")
        let rules = ConfigurationReader(configuration, clock: CivilClock(now: time, offset: 0))
        let nodes = configuration.child("nodes")?.children.compactMap { $0["uname"] } ?? []
        // List the newest first, as Pacemaker does.
        let locations: [XMLElement] = (constraints?.children("rsc_location") ?? []).reversed()
        preferences = locations.flatMap { location -> [Preference] in
            var found: [Preference] = []
            for (resource, score) in Self.resources(of: location, in: configuration) {
                if let node = location["node"] {
                    found.append(Preference(resource: resource, node: node, score: score, id: location.id ?? ""))
                }
                for rule in location.children("rule") {
                    for node in nodes where rules.passes(rule, nodeAttributes: ["#uname": node]) {
                        found.append(
                            Preference(resource: resource, node: node, score: rule["score"] ?? "", id: rule.id ?? ""))
                    }
                }
            }
            return found
        }
        colocations = (constraints?.children("rsc_colocation") ?? []).flatMap(ColocatedPair.pairs(of:))
        self.isRecursive = isRecursive
    }

    /// Returns the resources that a location constraint applies to (by ID, pattern or set), each with its score.
    private static func resources(
        of location: XMLElement, in configuration: XMLElement
    ) -> [(resource: String, score: String)] {
        let score = location["score"] ?? ""
        var found: [(resource: String, score: String)] = []
        if let resource = location["rsc"] { found.append((resource, score)) }
        if let text = location["rsc-pattern"] {
            guard let pattern = ResourcePattern(text) else { return [] }
            for resource in configuration.child("resources")?.children ?? [] {
                if let id = resource.id, pattern.captures(in: id) != nil { found.append((id, score)) }
            }
        }
        for set in location.children("resource_set") {
            for member in set.children {
                if let id = member.id { found.append((id, set["score"] ?? score)) }
            }
        }
        return found
    }

    private enum Direction: CaseIterable {
        /// The resources whose placement depends on this resource.
        case dependents
        /// The resources on which this resource's placement depends.
        case primaries

        func own(_ pair: ColocatedPair) -> String { self == .dependents ? pair.primary : pair.dependent }
        func other(_ pair: ColocatedPair) -> String { self == .dependents ? pair.dependent : pair.primary }

        func title(_ id: String) -> String {
            self == .dependents ? "Resources colocated with \(id)" : "Resources \(id) is colocated with"
        }
    }

    /// Returns the resources whose placement depends on `id`, directly or indirectly, through colocations with a
    /// positive score. Each resource is listed after the one that it depends on.
    func dependents(of id: String) -> [String] {
        var found = [id]
        func follow(_ id: String) {
            for pair in colocations where pair.primary == id && TextValue.score(pair.score).map({ $0 > .zero }) == true
            {
                guard !found.contains(pair.dependent) else { continue }
                found.append(pair.dependent)
                follow(pair.dependent)
            }
        }
        follow(id)
        return Array(found.dropFirst())
    }

    func report(_ id: String, _ output: inout ToolOutput) {
        output.begin(nil, XMLElement("constraints"))
        reportLocations(of: id, depth: 0, &output)
        for direction in Direction.allCases { follow(direction, from: id, passed: [id], depth: 0, &output) }
        output.end()
    }

    private func reportLocations(of id: String, depth: Int, _ output: inout ToolOutput) {
        let own = preferences.filter { $0.resource == id }
        guard !own.isEmpty else { return }
        title("Locations", depth, &output)
        for one in own {
            line("Node \(one.node) (score=\(one.score), id=\(one.id), rsc=\(id))", depth, &output)
            output.add(XMLElement("rsc_location", ["node": one.node, "rsc": id, "id": one.id, "score": one.score]))
        }
    }

    private func follow(
        _ direction: Direction, from id: String, passed: Set<String>, depth: Int, _ output: inout ToolOutput
    ) {
        let next = colocations.filter { direction.own($0) == id }.sorted { direction.other($0) < direction.other($1) }
        guard !next.isEmpty else { return }
        title(direction.title(id), depth, &output)
        for colocation in next {
            let other = direction.other(colocation)
            let isLoop = passed.contains(other)
            var role = ""
            if let primaryRole = colocation.primaryRole {
                role = "\(direction == .dependents ? "needs" : "with") role=\(primaryRole), "
            }
            let reason = isLoop ? "id=\(colocation.id) - loop" : "score=\(colocation.score), \(role)id=\(colocation.id)"
            line("\(other) (\(reason))", depth, &output)
            output.add(colocation.element)
            guard !isLoop else { continue }
            reportLocations(of: other, depth: depth + 2, &output)
            if isRecursive {
                follow(direction, from: other, passed: passed.union([other]), depth: depth + 2, &output)
            }
        }
    }

    private func title(_ text: String, _ depth: Int, _ output: inout ToolOutput) {
        output.verbatim(indented(text + ":\n", depth))
    }

    private func line(_ text: String, _ depth: Int, _ output: inout ToolOutput) {
        output.verbatim(indented(text + "\n", depth + 1))
    }

    private func indented(_ text: String, _ depth: Int) -> String {
        depth == 0 ? text : String(repeating: "  ", count: depth) + "* " + text
    }
}

extension ResourceValue {
    /// Sets the value, or deletes it if `value` is `nil`, and reports what was changed.
    ///
    /// - Parameter isRecursive: Whether to also set a meta attribute on the resources colocated with this one.
    func change(
        to value: String?, of id: String, forces: Bool, isRecursive: Bool, _ session: Session,
        _ output: inout ToolOutput
    ) throws(CommandFailure) {
        var lines: [String] = []
        var settings: [XMLElement] = []
        try session.editor.edit(checks: false) { draft throws(CommandFailure) in
            lines = try change(to: value, of: id, forces: forces, &draft)
            // A meta attribute may have been set on the resource's clone instead.
            settings =
                [id, draft.outermost(id)].compactMap { draft.resource($0) }.map(self.settings(in:)).first {
                    !$0.isEmpty
                } ?? []
            guard isRecursive, value != nil, setName == "meta_attributes" else { return }
            let dependents = ResourceRelations(draft.configuration, isRecursive: true, at: session.facilities.now())
                .dependents(of: id)
            let usual = ResourceValue(name: name, setName: setName)
            for dependent in dependents { lines += try usual.change(to: value, of: dependent, forces: forces, &draft) }
        }
        for line in lines { output.remark(line) }
        guard output.form == .xml, output.api.hasResourceSettings, value != nil else { return }
        output.add(XMLElement("resource-settings", children: settings))
    }

    /// Returns an element for each resource in a tree that has this value, with only the value and its set as content.
    private func settings(in tree: XMLElement) -> [XMLElement] {
        let sets = tree.children(setName).compactMap { set in
            set.children("nvpair").first { $0["name"] == name }.map {
                XMLElement(setName, ["id": set.id], children: [$0])
            }
        }
        let own = sets.first { setID == nil || $0.id == setID }.map {
            [XMLElement(tree.name, ["id": tree.id], children: [$0])]
        }
        return (own ?? []) + tree.children.filter { ["primitive", "group"].contains($0.name) }.flatMap(settings(in:))
    }
}
