internal import AISClient
internal import AISServices
internal import Basics
internal import CommandSession
internal import JSONText
internal import ToolSupport

/// `lock --show NAME`: prints the holders and waiters, and fails if there is no holder.
func showHolders(of name: AISName, asJSON: Bool, _ session: Session) throws {
    let lock = try AISConnector(session).withClient { client in
        let reply = try client.call(
            .locks, LockOperation.query.rawValue, ByteWriter.bytes(name.write), timeout: requestTimeout)
        return try decode(reply, LockSummary.init(from:)).json(members: client.nodeNames)
    }
    let isFree = lock.elements("holders").isEmpty
    if asJSON {
        session.console.print(lock.text)
    } else if isFree, lock.elements("waiters").isEmpty {
        session.console.print("Lock \(name) is free.")
    } else {
        session.console.print(Table(heading: lockHeading, rows: lockRows(lock)))
    }
    if isFree { throw ProgramExit(status: 1) }
}

let lockHeading = ["STATE", "MODE", "NODE", "PID", "TOKEN", "COMMAND"]

func lockRows(_ lock: JSON) -> [[String]] {
    [("holders", "held"), ("orphans", "orphan"), ("waiters", "waiting")].flatMap { member, state in
        lock.elements(member).map { [state] + ["mode", "node", "pid", "token", "label"].map($0.cell) }
    }
}

/// `lock --watch NAME`: prints a line whenever the holders change, or become unknown to this node.
func watchHolders(of name: AISName, asJSON: Bool, _ session: Session) throws {
    var previous: JSON?
    func show(_ lock: JSON) {
        let state = JSON.array([lock["holders"], lock["orphans"], lock["error"]].compactMap { $0 })
        if state != previous { session.console.print(asJSON ? lock.text : holderLine(lock)) }
        previous = state
    }
    while true {
        do throws(AISClientFailure) {
            try follow(name, with: try AISClient(path: AISConnector(session).socket, handlesRevocation: true), show)
        } catch {
            if previous != nil || error.isUnavailable { show(.unknownHolders(of: name, because: error)) }
            guard error.isUnavailable else { throw AISConnector(session).commandFailure(error) }
            session.facilities.pause(retryInterval)
        }
    }
}

private func follow(_ name: AISName, with client: AISClient, _ show: (JSON) -> Void) throws(AISClientFailure) {
    try client.send(.locks, LockOperation.watch.rawValue, ByteWriter.bytes(name.write))
    while let frame = try client.nextFrame() {
        if let failure = frame.failure { throw failure }
        show(try decode(frame.body, LockSummary.init(from:)).json(members: client.nodeNames))
    }
}

func holderLine(_ lock: JSON) -> String {
    if let reason = lock["error"]?.string { return "unknown (\(reason))" }
    let holders = (lock.elements("holders") + lock.elements("orphans")).map {
        "\($0.cell("node")) (pid \($0.cell("pid")), token \($0.cell("token")))"
    }
    return holders.isEmpty ? "free" : "held by " + holders.joined(separator: ", ")
}

extension AISClient {
    /// The report that has the nodes' names. Without it, nodes are shown by their IDs.
    fileprivate var nodeNames: JSON { (try? report(.membership)) ?? .null }
}
