internal import Agents
internal import Basics
internal import CIB
internal import CIBReading
internal import CRMSyntax
internal import Fencing
internal import ToolSupport
internal import XMLTree

/// Combines the objects of a file with what the file must not change in a cluster.
///
/// docs/how-to/configuration-in-git.md states the rules.
struct FileMerge {
    /// The configuration that the cluster is to have.
    private(set) var draft: ConfigurationDraft
    /// The warnings about what the file states without effect.
    private(set) var ignored: [FileProblem] = []
    /// What the file omits and the cluster keeps anyway, apart from `OperationalState`.
    private(set) var kept: [String] = []
    /// The moves and bans that end because their group or clone is deleted, although its members remain.
    private(set) var endedMoves: [String] = []

    private let live: ConfigurationDraft
    private var identifiers: IDGenerator

    /// - Parameters:
    ///   - file: The file's objects in a draft that is based on the cluster's CIB.
    ///   - isOfFirstFormat: As in `ExportHeading`.
    init(_ file: ConfigurationDraft, isOfFirstFormat: Bool) {
        (draft, live) = (file, ConfigurationDraft(file.base))
        identifiers = IDGenerator(file.configuration)
        let definesFencing = !file.fenceDevices.isEmpty
        if !definesFencing { keepFenceDevices() }
        keepStateObjects()
        identifiers = IDGenerator(draft.configuration)
        var configuration = draft.configuration
        for name in ["crm_config", "rsc_defaults"] {
            let old = live.configuration.child(name)
            guard old != nil || configuration.child(name) != nil else { continue }
            configuration.withChild(name) { mergeOptions(of: &$0, from: old ?? XMLElement(name), definesFencing) }
        }
        configuration.withChild("nodes") { nodes in
            let old = Dictionary(grouping: live.configuration.child("nodes")?.children ?? []) { NodeName($0.nodeName) }
            for index in nodes.children.indices {
                let former = old[NodeName(nodes.children[index].nodeName)]?.first
                mergeNode(&nodes.children[index], from: former)
            }
        }
        configuration.withChild("resources") { resources in
            let (old, new) = (ResourceTable(live.configuration), ResourceTable(draft.configuration))
            resources.editAll { if isResource($0) { mergeResource(&$0, old, new) } }
            keepInheritedModes(in: &resources)
        }
        draft.configuration = configuration
        draft.keepUnchangedObjects(isOfFirstFormat: isOfFirstFormat)
    }

    /// A file without fence devices leaves them to `crm fencing setup`.
    private mutating func keepFenceDevices() {
        let devices = Set(live.fenceDevices)
        var ids: Set<String> = []
        for resource in live.configuration.child("resources")?.children ?? [] {
            var (members, primitives) = ([String](), [String]())
            resource.forEachDescendant { element in
                guard isResource(element) || element.name == "template", let id = element.id else { return }
                members.append(id)
                if element.name == "primitive" { primitives.append(id) }
            }
            let isFencing =
                primitives.isEmpty ? resource["class"] == "stonith" : primitives.allSatisfy(devices.contains)
            guard isFencing, !members.contains(where: identifiers.isUsed) else { continue }
            draft.configuration.withChild("resources") { $0.children.append(resource) }
            ids.formUnion(members)
        }
        for constraint in live.configuration.child("constraints")?.children ?? [] {
            let resources = constraint.constrainedResources
            guard !resources.isEmpty, resources.allSatisfy(ids.contains), !OperationalState.isObject(constraint),
                !identifiers.isUsed(constraint.id ?? "")
            else { continue }
            draft.configuration.withChild("constraints") { $0.children.append(constraint) }
        }
        if let levels = live.configuration.child("fencing-topology"), draft.configuration.child(levels.name) == nil {
            draft.configuration.children.append(levels)
        }
        let names = live.fenceDevices.filter(ids.contains)
        if !names.isEmpty { kept.append("the fence devices (\(names.joined(separator: ", ")))") }
    }

    private mutating func keepStateObjects() {
        for name in OperationalState.sections {
            let stated = draft.configuration.child(name)?.children.filter(OperationalState.isObject) ?? []
            var present = live.configuration.child(name)?.children.filter(OperationalState.isObject) ?? []
            guard !stated.isEmpty || !present.isEmpty else { continue }
            ignored += stated.map { OperationalState.setting($0).warning }
            let defined = IDGenerator(draft.configuration)
            present.removeAll { object in
                let gone = object.constrainedResources.filter { !defined.isUsed($0) }
                let members = gone.compactMap(live.resource).flatMap(\.primitiveIDs)
                if members.contains(where: { draft.resource($0) != nil }) { endedMoves.append(object.id ?? "") }
                return !gone.isEmpty
            }
            draft.configuration.withChild(name) { section in
                section.removeChildren(where: OperationalState.isObject)
                section.children += present
            }
        }
    }

    private mutating func mergeOptions(of section: inout XMLElement, from old: XMLElement, _ definesFencing: Bool) {
        let leavesDevices = !definesFencing && !live.fenceDevices.isEmpty
        let stated = Set(section.children.flatMap(\.children).compactMap { $0["name"] })
        let omitted = mergeValues(of: &section, from: old) { name, _, value in
            guard old.name == "crm_config" else { return false }
            // Agents store their own values among the cluster's options.
            guard let option = OptionTable.cluster[name] else { return true }
            guard !option.names.contains(where: stated.contains) else { return false }
            if option.names.contains("fencing-enabled") { return !definesFencing || Bool(flagText: value) == true }
            return option.names.contains("fencing-watchdog-timeout")
                || leavesDevices && option.names.contains { $0.contains("fenc") }
        }
        kept += omitted.map { "the property \($0)" }
    }

    /// Agents write attributes and utilization of any name, so a file can set these but not remove them.
    private mutating func mergeNode(_ node: inout XMLElement, from old: XMLElement?) {
        guard let old else {
            let holder = node
            ignored += node.removePlainValues { OperationalState.isValue($0, inSet: $1, of: holder) }
                .map { OperationalState.setting($0, of: holder).warning }
            return
        }
        // A node that the file does not mention has stayed in the draft.
        guard node != old else { return }
        for attribute in old.attributes where attribute.name != "description" { node[attribute.name] = attribute.value }
        kept += mergeValues(of: &node, from: old) { _, _, _ in true }.map { "\($0) of \(old.nodeName)" }
    }

    private mutating func mergeResource(_ resource: inout XMLElement, _ before: ResourceTable, _ after: ResourceTable) {
        guard let id = resource.id, let old = before[id] else { return }
        let parameters = "instance_attributes"
        let agent = AgentReference(of: before.agentSource(of: old))
        let isSameAgent = AgentReference(of: after.agentSource(of: resource)) == agent
        let secrets = old.plainValues.filter { isSameAgent && $0.pair["value"] == Secret.placeholder }
            .compactMap { $0.pair["name"] }
        for (set, pair) in resource.plainValues where set.name == parameters && pair["value"] != Secret.placeholder {
            guard let name = pair["name"], secrets.contains(name) else { continue }
            resource.removePlainValues { $0 == name && $1 == parameters }
            ignored.append(
                .warning(
                    "\(name) of \(id) is ignored, because the cluster keeps it as a secret", line: Int(pair.line),
                    advice:
                        "Write \(name)=\"\(Secret.placeholder)\". To change it, run: crm resource secret \(id) set \(name)"
                ))
        }
        // A fencing test adjusts a delay that `crm fencing setup` has chosen.
        let delay = ["pcmk_delay_base", FencingRace.automaticDelayAttribute]
        let isMeasured = resource.hasAutomaticDelay && old.hasAutomaticDelay
        if isMeasured { resource.removePlainValues { name, _ in delay.contains(name) } }
        // This agent writes the size of its virtual machine.
        let writesUtilization = agent?.type == "VirtualDomain"
        let omitted = mergeValues(of: &resource, from: old) { name, set, _ in
            set == parameters && secrets.contains(name) || isMeasured && delay.contains(name)
                || set == "utilization" && writesUtilization
        }
        kept += omitted.filter { secrets.contains(String($0.prefix { $0 != "=" })) }.map { "\($0) of \(id)" }
    }

    /// A resource that leaves a stopped or unmanaged group or clone must not start or be managed because of that.
    private mutating func keepInheritedModes(in resources: inout XMLElement) {
        for name in OperationalState.resourceModes {
            let (before, after) = (live.configuration.child("resources")?.modes(name) ?? [:], resources.modes(name))
            for (id, value) in before.sorted(by: { $0.key < $1.key }) {
                let meaning = OperationalState.meaning(of: value, named: name)
                guard meaning != nil, name != "target-role" || meaning == "stopped",
                    OperationalState.meaning(of: after[id], named: name) != meaning
                else { continue }
                _ = resources.editResource(id) { resource in
                    resource.removePlainValues { $0 == name && $1 == "meta_attributes" }
                    let pair = XMLElement("nvpair", ["name": name, "value": value])
                    add(pair, from: XMLElement("meta_attributes"), to: &resource)
                }
            }
        }
    }

    /// Gives a resource, node or section of options the state that it has in the cluster.
    ///
    /// - Parameter survivesOmission: Selects further values to keep, unless the file states them.
    /// - Returns: These further values, as `NAME=VALUE`.
    private mutating func mergeValues(
        of holder: inout XMLElement, from old: XMLElement,
        survivesOmission: (_ name: String, _ set: String, _ value: String) -> Bool
    ) -> [String] {
        let isState = { (name: String, set: String) in OperationalState.isValue(name, inSet: set, of: old) }
        let stated = holder.plainValues
        for (set, pair) in stated {
            guard let name = pair["name"], isState(name, set.name),
                OperationalState.meaning(of: pair["value"], named: name)
                    != OperationalState.meaning(of: old.plainValue(name, in: set.name), named: name)
            else { continue }
            ignored.append(OperationalState.setting(pair, of: old).warning)
        }
        holder.removePlainValues(where: isState)
        let statedNames = Set(stated.map { [$0.set.name, $0.pair["name"]] })
        var omitted: [String] = []
        for (set, pair) in old.plainValues where !OperationalState.isObject(set) {
            guard let name = pair["name"] else { continue }
            if !isState(name, set.name) {
                guard !statedNames.contains([set.name, name]),
                    survivesOmission(name, set.name, pair["value"] ?? "")
                else { continue }
                omitted.append("\(name)=\(pair["value"] ?? "")")
            }
            add(pair, from: set, to: &holder)
        }
        return omitted
    }

    /// Adds a value to the counterpart of the set that it comes from. IDs stay the same unless they have been taken.
    private mutating func add(_ pair: XMLElement, from set: XMLElement, to holder: inout XMLElement) {
        let own = IDGenerator(holder)
        func released(_ element: XMLElement) -> XMLElement {
            guard let id = element.id else { return element }
            var element = element.withoutCommentsBefore
            if own.isUsed(id) { element["id"] = nil }
            return element
        }
        // Agents name the set of options in which they look for a value.
        let isSection = holder.id == nil
        let index =
            holder.children.firstIndex { $0.isPlainSet && $0.id == set.id }
            ?? holder.children.firstIndex { !isSection && $0.isPlainSet && $0.name == set.name }
        if let index {
            holder.children[index].children.append(released(pair))
        } else {
            var created = released(set)
            created.children = [released(pair)]
            holder.children.insert(created, at: holder.children.firstIndex(where: isResource) ?? holder.children.count)
        }
        identifiers.fill(&holder, prefix: holder.name)
    }
}

extension ConfigurationDraft {
    /// The IDs of the primitives that are fence devices.
    var fenceDevices: [String] {
        var ids: [String] = []
        let table = ResourceTable(configuration)
        configuration.child("resources")?.forEachDescendant { element in
            if element.name == "primitive", table.agentSource(of: element)["class"] == "stonith" {
                ids.append(element.id ?? "")
            }
        }
        return ids
    }
}

extension XMLElement {
    fileprivate var hasAutomaticDelay: Bool {
        let chosen = plainValue(FencingRace.automaticDelayAttribute, in: "meta_attributes")
        return chosen != nil && chosen == plainValue("pcmk_delay_base", in: "instance_attributes")
    }

    fileprivate var primitiveIDs: [String] {
        name == "primitive" ? [id ?? ""] : children.filter(isResource).flatMap(\.primitiveIDs)
    }

    /// Returns the value of a meta-attribute for each primitive that has it, or that inherits it from a container.
    fileprivate func modes(_ mode: String, inherited: String? = nil) -> [String: String] {
        let value = plainValue(mode, in: "meta_attributes") ?? inherited
        if name == "primitive" { return value.map { [id ?? "": $0] } ?? [:] }
        return children.filter(isResource).reduce(into: [:]) { modes, member in
            modes.merge(member.modes(mode, inherited: value)) { first, _ in first }
        }
    }
}
