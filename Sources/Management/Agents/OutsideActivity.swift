/// Evidence that something other than the cluster is working on a resource, so that a failed monitor may pass again by
/// itself.
///
/// - Source: docs/explanation/recovery.md.
package enum OutsideActivity: Sendable, Equatable {
    /// systemd has a job for the resource's unit, or the unit is starting, stopping or reloading.
    case systemdJob
    /// systemd does not answer, as when it re-executes itself.
    case systemdUnavailable
    /// The service did not crash, but was stopped on request, as by a restart by hand or by a package's script.
    case orderlyStop
    /// The service was stopped on request while the package manager is running.
    case packageUpgrade
    /// A process of the resource has exited, and another that may replace it is still alive.
    case supervisor
    /// A network interface or address that the resource uses has just changed.
    case networkChange
}

/// Something that has happened to a running resource, and makes its monitor run at once.
package struct ResourceEvent: Sendable, Equatable {
    /// The resource's ID in the operation history.
    package var resource: String
    /// A phrase for the log, such as "process 815 exited".
    package var reason: String
    /// Who else is at work, or `nil` if the event looks like a crash.
    package var activity: OutsideActivity?

    package init(_ resource: String, reason: String, activity: OutsideActivity? = nil) {
        self.resource = resource
        self.reason = reason
        self.activity = activity
    }
}
