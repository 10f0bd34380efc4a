import Basics

/// The scheduler's first phase: unpacks the CIB into tables of nodes and resources.
func readCluster(_ input: SchedulerInput, _ shared: inout SharedPhaseState) -> ClusterState {
    var reader = ClusterReader(state: ClusterState(input), shared: shared)
    reader.readCluster()
    shared = reader.shared
    reader.state.present = reader.placement
    return reader.state
}

/// Builds the tables of `ClusterState`. Later phases only read them.
struct ClusterReader: DecidingPhase {
    var state: ClusterState
    var placement = Placement()
    var shared: SharedPhaseState
    /// The resources that have, or once had, each `historyID`.
    var resourcesByHistoryID: [String: [ResourceIndex]] = [:]
}
