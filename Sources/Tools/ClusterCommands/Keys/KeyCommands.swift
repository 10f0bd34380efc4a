internal import ClusterConfiguration
internal import Glibc
internal import SystemAccess
internal import ToolReports

/// `keygen`: the secret that the nodes of a cluster share.
let keygenCommand = Command(
    "keygen", "Make the key that the nodes of a cluster share",
    usage: ["[FILE]"],
    details: """
        Writes 256 random bytes that only their owner can read (mode 0400), by default where the node looks for its key.
        Copy the file to every node: with it, what they say to each other is authenticated and encrypted.
        """,
    options: [
        CommandOption("key-file", "k", value: "FILE", "Where to write the key"),
        CommandOption("less-secure", "l", "Accepted, has no effect"),
    ], words: [.file]
) { session, arguments in
    let path = arguments.value("key-file") ?? arguments.word(0) ?? NodeDirectory(root: session.root).authKey
    if fileExists(path), !session.options.forces {
        throw CommandFailure(
            .exists, "\(path) exists already",
            advice: "Nodes with different keys cannot talk. To replace the key on all nodes, repeat with --force.")
    }
    try makeFolder(ofFile: path)
    try writeFile(path, newClusterKey(), mode: 0o400)
    session.console.note("key written to \(path); copy it to the other nodes, same place, same mode")
}

func newClusterKey() -> [UInt8] { randomBytes(256) }

func makeFolder(ofFile path: String) throws(CommandFailure) {
    guard let slash = path.lastIndex(of: "/"), slash != path.startIndex else { return }
    do { try Directory.create(String(path[..<slash]), mode: 0o755, isDurable: true) } catch {
        throw CommandFailure(.cannotCreate, error.description)
    }
}
