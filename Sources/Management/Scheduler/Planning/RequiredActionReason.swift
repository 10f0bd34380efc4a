/// Why the scheduler clears a resource's history or fail count, or cancels or reschedules a recurring operation.
package enum RequiredActionReason: String, Sendable {
    /// The failure is older than `failure-timeout`.
    case expired = "failure expired"
    case parametersChanged = "parameters changed"
    /// The resource is no longer configured.
    case removed = "resource removed"
    case agentChanged = "agent changed"
    /// The operation is no longer configured.
    case notConfigured = "operation removed"
    /// The operation is for a role other than the resource's current or next one.
    case otherRole = "operation of another role"
    /// The resource's `shutdown-lock` has ended.
    case lockEnded = "shutdown lock ended"
    case maintenance = "maintenance"
    /// The definition of the recurring operation has changed.
    case operationChanged = "operation definition change"
}
