package import Agents
internal import ClusterTypes
package import XMLTree

/// An operation that the controller wants run on this node: a `rsc_op` of the transition graph.
package struct OperationRequest: Sendable, Equatable {
    /// The resource as its history names it (`web`, `web:0`).
    package var resource: String
    package var agent: AgentReference
    /// `start`, `stop`, `monitor`, `promote`, `demote`, `notify`, `migrate_to`, `migrate_from`, `reload-agent`, …
    package var operation: String
    /// As the graph's action gives them: parameters by plain name, meta-attributes as `CRM_meta_…`.
    package var attributes: [XMLElement.Attribute]
    /// `ACTION:TRANSITION:EXPECTED-RC:UUID`.
    package var transitionKey: String
    /// Since when, in seconds since 1970, the resource is kept for this node, which shuts down or has done so; `nil`: it is not.
    package var shutdownLock: Int64?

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

    /// The value of an attribute.
    package subscript(_ name: String) -> String? {
        for attribute in attributes where attribute.name == name { return attribute.value }
        return nil
    }

    /// Whether it brings changed parameters to a running resource.
    package var isReload: Bool { operation == "reload" || operation == "reload-agent" }

    /// Whether it may leave the resource otherwise than it was, so that nothing may look at it meanwhile.
    package var changesState: Bool { operation != "monitor" && operation != "notify" }

    /// Zero for an operation that runs once.
    package var interval: Duration { duration("CRM_meta_interval") ?? .zero }

    /// `CRM_meta_timeout`; 20 s when absent or not positive.
    package var timeout: Duration {
        guard let value = duration("CRM_meta_timeout"), value > .zero else { return .seconds(20) }
        return value
    }

    /// How long the first run waits.
    package var startDelay: Duration { duration("CRM_meta_start_delay") ?? .zero }

    /// Whether it is a recurring operation whose first run is more than five minutes away (`start-delay`, `interval-origin`). The
    /// transition does not wait for that run. Pacemaker 2.1 uses the same threshold.
    package var startsLate: Bool { interval > .zero && startDelay > .seconds(300) }

    /// Whether the history says that the operation runs before it has ended: `record-pending`, which is true when absent. One that
    /// starts late is always recorded, or every transition would schedule it again.
    var isRecordedFromTheBeginning: Bool {
        startsLate || self["CRM_meta_record_pending"].map { Bool(flagText: $0) == true } ?? true
    }

    /// The result that the controller counts on: the third field of the transition key; 0 when it cannot be read.
    package var expectedCode: ResultCode { ResultCode(wantedBy: transitionKey) ?? .ok }

    package var key: OperationKey { OperationKey(resource: resource, operation: operation, interval: interval) }

    /// Meta-attributes of time are written in milliseconds; as in the incumbent they are at most 2^32 - 1, 49 days.
    private func duration(_ name: String) -> Duration? {
        guard let text = self[name], let value = Int64(text), value >= 0 else { return nil }
        return .milliseconds(min(value, 4_294_967_295))
    }
}

/// Identifies an operation of a resource: `web_monitor_10000`.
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
