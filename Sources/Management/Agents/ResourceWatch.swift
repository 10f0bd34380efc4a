package import Basics

/// Describes a running resource, so that its processes, addresses, mounts or systemd unit can be watched for changes.
/// A change only triggers the resource's monitor, so it is harmless if this matches too much.
package struct ResourceWatch: Sendable, Equatable {
    /// The resource's ID in the operation history, which its agent gets as `OCF_RESOURCE_INSTANCE`.
    package var resource: String
    /// The agent's name without its class and provider, such as `apache`.
    package var agentType: String
    /// The full name of the systemd unit, if the resource is one. Nothing else is watched in that case.
    package var unit: String?
    /// The resource's parameters by name, including the defaults from its agent's metadata.
    package var parameters: [String: String]
    /// When the last start, promote or demote ran; `nil` if the resource was already running when it was probed.
    package var launch: ClosedRange<Instant>?
    /// Whether a monitor may change which instance is promoted, even if its result is never reported.
    package var affectsPromotion = false
    /// Whether a monitor may set node attributes, as far as Lockstep knows.
    package var maySetAttributes = false
    /// As in `KnownAgent`. Otherwise, nothing is reported about an interface that is down or missing until it returns.
    package var followsLink = false

    package init(
        resource: String, agentType: String, unit: String? = nil, parameters: [String: String] = [:],
        launch: ClosedRange<Instant>? = nil
    ) {
        self.resource = resource
        self.agentType = agentType
        self.unit = unit
        self.parameters = parameters
        self.launch = launch
    }
}
