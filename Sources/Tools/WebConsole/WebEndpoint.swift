internal import Agents
internal import CIB
internal import ClusterCommands
internal import ClusterSession
internal import ClusterSetup
internal import CommandLineSupport
internal import ConfigurationLanguage
internal import JSONText
internal import ToolReports
internal import XMLTree

/// The requests that the web UI sends as `POST /api/NAME`.
enum WebEndpoint: String {
    /// Why a resource runs where it does and, with `search`, which changes would alter that.
    case explain
    /// The actions that the user may perform on a resource or node.
    case resource, node
    /// The definition of a resource, and whether the user may edit or delete it.
    case definition
    /// The constraints, and what the user may create.
    case configuration
    /// The templates and the installed agents.
    case catalog
    case form, history, fencing
    /// The preview of a change, and its execution.
    case plan, `do`

    /// Returns the response to a request. `output` collects the warnings of the user's connection.
    func answer(_ request: JSON, _ cluster: UserCluster, _ output: UserCluster.Output) throws -> JSON {
        let session = cluster.dryRun().session
        switch self {
        case .explain:
            let options = ["--output-as=json"] + (request["search"]?.bool == true ? [] : ["--no-search"])
            try cluster.liveSession(output).run(["explain", try WebAction.name(request["resource"])] + options)
            return (try? JSON(parsing: Array(output.output.utf8))) ?? .null
        case .resource:
            let (id, draft) = try (WebAction.name(request["resource"]), session.currentDraft())
            let constraints = draft.configuration.child("constraints")?.children ?? []
            return .object([
                "may": Self.permitted(
                    ["start", "stop", "move", "clear", "cleanup"], id, node: draft.nodeNames.first, cluster),
                "moved": .bool(constraints.contains { $0["rsc"] == id && $0.id?.hasPrefix("cli-") == true }),
            ])
        case .node:
            return .object([
                "may": Self.permitted(["standby", "online"], try WebAction.name(request["node"]), node: nil, cluster)
            ])
        case .definition:
            let (id, writable) = try (WebAction.name(request["object"]), cluster.writableObjects())
            return .object([
                "text": .string(
                    try SecretMask().definition(of: session.currentDraft().requireEditableObject(id), session)),
                "may_edit": .bool(writable.inPart.contains(id)), "may_delete": .bool(writable.whole.contains(id)),
            ])
        case .configuration: return try Self.configuration(session.currentDraft(), cluster)
        case .catalog:
            try cluster.require(.write)
            return .object([
                "templates": .array(
                    ServiceScript.all.map { .object(["name": .string($0.name), "summary": .string($0.summary)]) }),
                "agents": .strings(session.agents.catalog.agents.map(\.description)),
            ])
        case .form:
            try cluster.require(.write)
            return try RequestedForm(request, session).json
        case .history:
            return try cluster.history(Int(request["newest"]?.integer ?? .max), HistoryPage.length).json(for: cluster)
        case .fencing: return Self.json(try FencingOverview(cluster.liveSession()))
        case .plan: return try WebChange(request, cluster).preview()
        case .do:
            let version = try WebChange(request, cluster).apply(output)
            return .object(["remarks": .strings(output.remarks), "version": version.map { .string($0.description) }])
        }
    }

    /// Returns those of the given actions that the ACLs permit for the user.
    private static func permitted(_ actions: [String], _ object: String, node: String?, _ cluster: UserCluster) -> JSON
    {
        guard cluster.isRestricted else { return .strings(actions) }
        return .strings(
            actions.filter { action in
                let request = JSON.object([
                    "action": .string(action), "object": .string(object), "node": node.map(JSON.string),
                ])
                do { try WebChange(request, cluster).check() } catch {
                    return (error as? CommandFailure)?.code != .insufficientPrivileges
                }
                return true
            })
    }

    private static func configuration(_ draft: ConfigurationDraft, _ cluster: UserCluster) throws -> JSON {
        let writable = try cluster.writableObjects()
        let text = ConfigurationText(of: draft.configuration, breaksLines: false)
        let constraints = orderedObjects(of: draft.configuration).filter { $0.section == "constraints" }.map {
            object -> JSON in
            var resources = ["rsc", "with-rsc", "first", "then"].compactMap { object.element[$0] }
            resources += object.element.children("resource_set").flatMap(\.children).compactMap(\.id)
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
            "may_change": .bool((try? cluster.require(.write)) != nil),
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
