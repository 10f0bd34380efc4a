internal import Basics
internal import CIBReading
internal import XMLTree

/// Checks a restricted user's change by what it does, after the ACLs have permitted the elements that it touches.
///
/// An element that a user may write can affect others through references, templates and defaults, and a permission that
/// names an ID matches any element that is given that ID.
struct ChangeEffects {
    /// The meta-attributes that make root run a command or look at files. The right to change meta-attributes is
    /// commonly granted only so that operators can start and stop resources.
    private static let privilegedNames: Set = ["health-check", "required-files"]
    /// The meta-attributes that name the agent or reach it, and those that define a guest node, which receives
    /// parameters and acts as the user of its name.
    private static let agentNames: Set = [
        "class", "provider", "type", "clone", "external-ip", "remote-node", "remote-addr", "remote-port",
    ]

    let old: CIBDocument
    let new: CIBDocument
    let rules: ACLPermissions
    /// The user's access to `old`.
    let access: AccessTree

    /// - Parameter isFromClient: `false` if the daemon has generated the edits for a request of the user.
    /// - Throws: `.forbidden`. The message names nothing that is hidden from the user.
    func check(isFromClient: Bool) throws(CIBFailure) {
        guard references(in: new.status).isSubset(of: references(in: old.status)) else {
            throw refusal("add an id-ref to the status section")
        }
        let (before, after) = (PossibleValues(old.configuration), PossibleValues(new.configuration))
        if old.configuration != new.configuration {
            try checkPrivilegedSettings(before, after)
            try checkRootPowers(before, after)
            try checkNodeTypes()
            try checkReferences(in: old.root, access, remaining: references(in: new.root), before, after)
        }
        if isFromClient { try checkNewNodes() }
        try checkNodeAttributes(before, after, isFromClient: isFromClient)
    }

    private func refusal(_ action: String) -> CIBFailure {
        CIBFailure(.forbidden, "the ACLs do not permit user \"\(rules.subject.user)\" to \(action)")
    }

    private func checkPrivilegedSettings(_ before: PossibleValues, _ after: PossibleValues) throws(CIBFailure) {
        let present = before.metaAttributes(named: Self.privilegedNames)
        let changed = after.metaAttributes(named: Self.privilegedNames).filter { present[$0] != $1 }
        guard let name = changed.keys.map(\.name).min() else { return }
        throw CIBFailure(
            .forbidden,
            "only root and hacluster may set \(name) while ACLs are enabled, not user \"\(rules.subject.user)\"")
    }

    private func checkRootPowers(_ before: PossibleValues, _ after: PossibleValues) throws(CIBFailure) {
        var used = RootPower.used(from: old.root, to: new.root)
        if before.metaAttributes(named: Self.agentNames) != after.metaAttributes(named: Self.agentNames) {
            used.insert(.resources)
        }
        let held = try RootPower.granted(by: rules, in: old.root)
        if let missing = used.subtracting(held).min() {
            throw refusal("change \(missing), which is equivalent to root access")
        }
        guard held.isEmpty, !RootPower.gained(from: old.root, to: new.root).isEmpty else { return }
        throw refusal("make a change after which a role would be equivalent to root access")
    }

    // MARK: - References

    private func references(in element: XMLElement) -> Set<String> {
        guard !element.isKind(.history) else { return [] }
        return element.children.reduce(into: element["id-ref"].map { [$0] } ?? []) { $0.formUnion(references(in: $1)) }
    }

    /// Requires write access to each `id-ref` whose target changes.
    private func checkReferences(
        in element: XMLElement, _ access: AccessTree, remaining: Set<String>, _ before: PossibleValues,
        _ after: PossibleValues
    ) throws(CIBFailure) {
        guard !remaining.isEmpty, !element.isKind(.history) else { return }
        if let id = element["id-ref"], remaining.contains(id), access.level < .write,
            before.expanded(element) != after.expanded(element)
        {
            throw refusal("change an element that is used elsewhere through an id-ref that this user may not write")
        }
        for (child, access) in zip(element.children, access.children) {
            try checkReferences(in: child, access, remaining: remaining, before, after)
        }
    }

    // MARK: - Nodes

    /// The scheduler would fence a node that it has never seen, and a fence device may reach a host of that name.
    private func checkNewNodes() throws(CIBFailure) {
        func nodes(in cib: CIBDocument) -> Set<[String?]> {
            let entries = (cib.section(.nodes)?.children ?? []) + cib.status.children(kind: .node)
            return Set(entries.filter { $0["uname"] != nil }.map { [$0.id, $0["uname"]] })
        }
        guard !nodes(in: new).isSubset(of: nodes(in: old)),
            level(of: [("configuration", nil), ("resources", nil)]) < .write
        else { return }
        throw refusal("add or rename a node, which requires write access to the resources")
    }

    /// The scheduler would fence a member that it takes for a remote node without a connection.
    private func checkNodeTypes() throws(CIBFailure) {
        func nonMembers(in cib: CIBDocument) -> Set<String?> {
            Set((cib.section(.nodes)?.children ?? []).filter { $0["type"] ?? "member" != "member" }.map(\.id))
        }
        let changed = nonMembers(in: new).subtracting(nonMembers(in: old))
        for state in old.recordedNodes where changed.contains(state.id) && !state.isRemote {
            guard level(ofNode: state.id) < .write else { continue }
            throw refusal("change the type of a cluster node, which requires write access to its node_state")
        }
    }

    private func checkNodeAttributes(
        _ before: PossibleValues, _ after: PossibleValues, isFromClient: Bool
    ) throws(CIBFailure) {
        let provided = ProvidedAttributes(old.configuration)
        func isProtected(_ name: String) -> Bool { name == "terminate" || provided.contains(name) }
        let present = before.nodeAttributes(status: old.status, where: isProtected)
        let wanted = after.nodeAttributes(status: new.status, where: isProtected)
        let nodes = Set((new.status.children + (new.section(.nodes)?.children ?? [])).compactMap(\.id))
        for key in Set(present.keys).union(wanted.keys).sorted() where present[key] != wanted[key] {
            // A node that is removed takes its attributes with it.
            guard nodes.contains(key.owner) else { continue }
            if key.name == "terminate", level(ofNode: key.owner) < .write {
                throw refusal("change the attribute terminate, which requires write access to the node's node_state")
            }
            guard provided.contains(key.name), isFromClient || !key.name.hasPrefix(ProvidedAttributes.deletionPrefix)
            else { continue }
            // Renaming a resource and restoring a backup rewrite some of them, and this user could become root anyway.
            if !key.name.hasPrefix("#"), level(of: [("configuration", nil), ("resources", nil)]) == .write { continue }
            throw CIBFailure(.forbidden, ProvidedAttributes.refusal(of: key.name))
        }
    }

    private func level(ofNode id: String?) -> AccessLevel {
        level(of: [("status", nil), (StatusElement.node.rawValue, id)])
    }

    /// Returns the user's access to an element of the old CIB or, if it is missing, to its nearest ancestor.
    private func level(of path: [(name: String, id: String?)]) -> AccessLevel {
        var (element, access) = (old.root, access)
        for (name, id) in path {
            guard let index = element.childIndex(name, id: id) else { break }
            (element, access) = (element.children[index], access.children[index])
        }
        return access.level
    }
}

/// Lists every value that a setting can take, with all that decides between them. Rules are not evaluated, because a
/// value that does not apply now may apply later.
private struct PossibleValues {
    struct Key: Hashable, Comparable {
        var owner: String
        var name: String

        static func < (left: Key, right: Key) -> Bool { (left.owner, left.name) < (right.owner, right.name) }
    }

    struct Candidate: Equatable {
        var value: String?
        var score: String?
        var rules: [XMLElement]
    }

    private let configuration: XMLElement
    private let references: References

    init(_ configuration: XMLElement) { (self.configuration, references) = (configuration, References(configuration)) }

    /// Returns an element with its references replaced by their targets. `ExpandedCIBSize` bounds the result.
    func expanded(_ element: XMLElement, within enclosing: [String] = []) -> XMLElement {
        let id = element["id-ref"]
        if let id, enclosing.contains(id) { return element }
        var target = references.resolve(element)
        target.children = target.children.map { expanded($0, within: enclosing + (id.map { [$0] } ?? [])) }
        return target
    }

    /// Returns the values that each element sets itself, and those that each primitive sets or inherits.
    func metaAttributes(named names: Set<String>) -> [Key: [Candidate]] {
        var found: [Key: [Candidate]] = [:]
        func owner(_ element: XMLElement) -> String { "\(element.name) \(element.id ?? "")" }
        configuration.forEachDescendant { element in
            guard element.child("meta_attributes") != nil else { return }
            add("meta_attributes", of: element, as: owner(element), to: &found, names.contains)
        }
        guard !found.isEmpty else { return [:] }
        for primitive in ConfigurationReader(configuration).primitives() {
            add("meta_attributes", of: primitive.element, as: primitive.id, to: &found, names.contains)
            for source in primitive.ancestors + configuration.children("rsc_defaults") {
                for name in names {
                    guard let inherited = found[Key(owner: owner(source), name: name)] else { continue }
                    found[Key(owner: primitive.id, name: name), default: []] += inherited
                }
            }
        }
        return found
    }

    /// Returns the permanent and transient attributes. The owner is the node's ID.
    func nodeAttributes(status: XMLElement, where isWanted: (String) -> Bool) -> [Key: [Candidate]] {
        var found: [Key: [Candidate]] = [:]
        for node in (configuration.child("nodes")?.children ?? []) + status.children(kind: .node) {
            for source in [node] + node.children(kind: .attributes) {
                add("instance_attributes", of: source, as: node.id ?? "", to: &found, isWanted)
            }
        }
        return found
    }

    private func add(
        _ kind: String, of source: XMLElement, as owner: String, to found: inout [Key: [Candidate]],
        _ isWanted: (String) -> Bool
    ) {
        for set in source.children(kind).map({ expanded($0) }) {
            let rules = set.children("rule")
            set.forEachDescendant { pair in
                guard let name = pair["name"], isWanted(name) else { return }
                found[Key(owner: owner, name: name), default: []].append(
                    Candidate(value: pair["value"], score: set["score"], rules: rules))
            }
        }
    }
}
