internal import Scheduler
internal import TransitionGraph
internal import XMLTree

/// The `follow` subcommand. It prints consecutive transitions, assuming that every action succeeds.
struct FollowCommand {
    var file: String
    var runs = 6
    /// The directory in which to save the input CIB of each scheduler run.
    var keep: String?

    func run() -> Int32 {
        guard let cib = FuzzFiles.read([file]).first else {
            print("cannot read \(file)")
            return 66
        }
        var number = 0
        FuzzedSchedule.follow(cib, runs: runs) { document, output in
            number += 1
            if let keep { store(document.formatted().utf8, in: "\(keep)/\(number).xml") }
            print("run \(number)")
            for line in output.summary.lines { print("  \(line)") }
            for action in output.graph.actions where action.kind != .pseudo {
                print("    \(action.internalOperationKey ?? action.operationKey) on \(action.node ?? "")")
            }
            for notice in output.notices where output.stalledCount > 0 { print("  \(notice.message)") }
            return !output.graph.isIdle
        }
        return 0
    }
}
