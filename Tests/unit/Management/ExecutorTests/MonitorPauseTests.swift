import Agents
import Basics
import Testing
import XMLTree

@testable import Executor

@Test(arguments: [
    (AgentReference(.systemd, "web"), 5, 4700), (.virtualIP, 10, 9700), (.virtualIP, 2, 2000),
    (AgentReference(.ocf, provider: "heartbeat", "nginx"), 10, 10000),
])
func onlyBuiltInMonitorsAreBroughtForwardToAWholeSecond(agent: AgentReference, seconds: Int, milliseconds: Int) {
    let request = OperationRequest(
        resource: "web", agent: agent, operation: "monitor", attributes: [.init("CRM_meta_interval", "\(seconds)000")],
        transitionKey: "")
    #expect(request.pause(from: .origin + .milliseconds(7300)) == .milliseconds(milliseconds))
}
