internal import Applications
internal import CIBReading
internal import NodeTasks
internal import ToolSupport

/// The question where an application keeps its data. It has no default, and `--force` does not answer it.
struct DataDecision {
    let application: Application
    /// The directories and volumes that its unit or container declares. They are only a hint.
    let declared: [String]
    /// The node on which the application would stay.
    let home: String

    private var hint: String? {
        declared.isEmpty
            ? nil
            : "Its \(application.workload.unit == nil ? "container" : "unit") declares \(list(declared, last: "and"))."
    }

    private var choices: [(policy: DataPolicy, meaning: String)] {
        let all: [(DataPolicy, String)] = [
            (.stateless, "it writes nothing that it needs later, not even uploads"),
            (.perNode, "each node keeps its own, such as a queue, leases or a cache"),
            (.local, "it stays on \(home) with its data, and does not fail over"),
            (.shared, "every node mounts the same storage; name it with --data-path"),
        ]
        return all.filter { $0.0 != .local || !application.isOnAllNodes }
    }

    private var storageAdvice: String? {
        application.isOnAllNodes
            ? nil
            : "To fail over with the data, put it on a Filesystem resource, such as one on DRBD, and name that with --needs."
    }

    /// Asks on a terminal, and otherwise throws an error with the options.
    func ask(on console: Console) throws(CommandFailure) -> DataPolicy {
        guard console.isTerminal else {
            let options = choices.map { "--data \($0.policy.rawValue): \($0.meaning)." }
            let lines = [hint, "Nothing was changed. Add one of these:"] + options + [storageAdvice]
            throw CommandFailure(
                .unsafe, "say where \(application.id) keeps its data, because Lockstep does not copy it to other nodes",
                advice: lines.compactMap(\.self).joined(separator: "\n       "))
        }
        let question = "Where does \(application.id) keep its data? Lockstep does not copy it to other nodes."
        console.printLines(question + (hint.map { " " + $0 } ?? ""))
        for (policy, meaning) in choices { console.printLines("  \(policy.rawValue): \(meaning)", hanging: 4) }
        if let storageAdvice { console.printLines(storageAdvice) }
        while true {
            console.write("Type \(list(choices.map(\.policy.rawValue), last: "or")), or press Enter to cancel: ")
            guard let answer = try console.readLine().map(trimmed), !answer.isEmpty else {
                throw CommandFailure(.failure, "nothing was changed")
            }
            if let choice = choices.first(where: { $0.policy == DataPolicy(word: answer) }) { return choice.policy }
        }
    }
}
