internal import Basics
internal import CRMCommands
internal import CommandSession
internal import Fencing
internal import Scheduler
internal import ToolSupport
internal import XMLTree

/// The resources that stay active on a node when its daemon shuts down, because the cluster may not stop them.
struct ResourcesLeftRunning {
    /// A clause that names the resources, the node and the reason.
    let description: String
    /// The command that lets the cluster stop them, without the program's name.
    let remedy: String

    /// Returns `nil` if the node is offline, or if the cluster may stop all its resources.
    init?(on name: String, in status: ClusterStatus) {
        guard let node = status.nodes.first(where: { $0.name == name && $0.isOnline }) else { return nil }
        let options = status.summary.options
        let resources = node.running.filter {
            $0.definition["class"] != "stonith" && (options.lacksFencing || !$0.isManaged)
        }
        guard let first = resources.first else { return nil }
        let id = first.configuredID
        let obstacle: StopObstacle = first.isInMaintenance ? .maintenance : first.hasFailed ? .failure : .unmanaged
        let reason: String
        (reason, remedy) =
            if options.lacksFencing {
                ("no fence device is configured", "fencing setup")
            } else if options.isInMaintenance {
                ("the cluster is in maintenance mode", "maintenance off")
            } else if node.isInMaintenance {
                ("\(name) is in maintenance mode", "node ready \(name)")
            } else {
                ("\(id) \(obstacle.state)", obstacle.remedy(for: id))
            }
        description =
            "the cluster cannot stop \(resourceSummary(resources.map(\.name).uniqued)) on \(name), because \(reason)"
    }
}
