internal import Applications
internal import CIBReading
internal import ToolSupport

/// The question what should happen to an application's local data. It has no default, and `--force` does not answer it.
struct DataDecision {
    let application: Application
    /// The places with data, as a phrase.
    let places: String
    /// The node on which the application would stay.
    let home: String

    private var problem: String {
        "\(application.id) keeps data in \(places), which Lockstep does not copy to other nodes"
    }

    private var choices: [(policy: DataPolicy, meaning: String)] {
        let shared = (DataPolicy.shared, "every node mounts the same storage there")
        if application.isOnAllNodes { return [(.disposable, "each node may have its own data"), shared] }
        return [
            (.local, "it stays on \(home), and is only restarted there"),
            (.disposable, "it may start on another node without this data"), shared,
        ]
    }

    private var storageAdvice: [String] {
        application.isOnAllNodes
            ? []
            : [
                "To fail over with the data, put it on a file system of the cluster, such as one on DRBD, and name that resource with --needs."
            ]
    }

    /// The error for a script, and for a claim of shared storage that is evidently false.
    var refusal: CommandFailure {
        let isFalseClaim = application.dataPolicy == .shared
        let options = choices.filter { !isFalseClaim || $0.policy != .shared }.map {
            "       --data \($0.policy.rawValue): \($0.meaning)."
        }
        return CommandFailure(
            .unsafe,
            isFalseClaim
                ? "\(application.id) keeps data in \(places), on a node's own file system, which is not shared"
                : problem,
            advice: (["Nothing was changed. Choose what happens to the data:"] + options
                + storageAdvice.map { "       " + $0 }).joined(
                    separator: "\n"))
    }

    /// Asks on a terminal, and otherwise throws `refusal`.
    func ask(on console: Console) throws(CommandFailure) -> DataPolicy {
        guard console.isTerminal, application.dataPolicy == .undecided else { throw refusal }
        console.printLines(problem + ".")
        for (policy, meaning) in choices { console.printLines("  \(policy.rawValue): \(meaning)", hanging: 4) }
        for line in storageAdvice { console.printLines(line) }
        while true {
            console.write("Type \(list(choices.map(\.policy.rawValue), last: "or")), or press Enter to cancel: ")
            guard let answer = console.readLine().map(trimmed), !answer.isEmpty else {
                throw CommandFailure(.failure, "nothing was changed")
            }
            if let choice = choices.first(where: { $0.policy.rawValue == answer }) { return choice.policy }
        }
    }
}
