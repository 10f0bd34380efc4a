internal import Basics
internal import CIB
internal import CIBReading
internal import Scheduler
internal import XMLTree

/// The documents that a migration derives from a CIB.
extension ObservedCIB {
    /// The delays that Pacemaker's agents have given their attributes. No tool can read a delay, and only a start sets it.
    ///
    /// - Source: the agents of Pacemaker 2.1.5.
    var dampening: [(name: String, delay: String)] {
        let defaults = [
            "ping": ("pingd", "5s"), "pingd": ("pingd", "5s"), "ifspeed": ("ifspeed", "5s"),
            "HealthCPU": ("#health-cpu", "30s"),
            "HealthIOWait": ("#health-iowait", "5s"), "HealthSMART": ("#health-smart", "5s"),
        ]
        let reader = ConfigurationReader(NormalizedConfiguration(document).plain.configuration)
        return reader.primitives().compactMap { primitive in
            guard let (name, delay) = defaults[primitive.element["type"] ?? ""] else { return nil }
            func parameter(_ name: String) -> String? {
                reader.parameters(of: primitive).first { $0.name == name }?.value
            }
            return (parameter("name") ?? name, parameter("dampen") ?? delay)
        }
    }

    /// The units that take their stop timeout from systemd.
    var unitsWithoutStopTimeout: [ConfiguredPrimitive] {
        func hasTimeout(_ element: XMLElement?) -> Bool {
            var isFound = element?["timeout"] != nil
            element?.forEachDescendant { if $0["name"] == "timeout" { isFound = true } }
            return isFound
        }
        let configuration = NormalizedConfiguration(document).plain.configuration
        if hasTimeout(configuration.child("op_defaults")) { return [] }
        return ConfigurationReader(configuration).primitives { ["systemd", "service"].contains($0["class"]) }.filter {
            !hasTimeout($0.element.child("operations")?.children.first { $0["name"] == "stop" })
        }
    }

    /// The ID of an empty property set that identifies a staging CIB.
    private static let stagingMark = "migration-in-progress"

    var isStaging: Bool { propertySets.contains { $0.id == Self.stagingMark } }

    /// Returns the CIB with which `stack` starts. It has no resources except fence devices, and fencing is disabled.
    ///
    /// Without resources, nothing is probed before the transient attributes are back; some agents would report a
    /// failure. The fence devices start where they ran before, because they count when resources are balanced.
    func staging(for stack: ClusterStack) -> XMLElement {
        let options = [
            ("stonith-enabled", "false"), ("no-quorum-policy", "ignore"), ("stop-orphan-resources", "false"),
            ("symmetric-cluster", "false"), ("enable-acl", option("enable-acl") ?? "false"), ("dc-deadtime", "5s"),
        ].map { XMLElement("nvpair", ["id": "cib-bootstrap-options-\($0)", "name": $0, "value": $1]) }
        let sets = [
            XMLElement("cluster_property_set", ["id": "cib-bootstrap-options"], children: options),
            XMLElement("cluster_property_set", ["id": Self.stagingMark]),
        ]
        let devices = standaloneFenceDevices
        let locations = devices.map { device, node in
            let id = device.id ?? ""
            return XMLElement(
                "rsc_location", ["id": "\(Self.stagingMark)-\(id)", "rsc": id, "node": node, "score": "INFINITY"])
        }
        let sections = [
            XMLElement("crm_config", children: sets),
            XMLElement("nodes", children: members.map { XMLElement("node", ["id": $0.id, "uname": $0.name]) }),
            XMLElement("resources", children: devices.map(\.device)), XMLElement("constraints", children: locations),
        ]
        var root = document.storageForm
        root.children = [XMLElement("configuration", children: sections)]
        for name in ["dc-uuid", "have-quorum", "no-quorum-panic"] { root[name] = nil }
        // Pacemaker refuses a feature set that is newer than its own, and fills in a missing one.
        root["crm_feature_set"] = stack == .lockstep ? CIBDocument.featureSet : nil
        return root
    }

    /// The running fence devices that are valid without the rest of the configuration, with their nodes.
    private var standaloneFenceDevices: [(device: XMLElement, node: String)] {
        (document.section(.resources)?.children("primitive") ?? []).compactMap { primitive in
            var device = primitive
            device.removeChildren { !["instance_attributes", "operations"].contains($0.name) }
            var hasReferences = false
            device.forEachDescendant { if $0["id-ref"] != nil { hasReferences = true } }
            guard device["class"] == "stonith", !hasReferences,
                let place = status.resources(named: device.id ?? "").first?.places.first
            else { return nil }
            return (device, place.node)
        }
    }

    /// Returns the tickets that a cluster would still have: none if all nodes have rebooted, and none whose booth lease
    /// has expired. Another site may hold those by now.
    func validTickets(rebooted: Set<String>) -> [XMLElement] {
        if members.allSatisfy({ rebooted.contains($0.id) }) { return [] }
        return tickets.filter { Int64($0["expires"] ?? "") ?? .max > now.seconds }
    }

    /// The `node_state` elements, without children, of the remote nodes that are known to be stopped. Both stacks fence a
    /// remote node that has none, as at startup.
    var stoppedRemoteNodes: [XMLElement] {
        let names = status.nodes.filter { $0.isRemote && !$0.isOnline && !$0.isUnclean }.map(\.name)
        return document.recordedNodes.filter { names.contains($0.name ?? "") }.map(\.membership.element)
    }

    /// Returns the whole CIB with new values for options that it already has.
    func replacingOptions(_ values: [String: String]) -> XMLElement {
        var sets = propertySets
        for set in sets.indices {
            for (index, pair) in sets[set].children.enumerated() {
                if let value = values[pair["name"] ?? ""] { sets[set].children[index]["value"] = value }
            }
        }
        var root = document.root
        root.withChild("configuration") { $0.withChild("crm_config") { $0.children = sets } }
        return root
    }

    /// Returns this CIB with the configuration and ticket changes that were made in `live` since it was saved.
    func updated(from live: ObservedCIB) throws(CIBFailure) -> CIBDocument {
        var root = live.document.root
        root.withChild("status") { status in
            status = document.status
            let unchanged = tickets.filter { saved in !live.tickets.contains { $0.id == saved.id } }
            status.withChild("tickets") { $0.children = unchanged + live.tickets }
        }
        return try CIBDocument(root)
    }
}
