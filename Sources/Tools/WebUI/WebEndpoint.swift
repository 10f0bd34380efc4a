internal import AccessControl
internal import Agents
internal import Basics
internal import CIB
internal import CRMCommands
internal import CRMSyntax
internal import CommandSession
internal import JSONText
internal import Scheduler
internal import ServiceSetup
internal import ToolSupport
internal import XMLTree

/// The requests that the web UI sends as `POST /api/NAME`.
enum WebEndpoint: String {
    /// Why a resource runs where it does and, with `search`, which changes would alter that.
    case explain
    /// The actions that the user may perform on a resource or node.
    case resource, node
    /// The recent log of a resource or node.
    case log
    /// The definition of a resource, and whether the user may edit or delete it.
    case definition
    /// The constraints, and what the user may create.
    case configuration
    /// The templates and the installed agents.
    case catalog
    case applications, form, history, fencing, network
    /// The preview of a change, and its execution.
    case plan, `do`

    /// What a user needs at least. The daemon checks each request that is then made on the user's behalf.
    private var permission: Permission {
        switch self {
        case .explain, .resource, .node, .log, .definition, .configuration, .applications, .history, .fencing, .network:
            .cib(.read)
        case .catalog, .form, .plan, .do: .cib(.write)
        }
    }

    /// Returns the response to a request. `output` collects the warnings of the user's connection.
    func answer(_ request: JSON, _ cluster: UserCluster, _ output: UserCluster.Output) throws -> JSON {
        try cluster.require(permission)
        let session = cluster.dryRun().session
        switch self {
        case .explain:
            let options = ["--output-as=json"] + (request["search"]?.bool == true ? [] : ["--no-search"])
            try cluster.liveSession(output).run(["explain", try WebAction.name(request["resource"])] + options)
            return (try? JSON(parsing: Array(output.output.utf8))) ?? .null
        case .resource:
            let (id, draft) = try (WebAction.name(request["resource"]), session.editor.draft())
            let constraints = draft.configuration.child("constraints")?.children ?? []
            let subject = JSON.object(["object": .string(id), "node": draft.nodeNames.first.map(JSON.string)])
            let maintenance = draft.resource(id)?.values(in: "meta_attributes").first { $0.name == "maintenance" }
            return .object([
                "may": .strings(Self.permitted(WebAction.ofResources, subject, cluster) + Self.log(request, cluster)),
                "maintenance": .bool(maintenance.flatMap { Bool(flagText: $0.value) } == true),
                "moved": .bool(constraints.contains { $0["rsc"] == id && $0.id?.hasPrefix("cli-") == true }),
            ])
        case .node:
            let name = try WebAction.name(request["node"])
            let services = try session.cluster.status().restartableServices(on: name)
            let subject = JSON.object(["object": .string(name), "objects": .strings(services)])
            let actions = WebAction.ofNodes + (services.isEmpty ? [] : ["restart"])
            return .object([
                "may": .strings(Self.permitted(actions, subject, cluster) + Self.log(request, cluster)),
                "services": .strings(services),
            ])
        case .log: return try RecentLog(request, cluster).json(cluster, output)
        case .definition:
            let (id, writable) = try (WebAction.name(request["object"]), cluster.writableObjects())
            return .object([
                "text": .string(
                    try SecretMask().definition(of: session.editor.draft().requireEditableObject(id), session)),
                "may_edit": .bool(writable.inPart.contains(id)), "may_delete": .bool(writable.whole.contains(id)),
            ])
        case .configuration: return try Self.configuration(session.editor.draft(), cluster)
        case .applications:
            let connection = try session.connection()
            return .object([
                "rows": try ApplicationRows(document: connection.document(), activity: connection.activity()).json
            ])
        case .catalog:
            return .object([
                "templates": .array(
                    ServiceScript.all.map { .object(["name": .string($0.name), "summary": .string($0.summary)]) }),
                "agents": .strings(session.agents.catalog.agents.map(\.description)),
            ])
        case .form where request["application"] != nil: return try ProtectForm(request, cluster).json
        case .plan where request["application"] != nil: return try ProtectForm(request, cluster).preview(request)
        case .do where request["application"] != nil:
            let result = try ProtectForm(request, cluster).apply(request, output)
            return .object(["remarks": .strings(output.remarks), "result": .string(result)])
        case .form:
            return try RequestedForm(request, session).json
        case .history:
            return try cluster.history(Int(request["newest"]?.integer ?? .max), HistoryPage.length).json(for: cluster)
        case .fencing: return Self.json(try FencingOverview(cluster.liveSession()))
        case .network:
            let live = cluster.liveSession()
            return try NetworkOverview(live.connection(), programName: live.programName).json
        case .plan: return try WebChange(request, cluster).preview()
        case .do:
            let version = try WebChange(request, cluster).apply(output)
            return .object(["remarks": .strings(output.remarks), "version": version.map { .string($0.description) }])
        }
    }

    /// Returns those of the given actions that the ACLs permit for the user. `subject` has the rest of their requests.
    private static func permitted(_ actions: [String], _ subject: JSON, _ cluster: UserCluster) -> [String] {
        guard cluster.isRestricted, case .object(let members) = subject else { return actions }
        return actions.filter { action in
            let request = JSON.object(members + [JSON.Member("action", .string(action))])
            do { try WebChange(request, cluster).check() } catch {
                return (error as? CommandFailure)?.code != .insufficientPrivileges
            }
            return true
        }
    }

    /// Returns the action `log`, if the user may read the log of the request's resource or node.
    private static func log(_ request: JSON, _ cluster: UserCluster) -> [String] {
        (try? RecentLog(request, cluster)) == nil ? [] : ["log"]
    }

    private static func configuration(_ draft: ConfigurationDraft, _ cluster: UserCluster) throws -> JSON {
        let writable = try cluster.writableObjects()
        let text = ConfigurationText(of: draft.configuration, breaksLines: false)
        let constraints = orderedObjects(of: draft.configuration).filter { $0.section == "constraints" }.map {
            object -> JSON in
            let resources = object.element.constrainedResources
            let attributes = object.element.attributes.map { JSON.Member($0.name, .string($0.value)) }
            return .object([
                "id": .string(object.id), "kind": .string(object.keyword), "text": .string(text.render(object)),
                "attributes": object.element.children.isEmpty ? .object(attributes) : nil,
                "resources": .strings(resources),
                "may_edit": .bool(writable.inPart.contains(object.id)),
                "may_delete": .bool(writable.whole.contains(object.id)),
            ])
        }
        // A rule such as `write type:primitive` permits new objects without covering their section.
        let mayCreate = ["resources", "constraints"].filter { section in
            !writable.whole.isDisjoint(
                with: ["/" + section] + (draft.configuration.child(section)?.children.compactMap(\.id) ?? []))
        }
        return .object([
            "constraints": .array(constraints), "may_create": .strings(mayCreate),
            "may_protect": .bool(cluster.policy.grants(.preparingNodes)),
            "may_change": .bool(cluster.policy.grants(.cib(.write))),
        ])
    }

    private static func json(_ fencing: FencingOverview) -> JSON {
        let nodes = fencing.nodes.map { node -> JSON in
            .object([
                "name": .string(node.name), "methods": .strings(node.methods), "witness": node.witness.map(JSON.string),
                "witness_problem": .bool(node.hasWitnessProblem), "health": .string(node.health.rawValue),
                "verdict": .string(node.verdict), "last": node.lastFencing.map(JSON.string),
            ])
        }
        return .object([
            "enabled": .bool(fencing.isEnabled), "witness": .strings(fencing.witness), "nodes": .array(nodes),
            "advice": fencing.advice.map(JSON.string),
        ])
    }
}

extension ClusterStatus {
    /// Returns the groups and primitives that run on a node. Restarting a clone would interrupt it on all nodes.
    fileprivate func restartableServices(on node: String) -> [String] {
        resources.filter { resource in
            switch resource.kind {
            case .clone, .bundle: false
            case .group, .primitive:
                !resource.any { !$0.isManaged || $0.isOrphaned || $0.isImplied || $0.isFenceDevice }
                    && resource.instances.flatMap(\.places).contains { $0.node == node && $0.isOnline }
            }
        }.map(\.configuredID)
    }
}
