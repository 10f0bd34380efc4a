internal import CorosyncConf

/// A request to the daemon as a whole, from a client or from an administrator on another node.
enum NodeRequest: Sendable, Equatable {
    /// Reload the configuration. `requester` identifies the client that is waiting for the result, or is 0 if there is
    /// none.
    case reload(requester: UInt64)
    /// Apply settings that clients have changed in the configuration map.
    case tune(RuntimeOverrides)
    case reopenLogs
    /// Stop or move all resources, then leave the cluster.
    case leave
    /// Exit immediately.
    case end(reason: String)
}
