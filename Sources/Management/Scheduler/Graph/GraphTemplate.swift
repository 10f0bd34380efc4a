import Agents
import Basics
import CIBReading
import TransitionGraph
import XMLTree

/// A graph action with its node left blank, which is built once per resource operation and copied for each node. This
/// saves time because most actions in a large graph are probes, and the probes of one resource differ in little but the
/// node.
final class GraphTemplate: Sendable {
    /// The action without its ID, node and node-specific attributes.
    private let action: TransitionGraph.Action
    /// The index in the action's sorted attributes at which to insert `CRM_meta_on_node` and `CRM_meta_on_node_uuid`.
    /// `statusPosition` is the same for the expected exit code.
    private let nodePosition: Int
    private let statusPosition: Int

    private static let nodeName = "CRM_meta_on_node"
    private static let nodeID = "CRM_meta_on_node_uuid"

    /// Creates a template from an action that has no node. Returns `nil` if the configuration already sets an attribute
    /// that the template would add.
    init?(_ action: TransitionGraph.Action) {
        self.action = action
        func position(of name: String) -> Int {
            action.attributes.firstIndex { !$0.name.utf8.lexicographicallyPrecedes(name.utf8) }
                ?? action.attributes.count
        }
        nodePosition = position(of: Self.nodeName)
        statusPosition = position(of: GraphAttribute.expectedResult)
        guard position(of: Self.nodeID) == nodePosition else { return nil }
        for attribute in action.attributes {
            if [Self.nodeName, Self.nodeID, GraphAttribute.expectedResult].contains(attribute.name) { return nil }
        }
    }

    /// Returns the complete action, with its ID, node and expected result filled in.
    func filled(
        _ id: TransitionGraph.ActionID, node: String, nodeID: String, expected: ResultCode
    ) -> TransitionGraph.Action {
        TransitionGraph.Action(
            id: id, kind: action.kind, operation: action.operation, operationKey: action.operationKey,
            internalOperationKey: action.internalOperationKey, node: node, nodeUUID: nodeID,
            resource: action.resource, attributes: attributes(node: node, nodeID: nodeID, expected: expected),
            extra: action.extra)
    }

    private func attributes(node: String, nodeID: String, expected: ResultCode) -> [XMLElement.Attribute] {
        var result: [XMLElement.Attribute] = []
        result.reserveCapacity(action.attributes.count + 3)
        result.append(contentsOf: action.attributes[..<nodePosition])
        result.append(XMLElement.Attribute(Self.nodeName, node))
        result.append(XMLElement.Attribute(Self.nodeID, nodeID))
        result.append(contentsOf: action.attributes[nodePosition..<statusPosition])
        if expected != .ok {
            result.append(XMLElement.Attribute(GraphAttribute.expectedResult, String(expected.rawValue)))
        }
        result.append(contentsOf: action.attributes[statusPosition...])
        return result
    }
}

/// A cache with one `GraphTemplate` per resource operation. Operations are identified by `Action.metaIndex`.
struct GraphTemplates {
    private enum Entry { case unmade, none, made(at: Int32) }

    private(set) var templates: [GraphTemplate] = []
    private var entries: [Entry] = []

    /// Returns the index in `templates` of the template for the operation identified by `metaIndex`. The result is -1
    /// if the operation cannot have a template, and `nil` if that has not been determined yet.
    func position(for metaIndex: Int) -> Int? {
        guard metaIndex < entries.count else { return nil }
        switch entries[metaIndex] {
        case .unmade: return nil
        case .none: return -1
        case .made(let position): return Int(position)
        }
    }

    /// Stores an operation's template and returns its index. If `template` is `nil`, records that the operation cannot
    /// have one and returns -1.
    mutating func add(_ template: GraphTemplate?, for metaIndex: Int) -> Int {
        while entries.count <= metaIndex { entries.append(.unmade) }
        guard let template else {
            entries[metaIndex] = .none
            return -1
        }
        templates.append(template)
        entries[metaIndex] = .made(at: Int32(templates.count - 1))
        return templates.count - 1
    }
}

extension PlanReader {
    /// Builds a graph action from its operation's template. Returns `nil` if the action cannot use one.
    mutating func templatedAction(_ index: ActionIndex) -> TransitionGraph.Action? {
        let metaIndex = Int(plan.actions[index].metaIndex)
        guard metaIndex >= 0, plan.actions[index].meta.isEmpty, let node = plan.actions[index].node,
            let resource = plan.actions[index].resource, isTemplated(index, resource, node)
        else { return nil }
        let position =
            templates.position(for: metaIndex) ?? templates.add(makeTemplate(index, resource), for: metaIndex)
        guard position >= 0 else { return nil }
        return templates.templates[position].filled(
            graphID(index), node: state.nodes[node].name, nodeID: state.nodes[node].id,
            expected: plan.actions[index].expected)
    }

    /// Whether an action is an agent operation whose parameters are the same on all nodes.
    private func isTemplated(_ index: ActionIndex, _ resource: ResourceIndex, _ node: NodeIndex) -> Bool {
        guard !plan.actions[index].flags.contains(.pseudo), !state.nodes[node].isRemoteKind,
            state.resources[resource].isPrimitive, placement[resource].lockNode == nil,
            state.resources[resource].flags.isDisjoint(with: [.ruleBasedParameters, .remoteConnection])
        else { return false }
        switch plan.actions[index].task {
        case .fence, .shutdown, .clearFailCount, .clearHistory, .maintenanceNodes: return false
        default: return true
        }
    }

    private mutating func makeTemplate(_ index: ActionIndex, _ resource: ResourceIndex) -> GraphTemplate? {
        let task = shared.name(of: plan.actions[index].task)
        let definition = definition(resource, task, plan.actions[index].key.interval, includingDisabled: true)
        if let definition, state.references.usesRules(definition.element, in: "instance_attributes") { return nil }
        return GraphTemplate(singleAction(index, isTemplate: true))
    }
}
