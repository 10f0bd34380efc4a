import Scheduler
import XMLTree

/// Formats nodes and resources as XML.
///
/// - Source: nodes.rng and resources.rng of Pacemaker's API schemas, version 2.42.
struct StatusElements {
    let view: StatusView

    func element(_ node: NodeCondition) -> XMLElement {
        var element = XMLElement(
            "node",
            [
                "name": node.name, "id": node.id, "online": truth(node.isOnline), "standby": truth(node.isStandby),
                "standby_onfail": truth(node.isStandbyAfterFailure), "maintenance": truth(node.isInMaintenance),
                "pending": truth(node.isPending), "unclean": truth(node.isUnclean), "health": node.health.rawValue,
                "feature_set": node.featureSet, "shutdown": truth(node.isShuttingDown),
                "expected_up": truth(node.isExpectedUp), "is_dc": truth(node.isController),
                "resources_running": String(node.running.count), "type": node.isRemote ? "remote" : "member",
            ])
        if case .guest(let launcher, _) = node.kind { element["id_as_resource"] = launcher }
        if view.groupsByNode {
            var inner = view
            inner.showsDescriptions = true
            element.children = node.running.compactMap { StatusElements(view: inner).element($0) }
        }
        return element
    }

    /// Returns the XML element for a resource, or `nil` if the display filters exclude the resource or all its members.
    func element(_ resource: ResourceCondition) -> XMLElement? {
        guard view.shows(resource) else { return nil }
        switch resource.kind {
        case .primitive(let agent): return primitive(resource, agent)
        case .group:
            let members = resource.members.filter {
                view.resources != nil || $0.isPartlyActive || view.showsInactive
            }.compactMap { element($0) }
            return members.isEmpty
                ? nil
                : XMLElement(
                    "group",
                    [
                        "id": resource.id, "number_resources": String(resource.members.count),
                        "maintenance": truth(resource.isInMaintenance), "managed": truth(resource.isManaged),
                        "disabled": truth(resource.isDisabled), "description": view.description(of: resource),
                    ], children: members)
        case .clone(let clone): return self.clone(resource, clone)
        case .bundle(let bundle): return self.bundle(resource, bundle)
        }
    }

    private func primitive(_ resource: ResourceCondition, _ agent: AgentName) -> XMLElement {
        let provider = agent.provider.map { ":" + $0 } ?? ""
        let pending = view.showsPending ? resource.pendingStateText : nil
        return XMLElement(
            "resource",
            [
                "id": resource.name, "resource_agent": "\(agent.standard ?? "")\(provider):\(agent.type ?? "")",
                "role": pending ?? resource.role.description, "target_role": resource.targetRole,
                "active": truth(resource.isActive), "orphaned": truth(resource.isOrphaned),
                "removed": truth(resource.isOrphaned), "blocked": truth(resource.isBlocked),
                "maintenance": truth(resource.isInMaintenance), "managed": truth(resource.isManaged),
                "failed": truth(resource.hasFailed), "failure_ignored": truth(resource.ignoresFailure),
                "nodes_running_on": String(resource.places.count),
                "pending": view.showsPending && resource.pending == "monitor" ? "Monitoring" : nil,
                "locked_to": resource.lock?.node, "description": view.description(of: resource),
            ],
            children: resource.places.map {
                XMLElement("node", ["name": $0.node, "id": $0.id, "cached": truth($0.isOnline)])
            })
    }

    private func clone(_ resource: ResourceCondition, _ clone: ResourceCondition.Clone) -> XMLElement? {
        let inner = StatusElements(view: view.ofAllResources)
        let isNamed = view.names(resource) || view.resources?.contains(clone.child) == true
        let instances = resource.members.filter {
            (!$0.isPartlyActive || view.includesAnyNode(of: $0)) && (isNamed || view.shows($0))
        }
        guard !instances.isEmpty else { return nil }
        return XMLElement(
            "clone",
            [
                "id": resource.id, "multi_state": truth(resource.isPromotable), "unique": truth(resource.isUnique),
                "maintenance": truth(resource.isInMaintenance), "managed": truth(resource.isManaged),
                "disabled": truth(resource.isDisabled),
                "failed": truth(resource.hasFailed), "failure_ignored": truth(resource.ignoresFailure),
                "target_role": resource.targetRole ?? resource.members.first?.targetRole,
                "description": view.description(of: resource),
            ], children: instances.compactMap { inner.element($0) })
    }

    private func bundle(_ resource: ResourceCondition, _ bundle: ResourceCondition.Bundle) -> XMLElement? {
        let isNamed = view.names(resource)
        var replicas: [XMLElement] = []
        for replica in bundle.replicas {
            if replica.container.isPartlyActive, !view.includesAnyNode(of: replica.container) { continue }
            let parts = replica.parts.filter { isNamed || view.shows($0) }.compactMap { element($0) }
            if isNamed || !parts.isEmpty {
                replicas.append(XMLElement("replica", ["id": String(replica.number)], children: parts))
            }
        }
        guard !replicas.isEmpty else { return nil }
        return XMLElement(
            "bundle",
            [
                "id": resource.id, "type": bundle.technology, "image": bundle.image,
                "unique": truth(resource.isUnique), "maintenance": truth(resource.isInMaintenance),
                "managed": truth(resource.isManaged),
                "failed": truth(resource.hasFailed), "description": view.description(of: resource),
            ], children: replicas)
    }
}

func truth(_ value: Bool) -> String { value ? "true" : "false" }
