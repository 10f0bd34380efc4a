package import CommandSession
internal import CorosyncConf
internal import Linux
internal import ToolSupport

/// `keygen`: generates the key that the cluster nodes share.
package let keygenCommand = Command(
    "keygen", "Generate the cluster's authentication key",
    usage: ["[FILE]"],
    details: """
        Writes 256 random bytes to FILE with mode 0400. The default is the node's authkey file. Copy the file to every
        node; it is used to authenticate and encrypt cluster traffic.
        """,
    options: [
        CommandOption("key-file", "k", value: "FILE", "Write the key to FILE"),
        CommandOption("less-secure", "l", "Ignored (accepted for compatibility)"),
    ], words: [.file]
) { session, arguments in
    let path = arguments.value("key-file") ?? arguments.word(0) ?? NodeDirectory(root: session.root).authKey
    if fileExists(path), !session.options.forces {
        throw CommandFailure(
            .exists, "\(path) already exists",
            advice:
                "Nodes with different keys cannot communicate. To overwrite the key, use --force, then copy it to all nodes."
        )
    }
    try makeDirectory(ofFile: path)
    try writeFile(path, newClusterKey(), mode: 0o400)
    session.console.note(
        "key written to \(path); copy it to the same path on the other nodes, with the same permissions")
}

func newClusterKey() -> [UInt8] { randomBytes(256) }

func makeDirectory(ofFile path: String) throws(CommandFailure) {
    guard let slash = path.lastIndex(of: "/"), slash != path.startIndex else { return }
    do { try Directory.create(String(path[..<slash]), mode: 0o755, isDurable: true) } catch {
        throw CommandFailure(.cannotCreate, error.description)
    }
}
