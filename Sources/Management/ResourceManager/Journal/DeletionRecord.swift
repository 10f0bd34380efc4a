import Agents
import CIB
import CIBReading
import XMLTree

/// Keeps this node's `DeletedResources` up to date, and the journal's copy with them.
struct DeletionRecord: Sendable {
    private(set) var resources: DeletedResources

    init(_ inherited: DeletedResources) { resources = inherited }

    /// - Parameter former: The configuration before the change, without references.
    mutating func configurationChanged(
        from former: XMLElement, _ dependencies: ResourceDependencies, in cluster: ClusterView
    )
        -> [ComponentEffect]
    {
        guard former.child("resources") != cluster.configuration.plain.section(.resources) else { return [] }
        return update {
            $0.resourcesChanged(from: cluster.reader(of: former), to: cluster.reader, isConfigured: dependencies.knows)
        }
    }

    /// Tells the members what this node remembers. It may be the only one that has seen those definitions.
    var announcement: [ComponentEffect] { resources.isEmpty ? [] : [.send(.deletedResources(resources.element))] }

    mutating func delivered(_ element: XMLElement, _ dependencies: ResourceDependencies) -> [ComponentEffect] {
        update {
            $0.merge(DeletedResources(element))
            $0.forget(where: dependencies.knows)
        }
    }

    /// Forgets those that no node is known to run.
    mutating func clusterIsIdle(mayRunHere: [String], in cluster: ClusterView) -> [ComponentEffect] {
        guard !resources.isEmpty else { return [] }
        let recorded = cluster.document.recordedNodes.flatMap(\.resources)
        let needed = Set(
            (recorded.compactMap(\.id) + mayRunHere).map(baseName)
                + recorded.map { DeletedResources.name(of: $0.element) })
        return update { $0.forget { !needed.contains($0) } }
    }

    private mutating func update(_ change: (inout DeletedResources) -> Void) -> [ComponentEffect] {
        let former = resources
        change(&resources)
        guard resources != former else { return [] }
        return [
            .emit(.noteInJournal(.remember(.deletedResources, resources.isEmpty ? "" : resources.element.compact())))
        ]
    }
}
