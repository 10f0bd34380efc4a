package import Basics

/// Everything needed to run an agent once: its executable, arguments, environment, input and timeout.
package struct AgentInvocation: Sendable, Equatable {
    package struct Variable: Sendable, Equatable {
        package var name: String
        package var value: String

        package init(_ name: String, _ value: String) {
            self.name = name
            self.value = value
        }
    }

    /// A numeric user ID and group ID.
    package struct Account: Sendable, Equatable {
        package var user: UInt32
        package var group: UInt32

        package init(user: UInt32, group: UInt32) {
            self.user = user
            self.group = group
        }
    }

    /// An action that starts, stops or otherwise changes a resource.
    package struct ResourceAction: Sendable, Equatable {
        package var resource: String
        package var operation: String

        package init(resource: String, operation: String) {
            self.resource = resource
            self.operation = operation
        }
    }

    /// The `PATH` in which agents find system programs.
    package static let standardPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

    /// The candidate paths of the agent, absolute and in order of preference. The first one that exists is run.
    package var executables: [String]
    /// The arguments, excluding the program name.
    package var arguments: [String]
    /// The whole environment; nothing is inherited. Names are unique.
    package var environment: [Variable]
    /// The data for standard input. If it is empty, the agent reads end of file immediately.
    package var standardInput: [UInt8]
    /// The time from the start of the process until its process group receives SIGTERM.
    package var timeout: Duration
    /// The time between SIGTERM and SIGKILL.
    package var killGrace: Duration
    /// The account to run as, without supplementary groups, or `nil` for the daemon's own user. Changing it requires
    /// root.
    package var account: Account?
    /// The maximum number of bytes to keep from each of standard output and standard error. The rest is read and
    /// discarded.
    package var outputLimit: Int
    /// The ID of the resource whose secret parameters must be filled in before the agent runs, or `nil` if it needs no
    /// secrets. Until then, each secret parameter has the placeholder value `lrm://`.
    package var secretsResource: String?
    /// Whether to run the agent even if one of its secrets is missing. This is set for stop operations.
    package var runsWithoutSecrets = false
    /// The action that this run performs, if it must not be forgotten when the daemon dies in the middle of it.
    package var resourceAction: ResourceAction?
    /// What to ask of systemd instead of running a program. Only `timeout` and `resourceAction` apply to it.
    ///
    /// For the class `service`, `initScript` is set too, and the host chooses between them.
    package var unitOperation: UnitOperation?
    /// What to ask of the check worker instead of running a program. Only `timeout` applies to it.
    package var urlCheck: URLCheck?
    /// The name of the init script that this runs, if it does.
    package var initScript: String?
    /// Whether this is a start, stop or monitor of `ocf:lockstep:VirtualIP`, which the daemon may carry out itself.
    package var isBuiltInAddress = false
    /// The mount points without which this start must fail instead of running.
    package var requiredMounts: [String] = []
    /// The node that the application comes from, if this start must fail when data in those mounts is named after it.
    package var formerHost: String?
    /// What this run means for the processes of a resource, or `nil` if it is not an OCF or LSB agent's operation.
    package var containment: ProcessContainment?
    /// The directories of the control groups that the process joins before it executes the agent.
    package var controlGroups: [String] = []

    package init(
        executables: [String], arguments: [String] = [], environment: [Variable] = [], standardInput: [UInt8] = [],
        timeout: Duration, killGrace: Duration = .milliseconds(500), account: Account? = nil,
        outputLimit: Int = 64 << 10
    ) {
        self.executables = executables
        self.arguments = arguments
        self.environment = environment
        self.standardInput = standardInput
        self.timeout = timeout
        self.killGrace = killGrace
        self.account = account
        self.outputLimit = outputLimit
    }
}

/// An action that was still running when an earlier daemon ended, without a reboot since.
package struct InterruptedAction: Sendable, Equatable {
    package var action: AgentInvocation.ResourceAction
    /// Whether some of its processes could not be killed.
    package var hasSurvivors: Bool
    /// When its timeout expires. Until then, a process that the agent has asked for help, such as libvirtd, may still be
    /// working on it.
    package var deadline: Instant

    package init(_ action: AgentInvocation.ResourceAction, hasSurvivors: Bool = false, deadline: Instant = .origin) {
        self.action = action
        self.hasSurvivors = hasSurvivors
        self.deadline = deadline
    }
}

/// What a daemon has learned about a resource, for the daemons that follow it before the host reboots.
package enum JournalNote: Sendable, Equatable {
    /// The resource may be active. `item` is its entry in the executor's inventory, which the journal does not interpret.
    case active(String, item: String)
    case stopped(String)
    /// The resource's interrupted actions no longer matter.
    case settled(String)
    /// Replaces a memory, which the journal does not interpret. An empty text deletes it.
    case remember(Memory, String)

    /// What a daemon remembers apart from single resources.
    package enum Memory: String, Sendable, CaseIterable {
        case attributes, mounts
        case deletedResources = "deleted-resources"
        /// The process ID of a daemon that has not exited in an orderly way.
        case daemon
        /// The times of the crashes that count towards a crash loop.
        case crashes
        /// The absent nodes, while all of them are known to be down.
        case downNodes = "down-nodes"
    }
}

/// Identifies an agent run. It is unique only within the executor or fencer that requested the run.
package struct AgentRunID: Hashable, Sendable, Comparable, CustomStringConvertible {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }

    package static func < (left: AgentRunID, right: AgentRunID) -> Bool { left.rawValue < right.rawValue }
    package var description: String { "run \(rawValue)" }
}
