// swift-tools-version: 6.2
// The targets form seven layers (see docs/development/modules.md). A layer may import only the layers above it in this
// file, and Messaging, Management and AIS never import each other. A core module imports only value types and other
// cores, never a module that does I/O. Tests/unit/SourceTests enforces both rules.
import PackageDescription

let strict: [SwiftSetting] = [
    .swiftLanguageMode(.v6),
    .enableUpcomingFeature("ExistentialAny"),
    .enableUpcomingFeature("InternalImportsByDefault"),
    .enableUpcomingFeature("MemberImportVisibility"),
    .enableUpcomingFeature("NonisolatedNonsendingByDefault"),
    .treatAllWarnings(as: .error),
]

/// Linker settings that make a program start quickly. See tools/link/tool.
let quickStart: [LinkerSetting] = [
    .unsafeFlags(
        [
            "-Xclang-linker", "--config=\(Context.packageDirectory)/tools/link/tool",
            // Nothing looks up the program's symbols at run time.
            "-Xlinker", "--no-export-dynamic",
        ], .when(platforms: [.linux]))
]

/// Linker settings that let one daemon binary run with either soname of libxml2 and bzip2. See tools/link/daemon.
let lateLibraries: [LinkerSetting] = [
    .unsafeFlags(
        ["-Xclang-linker", "--config=\(Context.packageDirectory)/tools/link/daemon"], .when(platforms: [.linux]))
]

let argumentParser = Target.Dependency.product(name: "ArgumentParser", package: "swift-argument-parser")
let deque = Target.Dependency.product(name: "DequeModule", package: "swift-collections")
let heap = Target.Dependency.product(name: "HeapModule", package: "swift-collections")
let atomics = Target.Dependency.product(name: "Atomics", package: "swift-atomics")
let nioHTTP = ["NIOCore", "NIOEmbedded", "NIOHTTP1"].map { Target.Dependency.product(name: $0, package: "swift-nio") }

func library(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    .target(name: name, dependencies: dependencies, swiftSettings: strict)
}

func cLibrary(_ name: String, _ dependencies: [Target.Dependency] = []) -> Target {
    let hardening = ["-fstack-protector-strong", "-U_FORTIFY_SOURCE", "-D_FORTIFY_SOURCE=2"]
    return .target(
        name: name, dependencies: dependencies, cSettings: [.unsafeFlags(hardening, .when(configuration: .release))])
}

func tests(_ name: String, _ dependencies: [Target.Dependency] = [], resources: [String] = []) -> Target {
    .testTarget(
        name: "\(name)Tests", dependencies: [.byName(name: name)] + dependencies, exclude: resources,
        swiftSettings: strict)
}

/// Places a layer's targets in `Sources/NAME` and its tests in `Tests/unit/NAME`.
func layer(_ name: String, _ targets: [Target]) -> [Target] {
    for target in targets { target.path = "\(target.type == .test ? "Tests/unit" : "Sources")/\(name)/\(target.name)" }
    return targets
}

let package = Package(
    name: "lockstep",
    products: [
        .executable(name: "lockstepd", targets: ["lockstepd"]),
        .executable(name: "lockstep", targets: ["lockstep"]),
        .executable(name: "lockstep-witness", targets: ["lockstep-witness"]),
        .executable(name: "lockstep-simulator", targets: ["lockstep-simulator"]),
        .executable(name: "lockstep-cib-generator", targets: ["lockstep-cib-generator"]),
    ],
    dependencies: [
        .package(url: "https://github.com/apple/swift-argument-parser", exact: "1.8.2"),
        .package(url: "https://github.com/apple/swift-collections", exact: "1.6.0"),
        .package(url: "https://github.com/apple/swift-nio", exact: "2.101.2"),
        // SwiftNIO depends on this. Its other dependency, swift-system, is fetched but not compiled.
        .package(url: "https://github.com/apple/swift-atomics", exact: "1.3.0"),
    ],
    targets: [
        // General-purpose code: value types, wrappers for C libraries, and the event loop.
        layer(
            "Ground",
            [
                library("ClusterTypes"),
                tests("ClusterTypes"),
                library("Invariants"),
                tests("Invariants"),
                library("Replication", ["ClusterTypes", "Invariants", deque]),
                tests("Replication", ["ClusterTypes"]),
                library("JSONText", ["CJansson", "CLateLibraries", "ClusterTypes"]),
                tests("JSONText"),
                library("XMLTree", ["CLateLibraries", "CLibXML2", "ClusterTypes"]),
                tests("XMLTree"),
                library("Accounts"),
                tests("Accounts"),
                library("BZip2", ["CBZip2", "CLateLibraries"]),
                tests("BZip2"),
                library("RegularExpressions"),
                tests("RegularExpressions"),
                library("URLText"),
                library("HTTPMessages", ["ClusterTypes", atomics] + nioHTTP),
                tests("HTTPMessages", ["ClusterTypes"]),
                library("LineEditing", ["CReadline"]),
                library("PasswordChecking", ["CPAM"]),
                library("SystemAccess", ["CLinux"]),
                tests("SystemAccess"),
                library("EventLoop", ["CLinux", "ClusterTypes", "SystemAccess", heap]),
                tests("EventLoop", ["ClusterTypes"]),
                library("SystemdBus", ["ClusterTypes", "CSystemd", "EventLoop", "SystemAccess"]),
                library("NetworkAddresses", ["CLinux"]),
                library("TLSSessions", ["CGnuTLS", "EventLoop"]),
                library("URLTransfers", ["CCurl"]),
                library("LocalIPC", ["CLinux", "ClusterTypes", "EventLoop", "SystemAccess", deque]),
                tests("LocalIPC", ["ClusterTypes", "EventLoop"]),
                cLibrary("CLinux"),
                cLibrary("CLateLibraries", ["CBZip2", "CJansson", "CLibXML2"]),
                cLibrary("CCurl", ["CLateLibraries"]),
                cLibrary("CGnuTLS", ["CLateLibraries"]),
                cLibrary("CPAM", ["CLateLibraries"]),
                cLibrary("CLibPQ", ["CLateLibraries"]),
                cLibrary("CSystemd", ["CLateLibraries"]),
                cLibrary("CReadline", ["CLateLibraries"]),
                .systemLibrary(name: "CLibXML2", pkgConfig: "libxml-2.0", providers: [.apt(["libxml2-dev"])]),
                .systemLibrary(name: "CJansson", pkgConfig: "jansson", providers: [.apt(["libjansson-dev"])]),
                .systemLibrary(name: "CBZip2", providers: [.apt(["libbz2-dev"])]),
            ]),
        // The replacement for Corosync: membership, ordered messaging, quorum, and the client interfaces to them.
        layer(
            "Messaging",
            [
                library("ClusterConfiguration", ["ClusterTypes"]),
                tests("ClusterConfiguration", ["ClusterTypes"]),
                library("Totem", ["ClusterTypes", "Invariants", deque]),
                tests("Totem", ["ClusterTypes", heap], resources: ["Transcripts"]),
                library("Kronosnet", ["ClusterConfiguration", "ClusterTypes"]),
                tests("Kronosnet", ["ClusterConfiguration", "ClusterTypes"]),
                library("WitnessProtocol", ["ClusterTypes", "Invariants"]),
                library(
                    "WitnessAccess",
                    [
                        "ClusterConfiguration", "ClusterTypes", "EventLoop", "NetworkAddresses", "PacketCryptography",
                        "SystemAccess", "WitnessProtocol",
                    ]),
                tests(
                    "WitnessAccess",
                    [
                        "ClusterConfiguration", "ClusterTypes", "EventLoop", "NetworkAddresses", "SystemAccess",
                        "WitnessProtocol",
                    ]),
                .executableTarget(
                    name: "lockstep-witness",
                    dependencies: [
                        "CLinux", "ClusterConfiguration", "ClusterTypes", "EventLoop", "Invariants", "NetworkAddresses",
                        "SystemAccess", "WitnessAccess", "WitnessProtocol", argumentParser,
                    ], swiftSettings: strict),
                library("Messaging", ["ClusterConfiguration", "ClusterTypes", "Invariants", "Totem"]),
                tests("Messaging", ["ClusterConfiguration", "ClusterTypes", "Totem"]),
                library(
                    "LocalServices",
                    [
                        "ClusterConfiguration", "ClusterTypes", "Invariants", "Messaging", "Totem", "WitnessProtocol",
                        deque,
                    ]),
                tests("LocalServices", ["ClusterConfiguration", "ClusterTypes", "Messaging", "Totem"]),
                library("VoteSimulation", ["ClusterConfiguration", "ClusterTypes", "Messaging"]),
                tests("VoteSimulation", ["ClusterConfiguration", "ClusterTypes", "Messaging"]),
                library("PacketCryptography", ["ClusterConfiguration", "COpenSSL"]),
                tests("PacketCryptography", ["ClusterConfiguration"]),
                library(
                    "KronosnetTransport",
                    [
                        "CLinux", "ClusterConfiguration", "ClusterTypes", "EventLoop", "Kronosnet",
                        "PacketCryptography", "SystemAccess",
                    ]),
                tests(
                    "KronosnetTransport",
                    ["ClusterConfiguration", "ClusterTypes", "EventLoop", "Kronosnet", "LibknetTransport"]),
                library(
                    "LibknetTransport",
                    [
                        "CKronosnet", "CLinux", "ClusterConfiguration", "ClusterTypes", "EventLoop",
                        "KronosnetTransport", "SystemAccess",
                    ]),
                tests("LibknetTransport"),
                library("CorosyncMessaging", ["CCorosync", "ClusterTypes", "EventLoop", "SystemAccess", deque]),
                tests("CorosyncMessaging", ["ClusterTypes"]),
                library("CorosyncIPC", ["Accounts", "CLinux", "LocalIPC", "LocalServices"]),
                library(
                    "CorosyncClient",
                    ["CLinux", "ClusterConfiguration", "CorosyncIPC", "LocalIPC", "LocalServices", "Messaging"]),
                .systemLibrary(name: "COpenSSL", pkgConfig: "libcrypto", providers: [.apt(["libssl-dev"])]),
                .systemLibrary(name: "CKronosnet", pkgConfig: "libknet", providers: [.apt(["libknet-dev"])]),
                cLibrary("CCorosync", ["CLateLibraries"]),
            ]),
        // The replacement for Pacemaker: the CIB, the scheduler, agents, fencing and the controller.
        layer(
            "Management",
            [
                library("TransitionGraph", ["ClusterTypes", "XMLTree"]),
                tests("TransitionGraph", ["XMLTree"]),
                library("Agents", ["ClusterTypes", "XMLTree"]),
                tests("Agents", ["ClusterTypes", "XMLTree"]),
                library("CIBReading", ["Agents", "ClusterTypes", "RegularExpressions", "XMLTree"]),
                tests("CIBReading", ["ClusterTypes", "XMLTree"]),
                library(
                    "CIB",
                    [
                        "Agents", "CIBReading", "ClusterTypes", "Invariants", "RegularExpressions", "Replication",
                        "XMLTree",
                    ]),
                tests("CIB", ["ClusterTypes", "Replication", "XMLTree"]),
                library(
                    "Scheduler",
                    ["Agents", "CIBReading", "ClusterTypes", "RegularExpressions", "TransitionGraph", "XMLTree"]),
                tests(
                    "Scheduler", ["CIBReading", "ClusterTypes", "TransitionGraph", "XMLTree"], resources: ["Scenarios"]),
                library(
                    "Explanation", ["Agents", "ClusterTypes", "JSONText", "Scheduler", "TransitionGraph", "XMLTree"]),
                tests("Explanation", ["ClusterTypes", "JSONText", "Scheduler", "TransitionGraph", "XMLTree"]),
                library("Executor", ["Agents", "CIBReading", "ClusterTypes", "Invariants", "XMLTree"]),
                tests("Executor", ["Agents", "CIBReading", "ClusterTypes", "XMLTree"]),
                library("RemoteExecution", ["Agents", "ClusterTypes", "Executor", "XMLTree"]),
                tests("RemoteExecution", ["Agents", "ClusterTypes", "Executor", "XMLTree"]),
                library(
                    "RemoteTransport",
                    [
                        "BZip2", "ClusterTypes", "EventLoop", "NetworkAddresses", "RemoteExecution", "SystemAccess",
                        "TLSSessions",
                        "XMLTree",
                    ]),
                library(
                    "Fencing", ["Agents", "CIBReading", "ClusterTypes", "Invariants", "RegularExpressions", "XMLTree"]),
                tests("Fencing", ["Agents", "CIBReading", "ClusterTypes", "XMLTree"]),
                library("NetworkConditions", ["ClusterTypes", "JSONText"]),
                tests("NetworkConditions", ["ClusterTypes", "JSONText"]),
                library(
                    "APIMessages",
                    ["CIB", "ClusterTypes", "Fencing", "JSONText", "NetworkConditions", "URLText", "XMLTree"]),
                tests("APIMessages", ["CIB", "ClusterTypes", "Fencing", "JSONText", "NetworkConditions", "XMLTree"]),
                library(
                    "AccessControl",
                    ["Agents", "APIMessages", "CIB", "ClusterTypes", "Fencing", "NetworkConditions", "XMLTree"]),
                tests("AccessControl", ["XMLTree"]),
                library("PostgreSQLRules", ["CIBReading", "ClusterTypes"]),
                tests("PostgreSQLRules", ["CIBReading", "ClusterTypes"]),
                library("Incidents", ["ClusterTypes", "JSONText"]),
                tests("Incidents", ["ClusterTypes", "JSONText"]),
                library(
                    "ResourceManager",
                    [
                        "AccessControl", "Agents", "APIMessages", "CIB", "CIBReading", "ClusterTypes", "Executor",
                        "Fencing", "Incidents", "Invariants", "JSONText", "NetworkConditions", "RemoteExecution",
                        "Replication", "TransitionGraph", "XMLTree", deque,
                    ]),
                tests(
                    "ResourceManager",
                    [
                        "Agents", "APIMessages", "CIB", "CIBReading", "ClusterTypes", "Executor", "Fencing",
                        "Incidents", "JSONText", "NetworkConditions", "PacemakerServices",
                        "RemoteExecution", "Replication", "Scheduler", "TransitionGraph", "XMLTree",
                    ],
                    resources: ["Samples"]),
                library("SystemdUnits", ["Agents", "ClusterTypes", "EventLoop", "SystemAccess", "SystemdBus"]),
                tests("SystemdUnits", ["Agents", "ClusterTypes", "SystemdBus"]),
                library(
                    "AgentRunner", ["Agents", "CLinux", "ClusterTypes", "EventLoop", "SystemAccess", "SystemdUnits"]),
                tests(
                    "AgentRunner",
                    ["Agents", "CLinux", "ClusterTypes", "EventLoop", "Executor", "Fencing", "SystemAccess", "XMLTree"]),
                library(
                    "ResourceProcesses",
                    ["Agents", "CLinux", "ClusterTypes", "EventLoop", "SystemAccess", "SystemdBus"]),
                tests("ResourceProcesses", ["AgentRunner", "Agents", "ClusterTypes", "EventLoop", "SystemAccess"]),
                library(
                    "ResourceWatching",
                    [
                        "Agents", "CLinux", "ClusterTypes", "EventLoop", "NetworkAddresses", "ResourceProcesses",
                        "SystemAccess", "SystemdBus", "SystemdUnits",
                    ]),
                tests(
                    "ResourceWatching", ["Agents", "ClusterTypes", "EventLoop", "ResourceProcesses", "SystemAccess"]),
                library(
                    "AddressOwnership",
                    ["Agents", "CLinux", "ClusterTypes", "EventLoop", "Invariants", "NetworkAddresses", "SystemAccess"]),
                tests("AddressOwnership", ["Agents", "ClusterTypes", "NetworkAddresses"]),
                library(
                    "ClusterStore", ["Accounts", "Agents", "CIB", "CLinux", "ClusterTypes", "SystemAccess", "XMLTree"]),
                tests("ClusterStore", ["Agents", "CIB", "ClusterTypes", "SystemAccess", "XMLTree"]),
                library("ClientRights", ["Accounts", "APIMessages", "CIB", "ResourceManager"]),
                library(
                    "PacemakerServices",
                    [
                        "AccessControl", "Agents", "APIMessages", "CIB", "CIBReading", "ClusterTypes", "Executor",
                        "Fencing", "RegularExpressions", "ResourceManager", "TransitionGraph", "XMLTree", deque,
                    ]),
                tests(
                    "PacemakerServices",
                    [
                        "Agents", "APIMessages", "CIB", "ClusterTypes", "Executor", "Fencing", "ResourceManager",
                        "XMLTree",
                    ]),
                library(
                    "PacemakerIPC",
                    [
                        "APIMessages", "BZip2", "ClientRights", "ClusterTypes", "EventLoop", "Executor", "Fencing",
                        "LocalIPC", "PacemakerServices", "ResourceManager", "SystemAccess", "XMLTree",
                    ]),
                tests("PacemakerIPC", ["BZip2", "ClusterTypes", "PacemakerServices", "XMLTree"]),
                library(
                    "LocalAPI",
                    [
                        "AccessControl", "APIMessages", "CIB", "ClientRights", "CLinux", "ClusterTypes", "EventLoop",
                        "Fencing", "HTTPMessages", "JSONText", "LocalIPC", "ResourceManager", "SystemAccess", "XMLTree",
                    ]),
                tests(
                    "LocalAPI",
                    [
                        "APIMessages", "CIB", "ClusterClient", "ClusterTypes", "Fencing", "JSONText", "ResourceManager",
                        "XMLTree",
                    ]),
                library("ClusterClient", ["Accounts", "APIMessages", "HTTPMessages", "JSONText"]),
                tests("ClusterClient", ["APIMessages", "CIB", "ClusterTypes", "JSONText", "XMLTree"]),
            ]),
        // The AIS services for applications: locks, checkpoints, events, queues, membership and components.
        layer(
            "AIS",
            [
                library("AISCheckpoints", ["AISTypes", "ClusterTypes", "JSONText"]),
                tests("AISCheckpoints", ["AISTypes", "ClusterTypes", "JSONText"]),
                library("AISClient", ["AISTypes", "ClusterTypes", "JSONText", "LocalIPC", "SystemAccess", deque]),
                library("AISComponents", ["AISTypes", "ClusterTypes", "JSONText"]),
                library("AISEvents", ["AISTypes", "ClusterTypes", "JSONText"]),
                tests("AISEvents", ["AISTypes", "ClusterTypes", "JSONText"]),
                library(
                    "AISIPC",
                    [
                        "AISComponents", "AISNode", "AISTypes", "CLinux", "ClusterTypes", "EventLoop", "LocalIPC",
                        "SystemAccess", deque,
                    ]),
                tests("AISIPC", ["AISComponents", "AISTypes", "CLinux", "ClusterTypes", "LocalIPC"]),
                library("AISLocks", ["AISTypes", "ClusterTypes", "Invariants", "JSONText"]),
                tests("AISLocks", ["AISTypes", "ClusterTypes", "JSONText"]),
                library("AISMembership", ["AISTypes", "ClusterTypes", "JSONText"]),
                tests("AISMembership", ["AISTypes", "ClusterTypes", "JSONText"]),
                library("AISNode", ["AISTypes", "ClusterTypes", "Invariants", "JSONText", "Replication", deque]),
                library("AISQueues", ["AISTypes", "ClusterTypes", "JSONText", deque]),
                tests("AISQueues", ["AISTypes", "ClusterTypes", "JSONText"]),
                library(
                    "AISRequests",
                    ["AISCheckpoints", "AISClient", "AISLocks", "AISTypes", "ClusterTypes", "JSONText", "URLText"]),
                library("AISTypes", ["ClusterTypes", "JSONText", deque]),
                library("AMFConfiguration", ["AISComponents", "AISTypes", "ClusterTypes", "JSONText"]),
                tests("AISComponents", ["AISTypes", "ClusterTypes", "JSONText"]),
                tests("AISNode", ["AISLocks", "AISTypes", "ClusterTypes", "Replication"]),
                tests("AMFConfiguration", ["AISComponents", "AISTypes", "ClusterTypes"]),
            ]),
        // The daemon, which combines Messaging, Management and AIS.
        layer(
            "Node",
            [
                library(
                    "NodeRuntime",
                    [
                        "AccessControl", "Accounts", "AddressOwnership", "AgentRunner", "Agents", "AISCheckpoints",
                        "AISComponents", "AISEvents", "AISIPC", "AISLocks", "AISMembership", "AISNode", "AISQueues",
                        "AISRoutes", "AISTypes", "APIMessages", "BZip2", "CIB", "CLateLibraries", "ClientRights",
                        "CLinux", "ClusterConfiguration", "ClusterStore", "ClusterTypes", "CorosyncClient",
                        "CorosyncIPC", "CorosyncMessaging", "EventLoop", "Executor", "Fencing", "Invariants",
                        "JSONText", "KronosnetTransport", "LibknetTransport", "LocalAPI", "LocalIPC", "LocalServices",
                        "Messaging", "NetworkAddresses", "PacemakerIPC", "PacemakerServices", "RemoteExecution",
                        "RemoteTransport", "Replication", "ResourceManager", "ResourceProcesses", "ResourceWatching",
                        "Scheduler", "SystemAccess", "TLSSessions", "Totem", "TransitionGraph", "URLTransfers",
                        "WitnessAccess", "WitnessProtocol", "XMLTree", argumentParser, deque,
                    ]),
                tests(
                    "NodeRuntime",
                    [
                        "AddressOwnership", "Agents", "CLinux", "ClusterConfiguration", "ClusterStore", "ClusterTypes",
                        "EventLoop",
                        "LocalIPC", "Messaging", "ResourceManager", "ResourceProcesses", "SystemAccess", "Totem",
                        "TransitionGraph",
                        "XMLTree",
                    ]),
                library(
                    "AISRoutes",
                    [
                        "AISClient", "AISLocks", "AISRequests", "AISTypes", "APIMessages", "ClientRights", "CLinux",
                        "ClusterTypes", "EventLoop", "JSONText", "LocalAPI", "LocalIPC", "SystemAccess", "URLText",
                    ]),
                tests(
                    "AISRoutes",
                    ["AISClient", "AISLocks", "AISRequests", "AISTypes", "APIMessages", "ClusterTypes", "LocalAPI"]),
                .executableTarget(
                    name: "lockstepd", dependencies: ["NodeRuntime", "SystemAccess"], swiftSettings: strict,
                    linkerSettings: lateLibraries),
            ]),
        // The command-line tools and the web UI.
        layer(
            "Tools",
            [
                library(
                    "ToolReports",
                    ["Agents", "CIBReading", "ClusterTypes", "JSONText", "NetworkConditions", "Scheduler", "XMLTree"]),
                tests("ToolReports", ["XMLTree"]),
                library(
                    "SimulateCommand",
                    [
                        "Agents", "BZip2", "CIB", "ClusterClient", "ClusterConfiguration", "ClusterTypes", "Scheduler",
                        "SystemAccess", "ToolReports", "TransitionGraph", "XMLTree", heap,
                    ]),
                tests("SimulateCommand", ["ToolReports", "TransitionGraph", "XMLTree"], resources: ["Scenarios"]),
                library(
                    "CorosyncTools",
                    [
                        "ClusterConfiguration", "ClusterTypes", "CorosyncClient", "CorosyncIPC", "LocalServices",
                        "SystemAccess", "ToolReports", "VoteSimulation",
                    ]),
                tests("CorosyncTools", ["ClusterConfiguration"]),
                library("Supervision", ["ClusterTypes"]),
                tests("Supervision", ["ClusterTypes"]),
                library(
                    "ProcessSupervision",
                    [
                        "AgentRunner", "Agents", "CLinux", "ClusterConfiguration", "ClusterTypes", "CorosyncClient",
                        "CorosyncIPC", "EventLoop", "LocalServices", "Supervision", "SystemAccess",
                    ]),
                .target(
                    name: "WebServer",
                    dependencies: [
                        "CLinux", "ClusterTypes", "CMicroHTTPD", "CWebPage", "JSONText", "NetworkAddresses",
                        "TLSSessions",
                    ],
                    exclude: ["Page"], swiftSettings: strict),
                tests("WebServer", ["JSONText"]),
                cLibrary("CMicroHTTPD", ["CLateLibraries"]),
                cLibrary("CWebPage"),
                library("CommandLineSupport", ["CIB", "ClusterTypes", "SystemAccess", "ToolReports"]),
                library(
                    "ConfigurationLanguage",
                    ["CIB", "CIBReading", "ClusterTypes", "CommandLineSupport", "ToolReports", "XMLTree"]),
                library(
                    "ClusterSession",
                    [
                        "Agents", "APIMessages", "CIB", "CIBReading", "ClusterClient", "ClusterConfiguration",
                        "ClusterStore",
                        "ClusterTypes", "CommandLineSupport", "ConfigurationLanguage", "CorosyncClient", "CorosyncIPC",
                        "Fencing", "Incidents", "JSONText", "LocalServices", "NetworkConditions", "Scheduler",
                        "Supervision", "SystemAccess",
                        "SystemdUnits", "ToolReports", "XMLTree",
                    ]),
                library(
                    "PostgreSQLAgent",
                    [
                        "Accounts", "Agents", "APIMessages", "CIB", "CIBReading", "CLibPQ", "ClusterClient",
                        "ClusterConfiguration", "ClusterSession", "ClusterTypes", "CommandLineSupport",
                        "ConfigurationLanguage", "EventLoop", "JSONText", "NetworkAddresses", "PostgreSQLRules",
                        "SystemAccess", "ToolReports", "XMLTree",
                    ]),
                tests("PostgreSQLAgent", ["CIBReading", "PostgreSQLRules", "SystemAccess"]),
                library(
                    "Applications",
                    [
                        "Accounts", "AddressOwnership", "Agents", "APIMessages", "CIB", "CIBReading", "CLinux",
                        "ClusterConfiguration", "ClusterSession", "ClusterTypes", "CommandLineSupport",
                        "ConfigurationLanguage", "JSONText", "NetworkAddresses", "Notifying", "PostgreSQLAgent",
                        "ResourceProcesses", "Scheduler", "SystemAccess",
                        "SystemdUnits", "ToolReports", "URLTransfers", "XMLTree",
                    ]),
                library(
                    "ClusterCommands",
                    [
                        "AccessControl", "Agents", "APIMessages", "Applications", "BZip2", "CIB", "CIBReading",
                        "ClusterClient", "ClusterConfiguration", "ClusterSession", "ClusterStore", "ClusterTypes",
                        "CommandLineSupport", "ConfigurationLanguage", "CorosyncClient", "CorosyncIPC", "Explanation",
                        "Fencing", "Incidents", "JSONText", "LocalServices", "NetworkAddresses", "NetworkConditions",
                        "PostgreSQLAgent", "PostgreSQLRules", "RegularExpressions", "Scheduler", "SimulateCommand",
                        "SystemAccess", "ToolReports", "VoteSimulation", "XMLTree",
                    ]),
                tests(
                    "ClusterCommands",
                    [
                        "AccessControl", "Agents", "APIMessages", "Applications", "CIB", "CIBReading", "ClusterClient",
                        "ClusterConfiguration", "ClusterSession", "ClusterSetup", "ClusterShell", "ClusterStore",
                        "ClusterTypes", "CommandLineSupport", "ConfigurationLanguage", "Fencing", "Incidents",
                        "JSONText", "NetworkAddresses", "NetworkConditions", "PacemakerTools", "Scheduler",
                        "Supervision", "SystemAccess", "ToolReports", "WebConsole", "XMLTree",
                    ],
                    resources: ["Golden"]),
                library(
                    "PacemakerTools",
                    [
                        "Accounts", "Agents", "APIMessages", "BZip2", "CIB", "CIBReading", "ClusterClient",
                        "ClusterCommands",
                        "ClusterConfiguration", "ClusterSession", "ClusterStore", "ClusterTypes", "CommandLineSupport",
                        "ConfigurationLanguage", "Fencing", "RegularExpressions", "Scheduler", "SystemAccess",
                        "ToolReports", "XMLTree",
                    ]),
                tests("PacemakerTools"),
                library(
                    "PostgreSQLSetup",
                    [
                        "AddressOwnership", "Agents", "APIMessages", "Applications", "CIB", "CIBReading",
                        "ClusterCommands", "ClusterConfiguration", "ClusterSession", "ClusterTypes",
                        "CommandLineSupport", "ConfigurationLanguage", "JSONText", "PostgreSQLAgent", "PostgreSQLRules",
                        "Scheduler", "SystemAccess", "ToolReports", "XMLTree",
                    ]),
                tests("PostgreSQLSetup", ["CIBReading", "CommandLineSupport", "PostgreSQLAgent"]),
                library(
                    "ClusterSetup",
                    [
                        "AddressOwnership", "Agents", "APIMessages", "Applications", "CIB", "CIBReading", "CLinux",
                        "ClusterClient", "ClusterCommands", "ClusterConfiguration", "ClusterStore",
                        "ClusterSession", "ClusterTypes", "CommandLineSupport", "ConfigurationLanguage", "Fencing",
                        "Incidents", "JSONText", "NetworkAddresses", "NetworkConditions", "PacemakerTools",
                        "PostgreSQLSetup",
                        "Scheduler",
                        "SystemAccess", "TLSSessions",
                        "ToolReports", "TransitionGraph", "XMLTree",
                    ]),
                library(
                    "WebConsole",
                    [
                        "AccessControl", "Accounts", "Agents", "APIMessages", "Applications", "CIB", "CIBReading",
                        "CLinux", "ClusterClient", "ClusterCommands", "ClusterConfiguration", "ClusterSession",
                        "ClusterSetup", "ClusterTypes", "CommandLineSupport", "ConfigurationLanguage", "EventLoop",
                        "Explanation", "Incidents", "JSONText", "LocalIPC", "NetworkAddresses", "NetworkConditions",
                        "PasswordChecking", "PostgreSQLAgent", "PostgreSQLRules", "PostgreSQLSetup", "Scheduler",
                        "SystemAccess", "TLSSessions", "ToolReports", "WebServer", "XMLTree",
                    ]),
                library(
                    "Notifying",
                    [
                        "AccessControl", "Accounts", "Agents", "APIMessages", "CIB", "CIBReading",
                        "ClusterConfiguration", "ClusterSession", "ClusterStore", "ClusterTypes", "CommandLineSupport",
                        "ConfigurationLanguage", "Incidents", "JSONText", "ToolReports", "URLTransfers", "XMLTree",
                    ]),
                library(
                    "ClusterShell",
                    [
                        "AccessControl", "Accounts", "Agents", "AISCommands", "AMFCommands", "APIMessages",
                        "Applications", "CIB", "ClusterClient", "ClusterCommands", "ClusterConfiguration",
                        "ClusterSession", "ClusterSetup", "ClusterTypes", "CommandLineSupport", "ConfigurationLanguage",
                        "CorosyncIPC", "JSONText", "LineEditing", "Notifying", "PacemakerTools", "PostgreSQLSetup",
                        "ProcessSupervision", "Supervision", "SystemAccess", "ToolReports", "WebConsole",
                    ]),
                library(
                    "AISCommands",
                    [
                        "AISClient", "AISLocks", "AISRequests", "AISTypes", "CLinux", "ClusterConfiguration",
                        "ClusterSession", "ClusterTypes", "CommandLineSupport", "EventLoop", "JSONText",
                        "ProcessSupervision", "SystemAccess", "ToolReports", "URLText",
                    ]),
                tests("AISCommands", ["AISLocks", "AISRequests", "ClusterSession", "CommandLineSupport", "JSONText"]),
                library(
                    "AMFCommands",
                    [
                        "Agents", "AISClient", "AISComponents", "AISTypes", "AMFConfiguration", "APIMessages",
                        "ClusterConfiguration", "ClusterSession", "ClusterTypes", "CommandLineSupport",
                        "ConfigurationLanguage", "Scheduler", "SystemAccess", "ToolReports", "XMLTree",
                    ]),
                library("ConfigurationConversion", ["ClusterConfiguration", "SystemAccess", "XMLTree"]),
                tests("ConfigurationConversion", ["ClusterConfiguration", "ClusterTypes"]),
                library(
                    "Demonstration",
                    [
                        "AgentRunner", "APIMessages", "ClusterClient", "ClusterConfiguration", "ClusterTypes",
                        "HTTPMessages", "JSONText", "SystemAccess",
                    ]),
                tests("Demonstration", ["ClusterClient", "JSONText"]),
                .executableTarget(
                    name: "lockstep",
                    dependencies: [
                        "ClusterConfiguration", "ClusterSession", "ClusterShell", "ClusterTypes", "CommandLineSupport",
                        "ConfigurationConversion", "CorosyncIPC", "CorosyncTools", "Demonstration", "PacemakerTools",
                        "SimulateCommand", "SystemAccess", "ToolReports",
                    ],
                    swiftSettings: strict, linkerSettings: quickStart),
            ]),
        // The cluster simulator and the random CIB generator.
        layer(
            "Laboratory",
            [
                library(
                    "Simulation",
                    [
                        "Agents", "AISCheckpoints", "AISLocks", "AISNode", "AISQueues", "AISTypes", "APIMessages",
                        "CIB", "ClusterCommands", "ClusterConfiguration", "ClusterTypes", "CorosyncClient", "Executor",
                        "Fencing", "Incidents", "JSONText", "Kronosnet", "LocalServices", "Messaging",
                        "PacketCryptography", "RemoteExecution",
                        "Replication", "ResourceManager", "Scheduler", "SystemAccess", "Totem", "TransitionGraph",
                        "WitnessProtocol", "XMLTree", heap, argumentParser,
                    ]),
                tests(
                    "Simulation", ["ClusterSession", "ClusterShell", "ClusterTypes", "SystemAccess", argumentParser]),
                library("WitnessModel", ["ClusterTypes", "WitnessProtocol"]),
                .executableTarget(
                    name: "lockstep-witness-model", dependencies: ["WitnessModel", argumentParser],
                    swiftSettings: strict),
                library("CIBGenerator", ["ClusterTypes", "Scheduler", "XMLTree"]),
                library(
                    "SchedulerComparison",
                    [
                        "Agents", "CIB", "CIBGenerator", "ClusterTypes", "Executor", "Scheduler", "SimulateCommand",
                        "SystemAccess", "ToolReports",
                        "TransitionGraph", "XMLTree", argumentParser,
                    ]),
                tests(
                    "SchedulerComparison",
                    ["CIBGenerator", "CIBReading", "ClusterTypes", "Scheduler", "TransitionGraph", "XMLTree"]),
                .executableTarget(name: "lockstep-simulator", dependencies: ["Simulation"], swiftSettings: strict),
                .executableTarget(
                    name: "lockstep-cib-generator", dependencies: ["SchedulerComparison"], swiftSettings: strict),
                library("Programs", ["lockstep", "lockstep-witness", "lockstepd"]),
            ]),
        // Tests that check the source files against the project's coding rules.
        [.testTarget(name: "SourceTests", path: "Tests/unit/SourceTests", swiftSettings: strict)],
        // Tests that need an optimized build. Swift Testing exists only as a shared library.
        [
            .executableTarget(
                name: "lockstep-slow-tests",
                dependencies: [
                    "Agents", "APIMessages", "CIB", "CIBReading", "ClusterTypes", "Executor", "Explanation", "Fencing",
                    "Kronosnet", "PacemakerServices", "PostgreSQLRules", "RemoteExecution", "Replication",
                    "ResourceManager", "Scheduler", "Simulation", "Totem", "TransitionGraph", "XMLTree", heap,
                ],
                path: "Tests/slow", exclude: ["SchemaCoverage/CIBs"],
                swiftSettings: strict + [.unsafeFlags(["-no-static-stdlib"])],
                linkerSettings: [
                    .unsafeFlags(["-no-static-stdlib", "-L\(Context.packageDirectory)/tools/link/dynamic"])
                ])
        ],
    ].flatMap { $0 }
)
