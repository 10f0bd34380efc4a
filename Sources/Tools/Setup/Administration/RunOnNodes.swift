internal import CommandSession
internal import Linux
internal import ToolSupport

let clusterRunCommand = Command(
    "run", "Run a command on all or selected nodes over SSH", usage: ["COMMAND [NODE …]"],
    details: "  cluster run \"uptime\"", words: [.anything, .node]
) { session, arguments in
    guard let command = arguments.word(0) else { throw CommandFailure.usage("cluster run: no command specified") }
    try onEach(arguments, session) { node, isHere in
        session.console.print("[\(node)]")
        return isHere
            ? runShellLine(command) : (try? SSHLogin(node: node, session).process(command).run()) == .exited(0)
    }
}

let clusterCopyCommand = Command(
    "copy", "Copy a file to the same path on other nodes over SSH", usage: ["FILE [NODE …]"], words: [.file, .node]
) { session, arguments in
    guard let file = arguments.word(0), file.hasPrefix("/") else {
        throw CommandFailure.usage("cluster copy: expected an absolute path, such as /etc/motd")
    }
    try onEach(arguments, session) { node, isHere in
        isHere || (try? SSHLogin(node: node, session).process(copying: file).run()) == .exited(0)
    }
}

/// Calls `act` for each node named on the command line after the first argument, or for all nodes if none is named.
///
/// - Parameter act: Receives a node name and whether it is the local node. Returns whether it succeeded.
/// - Throws: An error that lists the nodes where `act` failed.
private func onEach(_ arguments: Arguments, _ session: Session, _ act: (String, Bool) -> Bool) throws {
    let (includesLocal, others) = try NodeControl(session).select(Array(arguments.words.dropFirst()))
    var failed = others.filter { !act($0, false) }
    if includesLocal, case let here = try session.nodes.localName(), !act(here, true) { failed.append(here) }
    if !failed.isEmpty { throw CommandFailure(.failure, "the command failed on \(list(failed, last: "and"))") }
}
