package import Agents
package import Basics

extension Fencer {
    package enum Event: Sendable, Equatable {
        case configurationChanged(FencingConfiguration)
        /// The membership changed. The list contains the nodes that can run fence agents, including this one;
        /// `controller` is the DC's name.
        case membersChanged([FencingMember], controller: String, isQuorate: Bool = true)
        /// The Totem ring or its vote counts changed. Watchdog fencing depends on both.
        case partitionChanged(FencingPartition)
        /// Partitions have merged, and the members have exchanged their pending fencing operations. The value is the
        /// combined state. A `membersChanged` event follows.
        case operationsSynced(FencingSyncState)
        /// Reports, for each fence device ID, the nodes on which it is started. Those nodes are preferred for running
        /// it.
        case devicesStarted([String: [String]])
        /// The nodes that are running Pacemaker. They must not be fenced.
        case pacemakerNodesChanged([String])
        /// A node must be fenced or unfenced. All members receive this event in the same order, as they do
        /// `confirmedManually`, `stepRequested`, `stepFinished`, `evidenceReported` and `outcomeAnnounced`.
        case fencingRequested(FencingRequest)
        /// An administrator confirmed that the node is down. This completes pending requests and counts as successful
        /// fencing.
        case confirmedManually(FencingRequest)
        case stepRequested(FencingStep, executor: String)
        case stepFinished(FencingStep.ID, FencingStep.Result)
        case outcomeAnnounced(FencingOutcome)
        case evidenceReported(FencingEvidence)
        /// The executor requests a `start`, `stop` or `monitor` of a `stonith` resource. The run ID is the executor's,
        /// and is returned in `deviceOperationFinished`.
        case deviceOperationRequested(AgentRunID, DeviceOperation)
        /// A user wants a fence device checked. All members receive this event, but only the node
        /// `DeviceCheck.executor` queries the device.
        case checkRequested(DeviceCheck)
        case agentFinished(AgentRunID, AgentOutcome)
        case timerFired(Timer)
        /// A fence device has started working, or nodes or devices have changed, so failed fencing may now succeed.
        case retryMaySucceed
        /// The name of the member that this node watches for failures, or `nil` if there is none.
        case successorChanged(String?)
        /// That member is now suspected or, if the value is `nil`, no longer suspected.
        case suspicionChanged(Suspicion?)
        /// The absent nodes that are not fenced yet because they may still join. Their fence devices are asked whether
        /// they are off.
        case lateNodesChanged([String])
        /// Whether any of this node's cluster links has a carrier.
        case carrierRead(Bool)
    }

    package enum Effect: Sendable, Equatable {
        case run(AgentRunID, AgentInvocation)
        case terminate(AgentRunID)
        case arm(Timer, after: Duration)
        case cancel(Timer)
        /// Asks the node `executor` to run one action on one fence device. Like the next three, this is multicast
        /// to all members, including this node.
        case requestStep(FencingStep, executor: String)
        case reportStep(FencingStep.ID, FencingStep.Result)
        case reportEvidence(FencingEvidence)
        case announce(FencingOutcome)
        /// A fencing operation has ended, and all members have received its outcome. The outcome lists every request
        /// that it completes.
        case concluded(FencingOutcome)
        case deviceOperationFinished(AgentRunID, AgentOutcome)
        /// Multicasts the result of a device check. `complaint` describes the problem, or is `nil` if the device works.
        case reportCheck(DeviceCheck, complaint: String?)
        /// Fence devices have confirmed that a suspected node is down. The node must still be fenced.
        case failureProved(Suspicion, FailureEvidence)
        /// Fence devices report that a late node is off. The node must still be fenced.
        case lateNodeIsOff(String)
        case log(LogLevel, String)
    }

    package enum Timer: Hashable, Sendable {
        /// The executing node has not reported the result of a step in time.
        case answer(FencingStep.ID)
        /// The target's watchdog must have reset it by now.
        case reset(FencingStep.ID)
        /// The delay before a task's first or next attempt has ended, or fencing has waited long enough for the task.
        case delay(task: UInt64)
        /// A query about the member that this node watches is due.
        case evidence
        /// A query about this absent node is due.
        case absentNode(String)
    }
}
