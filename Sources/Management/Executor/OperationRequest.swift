package import Agents
internal import Basics
internal import CIBReading
package import XMLTree

/// An operation that the controller asks this node to run. It corresponds to an `rsc_op` in the transition graph.
package struct OperationRequest: Sendable, Equatable {
    /// The resource's ID in the operation history, such as `web`, or `web:0` for a clone instance.
    package var resource: String
    package var agent: AgentReference
    /// The agent action, such as `start`, `stop`, `monitor`, `promote`, `notify` or `migrate_to`.
    package var operation: String
    /// The graph action's attributes: parameters under their own names, and meta-attributes as `CRM_meta_*`.
    package var attributes: [XMLElement.Attribute]
    /// The transition key, which links the result to the scheduler's action: `ACTION:TRANSITION:EXPECTED-RC:UUID`.
    package var transitionKey: String
    /// When the resource was locked to this node by `shutdown-lock`, in seconds since the epoch, or `nil` if it is not
    /// locked.
    package var shutdownLock: Int64?
    /// Whether a probe of a systemd unit stops the unit first. The node that runs the probe sets this.
    package var stopsUnit = false
    /// For `migrate_to`, the identity of the migration. The nodes that receive the request set this.
    package var migration: String?

    /// The transition key of the probes that no transition has asked for.
    package static let ownProbeKey = "0:-1:7:00000000-0000-0000-0000-000000000000"
    /// The transition key of the probes and stops with which a node deals with a second copy by itself.
    package static let patrolKey = "0:-2:0:00000000-0000-0000-0000-000000000000"

    package init(
        resource: String, agent: AgentReference, operation: String, attributes: [XMLElement.Attribute],
        transitionKey: String
    ) {
        self.resource = resource
        self.agent = agent
        self.operation = operation
        self.attributes = attributes
        self.transitionKey = transitionKey
    }

    /// Creates a probe of a systemd resource, with the parameters of an earlier request. It is not recorded as pending.
    package init(unitProbeLike other: OperationRequest, transitionKey: String) {
        let meta: [XMLElement.Attribute] = [
            .init("CRM_meta_timeout", String(UnitOperation.defaultTimeout.milliseconds)),
            .init(Self.unitTimeoutFlag, "true"), .init("CRM_meta_record_pending", "false"),
        ]
        self.init(
            resource: other.resource, agent: other.agent, operation: "monitor",
            attributes: other.attributes.filter { !$0.name.hasPrefix("CRM_meta_") } + meta, transitionKey: transitionKey
        )
    }

    /// The value of a parameter or `CRM_meta_*` attribute, or `nil` if it is not set.
    package subscript(_ name: String) -> String? {
        for attribute in attributes where attribute.name == name { return attribute.value }
        return nil
    }

    /// The resource's parameters. `OCF_CHECK_LEVEL` belongs to the operation.
    package var parameters: [XMLElement.Attribute] {
        attributes.filter { !$0.name.hasPrefix("CRM_meta_") && $0.name != "OCF_CHECK_LEVEL" }
    }

    package var isProbe: Bool { operation == "monitor" && interval == .zero }

    /// Whether it has the `patrolKey`. Neither the history nor the inventory learns of such an operation.
    package var isPatrol: Bool { transitionKey == Self.patrolKey }

    /// For a probe that confirms `UnverifiedHistory`, the kind of resource; otherwise `nil`.
    var verifies: UnverifiedHistory.Subject? { self[UnverifiedHistory.probeAttribute].flatMap { .init(rawValue: $0) } }

    /// Whether the cluster takes a failure of this operation for a success (`on-fail=ignore`).
    package var ignoresFailure: Bool { ["ignore", "nothing"].contains(self["CRM_meta_on_fail"]?.lowercased()) }

    package var isVerification: Bool { verifies != nil }

    /// Whether the operation applies changed parameters to a running resource.
    package var isReload: Bool { operation == "reload" || operation == "reload-agent" }

    /// Whether an administrator has asked the service to reread its own configuration. This is not recorded in the
    /// operation history, and its failure causes no recovery.
    package var isServiceReload: Bool { operation == Self.serviceReload }

    /// The operation as its agent knows it.
    var agentOperation: String { isServiceReload ? "reload" : operation }

    private static let serviceReload = "reload-service"

    /// Returns the request for a service reload. The executor adds the parameters that the resource is running with.
    ///
    /// - Parameter key: Identifies the request in its result.
    package static func reloadingService(of resource: String, agent: AgentReference, key: String) -> OperationRequest {
        // The timeout ends before that of the client.
        let attributes = [XMLElement.Attribute("CRM_meta_timeout", "50000"), .init("CRM_meta_record_pending", "false")]
        return OperationRequest(
            resource: resource, agent: agent, operation: serviceReload, attributes: attributes, transitionKey: key)
    }

    /// Whether the operation can change the resource's state, so that monitors must not run at the same time.
    package var changesState: Bool { operation != "monitor" && operation != "notify" }

    /// The recurrence interval, or zero for a non-recurring operation.
    package var interval: Duration { duration("CRM_meta_interval") ?? .zero }

    /// The operation's timeout (`CRM_meta_timeout`), or 20 s if that is missing or not positive.
    package var timeout: Duration {
        guard let value = duration("CRM_meta_timeout"), value > .zero else { return .seconds(20) }
        return value
    }

    private static let unitTimeoutFlag = "CRM_meta_" + UnitOperation.unitTimeoutFlag

    /// Whether a systemd unit's own timeouts extend `timeout`, because the CIB sets none.
    var usesUnitTimeout: Bool { self[Self.unitTimeoutFlag] == "true" }

    /// How long the operation may run on its node. It exceeds `timeout` if the unit's own timeouts apply, or if a
    /// start waits for a health check.
    package var longestTimeout: Duration {
        let own = usesUnitTimeout ? max(timeout, UnitOperation.longestTimeout) : timeout
        // The last monitor during the wait for the health check may take as long as the start.
        return duration(Self.allowance).map { own * 2 + $0 } ?? own
    }

    private static let allowance = "CRM_meta_" + HealthCheck.allowanceAttribute

    /// Whether it is a start that ends only when the resource has passed its health check.
    package var isCheckedStart: Bool { operation == "start" && self[Self.allowance] != nil }

    /// Whether it is a stop that was requested during a checked start, whose wait for the check it ends.
    var endsCheckedStart: Bool { operation == "stop" && self[Self.allowance] != nil }

    /// Makes a stop one that ends a checked start. It gets the time of that start too, because it must wait for the agent,
    /// and on a node with an older release also for the check.
    package mutating func prepareToEnd(_ start: OperationRequest) {
        attributes.append(.init(Self.allowance, String((start.longestTimeout + start.startDelay).milliseconds)))
    }

    /// The delay before the first run.
    package var startDelay: Duration { duration("CRM_meta_start_delay") ?? .zero }

    /// Whether this is a recurring operation whose first run is more than five minutes away, because of `start-delay`
    /// or `interval-origin`. The transition does not wait for that run. Pacemaker 2.1 uses the same threshold.
    package var startsLate: Bool { interval > .zero && startDelay > .seconds(300) }

    /// Whether the operation is recorded in the history as pending before it finishes (`record-pending`, true by
    /// default). A recurring operation with a long start delay (`startsLate`) is always recorded as pending, because
    /// every transition would otherwise schedule it again.
    var isRecordedAsPending: Bool {
        // The pending entry would replace the history that is being verified.
        if verifies != nil { return false }
        // The scheduler can give up only a start that it knows of.
        if isCheckedStart { return true }
        return startsLate || self["CRM_meta_record_pending"].map { Bool(flagText: $0) == true } ?? true
    }

    /// The result that the controller expects. It is the third field of the transition key, or 0 if the key is invalid.
    package var expectedCode: ResultCode { ResultCode(wantedBy: transitionKey) ?? .ok }

    package var key: OperationKey { OperationKey(resource: resource, operation: operation, interval: interval) }

    /// Parses a meta-attribute given in milliseconds. As in Pacemaker, the maximum is 2^32 - 1 (49 days).
    private func duration(_ name: String) -> Duration? {
        guard let text = self[name], let value = Int64(text), value >= 0 else { return nil }
        return .milliseconds(min(value, 4_294_967_295))
    }
}

/// Identifies an operation of a resource, as in `web_monitor_10000`.
package struct OperationKey: Hashable, Sendable, CustomStringConvertible {
    package var resource: String
    package var operation: String
    package var interval: Duration

    package init(resource: String, operation: String, interval: Duration = .zero) {
        self.resource = resource
        self.operation = operation
        self.interval = interval
    }

    package var description: String { "\(resource)_\(operation)_\(interval.milliseconds)" }
}
