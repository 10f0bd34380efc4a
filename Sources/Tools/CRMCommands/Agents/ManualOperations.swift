package import Agents
package import CIB
package import CommandSession
internal import Scheduler
package import ToolSupport

/// Returns the call with which the cluster would perform an action of a primitive on this node.
package func agentCall(_ action: String, of primitive: String, in document: CIBDocument, _ session: Session)
    throws(CommandFailure) -> AgentCall
{
    let input = try session.cluster.schedulerInput(document)
    guard let call = readAgentCall(input, action, of: primitive, on: try session.nodes.localName()) else {
        throw CommandFailure(.configuration, "resource \(primitive) has no agent")
    }
    return call
}
