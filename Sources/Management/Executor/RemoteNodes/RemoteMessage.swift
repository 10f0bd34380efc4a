internal import Agents
internal import XMLTree

/// A message from a remote node's daemon.
///
/// - Source: The messages sent by Pacemaker 2.1.5.
enum RemoteMessage: Equatable {
    /// The reply to the command with the message ID `command`. `code` is negative if the command was rejected. `client`
    /// is the client ID that the daemon assigned to this connection, if the reply contains one. `isFirst` is whether
    /// this is the first command that the daemon has received from any client since it started.
    case reply(command: Int, code: Int, client: String?, isFirst: Bool)
    /// The operation that was requested with this label has finished.
    case finished(label: String, DelegatedOutcome)
    /// Another client has connected to the daemon.
    case otherClientConnected
    /// The daemon is shutting down, and its resources should be moved away first.
    case shutdownWanted
    /// A forwarded IPC message from a client on the remote node.
    case ipcMessage(XMLElement)
    case unknown

    /// The maximum number of bytes kept of an agent's output, enough for any metadata.
    private static let outputLimit = 1 << 20

    init(_ element: XMLElement) {
        func number(_ name: String) -> Int? { element[name].flatMap { Int($0) } }
        switch (element.name, element["lrmd_op"]) {
        case ("lrmd_reply", _):
            guard let command = number("lrmd_remote_msg_id") else { break }
            // The daemon numbers the commands of all its clients, starting at 1.
            self = .reply(
                command: command, code: number("lrmd_rc") ?? 0, client: element["lrmd_clientid"],
                isFirst: (number("lrmd_callid") ?? 1) <= 1)
            return
        case ("lrmd_notify", "lrmd_rsc_exec"):
            guard let label = element["lrmd_rsc_userdata_str"] else { break }
            let status = number("lrmd_exec_op_status").flatMap { Int32(exactly: $0) }
            let code = number("lrmd_exec_rc").flatMap { Int32(exactly: $0) }
            self = .finished(
                label: label,
                DelegatedOutcome(
                    status.flatMap { ExecutionStatus(rawValue: $0) } ?? .error,
                    code.map { ResultCode(rawValue: $0) } ?? .genericError,
                    exitReason: element["lrmd_rsc_exit_reason"] ?? "",
                    output: String(
                        decoding: (element["lrmd_rsc_output"] ?? "").utf8.prefix(Self.outputLimit), as: UTF8.self)))
            return
        case ("lrmd_notify", "lrmd_rsc_new_client"):
            self = .otherClientConnected
            return
        case ("lrmd_ipc_proxy", _):
            self = element["lrmd_ipc_op"] == "shutdown_req" ? .shutdownWanted : .ipcMessage(element)
            return
        default: break
        }
        self = .unknown
    }
}
