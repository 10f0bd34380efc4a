package import Basics

/// The requests to ``ComponentService``. Each body starts with the name of a component, unless noted otherwise. The
/// reply is empty, unless noted otherwise. Libraries/amf/amf.h is the C counterpart.
package enum ComponentOperation: UInt16, Sendable {
    /// Makes the session the receiver of the component's callbacks.
    case register = 1
    case unregister
    /// The key, whether AMF invokes the check (a flag), and a ``Recovery``.
    case startHealthCheck
    /// The key, and whether the component is healthy (a flag).
    case confirmHealthCheck
    /// The key.
    case stopHealthCheck
    /// The name of a CSI. The reply is its ``HAState``.
    case getHAState
    /// A ``Recovery``.
    case reportError
    case clearError
    /// A process ID (4 bytes) and a ``Recovery``.
    case startMonitoring
    /// A process ID (4 bytes), or 0 for all processes.
    case stopMonitoring
    /// The whole body is an invocation (8 bytes) and whether it succeeded (a flag). If this completes the assignment or
    /// removal of a CSI, the reply is the body for `ProtectionGroupOperation.setMember`.
    case respond

    // The remaining operations are for the resource agents.

    /// The whole body is a ``ComponentDefinition``. The component must now register.
    case instantiate = 32
    /// A ``ComponentPhase`` and a timeout in nanoseconds (8 bytes). The reply is a ``ComponentStatus``. It is sent as soon
    /// as the component is in another phase, or else after the timeout.
    case wait
    /// Sends the terminate callback.
    case terminate
    /// Forgets a component whose processes have ended.
    case forget
    /// The ID (4 bytes) of a monitored process that has exited.
    case processExited
    /// The whole body is a ``Workload`` and an ``HAState`` (active or standby), or 0 to remove the workload. The reply is
    /// sent when every component of the service unit has either responded to its callbacks or failed.
    case assign
    /// The whole body is the workload's resource ID. The reply is its ``HAState``, and why it must fail over, or an empty string.
    case getWorkload

    /// Whether only the resource agents may send this request.
    package var isForAgents: Bool { rawValue >= Self.instantiate.rawValue }
}

/// The callbacks to a component. Each body starts with an invocation (8 bytes) and the name of the component.
package enum ComponentCallback: UInt16, Sendable {
    /// The key.
    case healthCheck = 1
    case terminate
    /// The name of the CSI, the new ``HAState``, the previous one or 0, the rank (4 bytes), and a list of attributes, each
    /// with a name and a value.
    case setCSI
    /// The name of the CSI.
    case removeCSI
    /// Sent by ``ProtectionGroupService``, with a body of its own: the name of the CSI and a member list.
    case protectionGroup
}

/// The role of a component for one CSI, with the numbers of `SaAmfHAStateT`.
package enum HAState: UInt8, Sendable {
    case active = 1
    case standby, quiesced
}

/// How to recover from a failure, with the numbers of `SaAmfRecommendedRecoveryT`. Later cases are more drastic.
package enum Recovery: UInt8, Sendable, Comparable {
    case noRecommendation = 1
    case componentRestart, componentFailover, nodeSwitchover, nodeFailover, nodeFailfast

    package static func < (left: Recovery, right: Recovery) -> Bool { left.rawValue < right.rawValue }
}

/// Where a component is in its life cycle.
package enum ComponentPhase: UInt8, Sendable {
    /// The component has been started, but has not registered yet.
    case instantiating = 1
    case registered, terminating, terminated, failed
}

/// The limits of the AMF services.
package enum ComponentLimits {
    /// Components on one node, and also workloads on one node.
    package static let components = 256
    /// CSIs in one workload.
    package static let csis = 128
    /// Health checks of one component, and also its monitored processes and the requests that wait for it.
    package static let perComponent = 32
    /// The length of a health check key in bytes: `SA_AMF_HEALTHCHECK_KEY_MAX`.
    package static let keyLength = 32
    /// The size of a request in bytes, and therefore of a workload with all its attributes.
    package static let requestSize = 64 << 10
    /// The longest timeout or period: 30 days.
    package static let duration = Duration.seconds(30 * 86400)
}

extension ByteReader {
    /// Reads an enumeration that is encoded in one byte.
    package mutating func readCase<Value: RawRepresentable<UInt8>>() throws -> Value {
        guard let value = Value(rawValue: try read()) else { throw AISError.invalidParameter }
        return value
    }

    /// Reads an HA state, where 0 means that there is no assignment.
    mutating func readAssignment() throws -> HAState? {
        let number: UInt8 = try read()
        guard number == 0 || HAState(rawValue: number) != nil else { throw AISError.invalidParameter }
        return HAState(rawValue: number)
    }

    mutating func readTimeout() throws -> Duration {
        let duration = try readDuration()
        guard duration >= .zero, duration <= ComponentLimits.duration else { throw AISError.invalidParameter }
        return duration
    }

    mutating func readList<Element>(limit: Int, _ element: (inout ByteReader) throws -> Element) throws -> [Element] {
        let count = try readCount(eachAtLeast: 1)
        guard count <= limit else { throw AISError.noResources }
        return try (0..<count).map { _ in try element(&self) }
    }
}
