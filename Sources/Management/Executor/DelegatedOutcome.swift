package import Agents

/// The result of an operation that did not run as a local agent process, such as one that a Pacemaker Remote node ran.
/// It is already expressed as an execution status and an OCF exit code.
package struct DelegatedOutcome: Sendable, Equatable {
    package var status: ExecutionStatus
    package var code: ResultCode
    /// The reason for a failure, or an empty string.
    package var exitReason: String
    /// The agent's output.
    package var output: String

    package init(_ status: ExecutionStatus, _ code: ResultCode, exitReason: String = "", output: String = "") {
        self.status = status
        self.code = code
        self.exitReason = exitReason
        self.output = output
    }
}

extension AgentReference {
    /// Whether this is `ocf:pacemaker:remote`, the connection to a remote node. The resource manager implements it
    /// internally.
    ///
    /// - Source: Pacemaker Remote, "Remote Nodes".
    package var isConnection: Bool {
        standard == .ocf && provider?.lowercased() == "pacemaker" && type.lowercased() == "remote"
    }
}
