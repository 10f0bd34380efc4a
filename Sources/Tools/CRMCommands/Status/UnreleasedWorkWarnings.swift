internal import APIMessages
internal import Basics
internal import Fencing
internal import Scheduler

/// Returns a warning for each absent node whose work cannot be taken over, with the proof that is missing. Nodes whose
/// fencing is under way or has failed are left to the lines about fencing.
func unreleasedWorkWarnings(_ nodes: [NodeCondition], _ activity: NodeStatus, programName: String) -> [String] {
    activity.unreleasedWork.compactMap { work in
        let consequence: String
        switch work.kind {
        case .notFenced:
            // The cluster is about to fence the node, unless it is idle. With startup-fencing=false, it does not wait.
            guard activity.activity == .idle, nodes.contains(where: { $0.name == work.node && $0.isUnclean }),
                !activity.fencing.contains(where: { $0.target == work.node }),
                !activity.lateNodes.contains(where: { $0.node == work.node })
            else {
                return nil
            }
            consequence = "No other node takes over its resources or locks until it has been fenced"
        case .leftRunning: consequence = "No other node may start \(work.resources.count == 1 ? "it" : "them")"
        case .lockHolders: consequence = "No other node gets them"
        }
        return "\(work.problem). \(consequence). \(work.remedy(programName: programName))"
    }
}

func duplicateHostWarnings(_ activity: NodeStatus, programName: String) -> [String] {
    activity.duplicateNodes.map { name in
        "Two hosts have claimed to be \(name) within the last hour, and the second was refused. If it is a copy of a "
            + "virtual machine, change its address, and run on it: \(programName) cluster remove --force"
    }
}
