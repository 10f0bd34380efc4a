/// An operation of the `systemd` resource class. systemd carries it out, so no agent process runs.
///
/// Its outcome is an OCF exit code, with the exit reason as standard error.
package struct UnitOperation: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case start, stop, monitor, probe
        /// A probe that stops the unit first, because the resource runs on another node. Its output is not empty if
        /// there was something to stop.
        case stoppingProbe
        /// Has a running unit reread its own configuration, as `systemctl reload` does.
        case reload
    }

    /// The operation meta-attribute that says that the CIB sets no timeout, so that the unit's own timeouts apply.
    package static let unitTimeoutFlag = "timeout_from_unit"
    /// The operation meta-attribute that says that the resource has no recurring monitor.
    package static let unmonitoredFlag = "unmonitored"
    /// The timeout of a start, stop or probe if the CIB sets none, unless the unit's own timeouts are longer.
    package static let defaultTimeout = Duration.seconds(100)
    /// The longest timeout that is taken from a unit.
    package static let longestTimeout = Duration.seconds(4 * 3600)

    package var kind: Kind
    /// The unit's full name, such as `nginx.service`.
    package var unit: String
    /// Whether the invocation's timeout is extended to what the unit's own timeouts allow.
    package var usesUnitTimeout: Bool
    /// Whether a recurring monitor would notice that the unit has died just after its start.
    package var isMonitored = true
    /// The ID of the resource, if the operation may stop the unit.
    package var resource: String?
    /// Whether a stop also ends the unit's `UnitParts`, and the processes that its `KillMode` spares.
    package var endsLeftovers = false
    /// The units of all resources. The cluster decides about those itself, even if they are parts of this one.
    package var resourceUnits: Set<String> = []

    package init(_ kind: Kind, unit: String, usesUnitTimeout: Bool = false) {
        self.kind = kind
        self.unit = unit
        self.usesUnitTimeout = usesUnitTimeout
    }
}

/// How much of systemd's control over a unit the cluster takes on this node, by means of a drop-in file.
package enum UnitControl: Sendable, Equatable {
    /// The resource does not run here.
    case released
    /// The resource runs here, but is unmanaged. The unit is ordered before the daemon, and keeps its `Restart=`.
    case ordered
    /// The unit is ordered before the daemon, and systemd never restarts it.
    case managed
}

/// What systemd on this node says about the unit of a resource.
package struct UnitCondition: Sendable, Equatable {
    /// A mistake in the installation of a unit.
    package enum Problem: Sendable {
        /// The unit does not exist, is masked or is invalid.
        case missing
        case enabled
        /// The unit comes from a generator, which also has it started at boot.
        case generatedForBoot
    }

    /// Whether the unit is running or starting.
    package var isActive: Bool
    package var problem: Problem?

    package init(isActive: Bool, problem: Problem? = nil) {
        self.isActive = isActive
        self.problem = problem
    }
}

extension AgentReference {
    private static let unitTypes = [
        ".service", ".socket", ".mount", ".automount", ".timer", ".path", ".target", ".device", ".swap", ".slice",
    ]

    /// The full name of the unit that the type stands for. `.service` is added if the type has no such suffix.
    package var unitName: String { Self.unitTypes.contains(where: type.hasSuffix) ? type : type + ".service" }
}
