internal import CheckCommands
internal import ClusterCommands
internal import ClusterConfiguration
internal import ClusterTypes
internal import ConfigurationConversion
internal import CorosyncIPC
internal import CorosyncTools
internal import Demonstration
internal import Glibc
internal import SimulateCommand
internal import ToolReports

signal(SIGPIPE, SIG_IGN)
// If the parent ignored SIGCHLD, the exit status of child processes would be lost.
signal(SIGCHLD, SIG_DFL)
var environment: [String: String] = [:]
var entry = environ
while let text = entry.pointee {
    let pair = String(cString: text)
    if let equals = pair.firstIndex(of: "=") {
        environment[String(pair[..<equals])] = String(pair[pair.index(after: equals)...])
    }
    entry += 1
}
/// The name as it was typed when the executable was called by it, else the name of the command.
@Sendable func programName(_ name: String) -> String {
    let typed = CommandLine.arguments.first ?? name
    return typed == name || typed.hasSuffix("/" + name) ? typed : name
}
var console = ToolConsole.ofThisMachine { [environment] in
    Result { () throws(CommandFailure) in try readClusterCIB(environment) }
        .mapError { failure in
            switch failure.code {
            case .noInput: .noInput
            case .insufficientPrivileges: .forbidden
            default: .notConnected
            }
        }
}
console.program = CommandLine.arguments.first ?? ""
/// Asked when a program runs: `--root` sets it.
@Sendable func root() -> String? { getenv("LOCKSTEP_ROOT").map { String(cString: $0) } }
@Sendable func place() -> ServicePlace { root().map { .folder(NodeDirectory(root: $0).run) } ?? .machine }
let hosted = [
    HostedProgram("iso8601", "Read dates, durations and periods as the cluster does", tool: .iso8601) {
        [console] in runDateTool($0, console)
    },
    HostedProgram(
        "crm_verify", "Check a configuration, in the incumbent's words", tool: .crmVerify, readsCIB: true
    ) { [console] in runVerifyTool($0, console) },
    HostedProgram("rule", "Say whether rules of the configuration are in effect", tool: .crmRule) {
        [console] in runRuleTool($0, console)
    },
    HostedProgram(
        "simulate", "Show what the cluster would do, with the present configuration or a changed one",
        tool: .crmSimulate, readsCIB: true
    ) { runSimulateCommand(arguments: $0) },
    HostedProgram("convert", "Make a corosync.conf from a cluster.conf (CMAN) or an ha.cf (Heartbeat)") {
        runConvertCommand(arguments: $0)
    },
    HostedProgram(
        .corosyncCmapctl, "Read, change and follow the configuration map and statistics, in the incumbent's words"
    ) { runMapTool($0, program: programName("corosync-cmapctl"), place: place()) },
    HostedProgram(
        .corosyncCfgtool, "Show links and nodes, reload, end daemons, in the incumbent's words"
    ) { runLinkTool($0, program: programName("corosync-cfgtool"), place: place()) },
    HostedProgram(
        .corosyncQuorumtool, "Show quorum and change votes, in the incumbent's words"
    ) { runQuorumTool($0, program: programName("corosync-quorumtool"), place: place()) },
    HostedProgram(
        .corosyncCpgtool, "Show process groups, in the incumbent's words"
    ) { runGroupTool($0, program: programName("corosync-cpgtool"), place: place()) },
    HostedProgram(
        .corosyncVqsim, "Try out votes, splits and joins on simulated nodes, in the incumbent's words"
    ) {
        let directory = NodeDirectory(root: root())
        return runVoteSimulator(
            $0, program: programName("corosync-vqsim"), defaultConfiguration: directory.configuration)
    },
    HostedProgram(
        .corosyncKeygen, "Make the key of a cluster, in the incumbent's words"
    ) {
        let directory = NodeDirectory(root: root())
        return runKeyTool($0, program: programName("corosync-keygen"), defaultPath: directory.authKey)
    },
    HostedProgram(
        "demo", "Start a pair, kill the active node, watch the service come back",
        options: [
            CommandOption(
                "messaging", value: "KIND", choices: DemoMessaging.allCases.map(\.rawValue),
                "What the nodes talk with: Lockstep's own messaging (builtin), or daemons of an installed corosync")
        ]
    ) { runDemoCommand(arguments: $0) },
]
exit(runProgram(arguments: CommandLine.arguments, environment: environment, hosted: hosted))
