internal import Basics
internal import CIB
internal import XMLTree

/// The CIB edits that commands send, and the parts of the configuration that they create.
enum ConfigurationEdits {
    /// The cluster options that the operator changes, with their values. None of them turns fencing or probes off.
    static let options: [(name: String, values: [String])] = [
        ("no-quorum-policy", ["ignore", "stop"]), ("no-quorum-policy", ["ignore", "freeze", "demote", "suicide"]),
        ("stonith-action", ["off", "reboot"]), ("fence-reaction", ["panic", "stop"]),
        ("stop-all-resources", ["true", "false"]), ("symmetric-cluster", ["false", "true"]),
        ("shutdown-lock", ["true", "false"]), ("stop-orphan-resources", ["false", "true"]),
        ("concurrent-fencing", ["false", "true"]), ("priority-fencing-delay", ["3s", "0"]),
        ("start-failure-is-fatal", ["false", "true"]), ("batch-limit", ["1", "0"]), ("transition-delay", ["1s", "0"]),
        ("dc-deadtime", ["5s", "100ms"]), ("shutdown-escalation", ["3s", "20min"]),
    ]

    /// The same for the meta attributes of a resource.
    static let metaAttributes: [(name: String, values: [String])] = [
        ("resource-stickiness", ["0", "100", "INFINITY"]), ("migration-threshold", ["1", "INFINITY"]),
        ("failure-timeout", ["2s", "0"]), ("priority", ["10", "0"]),
    ]

    /// The sections that a backup restores. The tags are left out, because they mark the acknowledged changes.
    private static let restoredSections = ["crm_config", "nodes", "resources", "constraints"]

    // MARK: - Objects

    static func primitive(_ id: String) -> XMLElement {
        var operations = [
            XMLElement("op", ["id": "\(id)-monitor", "name": "monitor", "interval": "3s", "timeout": "10s"])
        ]
        if id == MachineState.replicated {
            operations.append(
                XMLElement("op", ["id": "\(id)-promoted", "name": "monitor", "interval": "2s", "role": "Promoted"]))
        }
        if id.hasPrefix(WrongAgents.slowResource) {
            let timeout = "\(WrongAgents.slowStopTimeout.milliseconds)ms"
            operations.append(
                XMLElement("op", ["id": "\(id)-stop", "name": "stop", "interval": "0", "timeout": timeout]))
        }
        return XMLElement(
            "primitive", ["id": id, "class": "ocf", "provider": "heartbeat", "type": "Dummy"],
            children: [XMLElement("operations", children: operations)])
    }

    /// Returns the top-level element of a resource: its primitive, or the clone around it.
    static func definition(of resource: String) -> XMLElement {
        guard resource == MachineState.replicated else { return primitive(resource) }
        var clone = reference(to: resource)
        let meta = values("meta_attributes", of: clone, ["promotable": "true", "allow-migrate": "false"])
        clone.children = [meta, primitive(resource)]
        return clone
    }

    /// Returns the `fencing setup` of a device.
    ///
    /// - Parameter delay: the value of `pcmk_delay_base`.
    static func fenceDevice(hosts: [String], delay: String, isForStorage: Bool) -> XMLElement {
        var device = XMLElement(
            "primitive",
            ["id": "fence", "class": "stonith", "type": isForStorage ? AgentTask.storageAgent : "fence_sim"])
        let parameters: KeyValuePairs = ["pcmk_host_list": hosts.joined(separator: " "), "pcmk_delay_base": delay]
        device.children = [values("instance_attributes", of: device, parameters)]
        let provides = isForStorage ? "unfencing" : "fencing"
        device.children.append(values("meta_attributes", of: device, ["provides": provides, "allow-migrate": "false"]))
        return device
    }

    /// Returns a node's entry, with the promotion score that lets it run the promoted instance.
    static func entry(of node: NamedNode, _ attributes: KeyValuePairs<String, String> = ["master-db": "10"])
        -> XMLElement
    {
        var entry = XMLElement("node", ["id": "\(node.id)", "uname": node.name])
        entry.children = [values("instance_attributes", of: entry, attributes)]
        return entry
    }

    /// A transient node attribute, like that of `ocf:pacemaker:ping`.
    static let connectivity = "pingd"

    /// The constraint by which all resources prefer nodes that have the attribute `connectivity`.
    static var connectivityPreference: XMLElement {
        let test = XMLElement(
            "expression", ["id": "connected-test", "attribute": connectivity, "operation": "defined"])
        let rule = XMLElement("rule", ["id": "connected-rule", "score": "100"], children: [test])
        return XMLElement("rsc_location", ["id": "connected", "rsc-pattern": "^r"], children: [rule])
    }

    /// The resource that the `clients` start after. They are connected through it, but not ordered.
    static let server = "r1"
    static let clients = ["r2", "r3"]

    /// The orderings are those of `crm protect --needs` for the address of a database. They are optional, so each
    /// resource still runs whatever becomes of the others.
    static func orderings(among resources: [String]) -> [XMLElement] {
        clients.filter(resources.contains).map {
            XMLElement(
                "rsc_order",
                ["id": "\($0)-order", "first": server, "then": $0, "kind": "Optional", "symmetrical": "false"])
        }
    }

    /// The default meta-attributes of all resources. `cluster init` sets a `failure-timeout` too.
    static func defaults(failureTimeout: String?, migrates: Bool) -> XMLElement {
        values(
            "meta_attributes", of: XMLElement("rsc_defaults"),
            ["failure-timeout": failureTimeout ?? "0", "allow-migrate": "\(migrates)"])
    }

    /// Returns the other one of the two names that a resource can have.
    static func otherName(of resource: String) -> String {
        isRenamed(resource) ? String(resource.dropLast()) : resource + "b"
    }

    static func isRenamed(_ resource: String) -> Bool { resource.hasPrefix("r") && resource.hasSuffix("b") }

    private static func reference(to resource: String) -> XMLElement {
        resource == MachineState.replicated
            ? XMLElement("clone", ["id": "\(resource)-clone"]) : XMLElement("primitive", ["id": resource])
    }

    private static func values(_ kind: String, of owner: XMLElement, _ pairs: KeyValuePairs<String, String>)
        -> XMLElement
    {
        let id = "\(owner.name)-\(owner.id ?? "")-\(kind)"
        return XMLElement(
            kind, ["id": id],
            children: pairs.map { XMLElement("nvpair", ["id": "\(id)-\($0)", "name": $0, "value": $1]) })
    }

    // MARK: - Edits

    static func setOption(_ name: String, _ value: String) -> CIBOperation {
        let pair = XMLElement("nvpair", ["id": name, "name": name, "value": value])
        return .modify(XMLElement("cluster_property_set", ["id": "cib-bootstrap-options"], children: [pair]))
    }

    static func setWatchdogFencing(_ isOn: Bool) -> [CIBOperation] {
        let name = "stonith-watchdog-timeout"
        return [.deleteMatching(xpath: "//nvpair[@name='\(name)']")] + (isOn ? [setOption(name, "-1")] : [])
    }

    static func set(_ name: String, _ value: String, of node: NamedNode) -> CIBOperation {
        .modify(entry(of: node, [name: value]), in: .section(.nodes))
    }

    static func set(_ name: String, _ value: String, of resource: String, in kind: String = "meta_attributes")
        -> CIBOperation
    {
        var element = reference(to: resource)
        element.children = [values(kind, of: element, [name: value])]
        return .modify(element, in: .section(.resources))
    }

    static func locate(_ resource: String, on node: String, isBan: Bool) -> CIBOperation {
        let constraint = XMLElement(
            "rsc_location",
            [
                "id": isBan ? "cli-ban-\(resource)-on-\(node)" : "cli-prefer-\(resource)",
                "rsc": reference(to: resource).id, "node": node, "score": isBan ? "-INFINITY" : "INFINITY",
            ])
        return .modify(constraint, in: .section(.constraints), allowsCreation: true)
    }

    static func clear(_ resource: String) -> CIBOperation {
        .deleteMatching(xpath: "//rsc_location[@rsc='\(reference(to: resource).id ?? "")']", all: true)
    }

    static func delete(_ resource: String) -> [CIBOperation] {
        let orderings = "//rsc_order[@first='\(resource)' or @then='\(resource)']"
        return [
            clear(resource), .deleteMatching(xpath: orderings, all: true),
            .delete(reference(to: resource), in: .section(.resources)),
        ]
    }

    static func rename(_ resource: String) -> [CIBOperation] {
        delete(resource) + [.create(primitive(otherName(of: resource)), in: .section(.resources))]
    }

    static func delete(_ node: NodeID) -> [CIBOperation] {
        [
            .delete(XMLElement("node", ["id": "\(node)"]), in: .section(.nodes)),
            .delete(XMLElement("node_state", ["id": "\(node)"]), in: .section(.status)),
        ]
    }

    static func restore(_ backup: CIBDocument) -> [CIBOperation] {
        restoredSections.compactMap { backup.configuration.child($0) }.map { .replace($0) }
    }

    /// Returns the edit that reverts `operations`, which were applied to `document`, or `nil` if they had failed.
    static func undo(_ operations: [CIBOperation], of document: CIBDocument) -> CIBOperation? {
        var changed = document
        let origin = CIBOrigin(node: "", client: "", user: "", seconds: 0)
        guard (try? changed.apply(CIBChange(operations, origin: origin))) != nil else { return nil }
        var former = changed.root
        former.withChild("configuration") { $0 = document.configuration }
        return (try? CIBDocument(former)).map { .patch(CIBPatch(changes: CIBPatch(from: changed, to: $0).changes)) }
    }
}
